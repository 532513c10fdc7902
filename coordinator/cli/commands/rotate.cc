// skep rotate: confirms a rotation if it can affect applications, and runs it.

#include <optional>
#include <string>

#include "common/reasons/operations.h"
#include "coordinator/cli/commands/commands.h"
#include "coordinator/cli/operation_client.h"
#include "coordinator/cli/terminal.h"
#include "coordinator/cluster/applied_config.h"
#include "coordinator/cluster/state_directory.h"
#include "coordinator/model/keyring.h"
#include "coordinator/policy/security/rotation.h"

namespace skep::coordinator {
namespace {

struct RotationPrompt {
  std::string action;       // Printed even with --yes.
  std::string consequence;  // Part of the prompt.
  std::string phrase;
};

std::optional<RotationPrompt> rotation_prompt(const ClusterContext& context,
                                              const RotateParams& params) {
  const std::string& cluster = context.config.cluster;
  if (params.finish) {
    return RotationPrompt{"The members will present certificates of the new client CA.",
                          "An application that trusts only the old CA will fail to connect.",
                          "all applications trust the new CA"};
  }
  if (params.scope == RotationScope::ClientCa) {
    return RotationPrompt{"A new client CA will be added. The members keep using the old one.",
                          "You will then have to give every application the new CA file.", cluster};
  }
  if (!needs_rolling_restart(params.scope) || context.roster.size() > 1) return std::nullopt;
  return RotationPrompt{
      "Cluster " + cluster + " has only one member, and this rotation ends with its restart.",
      "All clients will be disconnected.", cluster};
}

/// Spares the operator a pointless prompt. If only the service can read the ledger, it refuses.
bool lacks_new_client_ca(const ClusterContext& context) {
  const auto ledger = read_ledger(context);
  return ledger && (*ledger)->has(fact::kClusterId) &&
         credential_state((*ledger)->facts(), Credential::ClientCa).phase == RotationPhase::Settled;
}

}  // namespace

Result<int> execute(const Invocation& invocation, const ClusterContext& context,
                    const RotateOptions& options) {
  const std::string& cluster = context.config.cluster;
  const RotateParams& params = options.params;
  if (params.finish && params.scope != RotationScope::ClientCa)
    return Error{Code::Invalid, "--finish applies only to client-ca"};
  if (params.finish && lacks_new_client_ca(context)) {
    return refusal(Reason::NothingToRotate, "there is no new client CA to switch to",
                   {.fix = {"skep rotate client-ca"}});
  }
  if (const auto prompt = rotation_prompt(context, params)) {
    print_stderr(prompt->action + "\n");
    if (!invocation.yes && !prompt_for_phrase(prompt->consequence, prompt->phrase))
      return not_confirmed(cluster, "--yes");
  }
  return run_operation(invocation, context, {.operation = params});
}

}  // namespace skep::coordinator
