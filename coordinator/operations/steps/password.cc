// The step that rotates a password. See pki/account_store.h for how passwords are stored.

#include "coordinator/operations/steps/any_member.h"
#include "coordinator/operations/steps/support.h"
#include "coordinator/operations/targets.h"

namespace skep::coordinator::operations {
namespace {

constexpr Duration kSetPasswordTimeout{300'000};

}  // namespace

/// Switches to the new version first. From then on `skep credentials` prints no password until a
/// member has confirmed the new one, and any later `skep up` completes the change.
Outcome set_password(const StepInput& input) {
  if (auto reassigned = reassign_if_lost(input)) return *std::move(reassigned);
  if (input.node == nullptr) return Failed{unknown_node_error(input.name)};
  if (auto waiting = await_serving(input)) return *std::move(waiting);
  const auto& params = std::get<RotatePasswordParams>(input.operation.params);
  const auto version = fact::kPasswordVersion.of(params.user);
  if (input.state.get(version) != params.version) return Record{{Put{{{version, params.version}}}}};

  const auto kind = protocol::TaskKind::ApplyAccounts;
  Outcome outcome = run_task(input, {.kind = kind}, kSetPasswordTimeout);
  if (!std::holds_alternative<Done>(outcome)) return outcome;
  // The task may be from an earlier run, so it confirms nothing but this user's generated password.
  const AccountsConfig& accounts = input.config.accounts;
  const auto id = accounts.password_ids.find(params.user);
  const bool has_generated_password =
      id != accounts.password_ids.end() && !accounts.password_sources.contains(params.user);
  if (!has_generated_password) return Done{};
  return Done{{Put{{{fact::kAppliedPassword.of(params.user), id->second}}}}};
}

}  // namespace skep::coordinator::operations
