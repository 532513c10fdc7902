#include "coordinator/inputs/account_inputs.h"

#include <utility>

#include "common/files.h"
#include "common/processes.h"
#include "common/reasons/operations.h"
#include "common/strings.h"
#include "coordinator/cluster/state_directory.h"
#include "coordinator/runtime/this_process.h"

namespace skep::coordinator {
namespace {

/// All scripts are sent to a member in one message (protocol::kMaxMessageSize).
constexpr Bytes kMaxInitScriptsSize = kib(512);

bool has_account_inputs(const AccountsConfig& accounts) {
  return !accounts.password_sources.empty() || !accounts.script_paths.empty();
}

Error account_input_error(const std::string& key, const std::string& message) {
  return {Code::Invalid, key + ": " + message, Reason::AccountInputUnavailable};
}

/// Errors do not quote the command's output, which may contain the password.
Result<std::string> run_password_command(const std::vector<std::string>& argv) {
  auto result = skep::run({.argv = argv, .inherit_environment = true});
  if (result && result->status == 0) return std::move(result->out);
  if (!result && result.error().code != Code::TimedOut) return std::move(result).error();
  return Error{
      Code::Unavailable,
      argv.front() +
          (result ? " exited with status " + std::to_string(result->status) : " timed out") +
          "; run the command by hand to see why"};
}

}  // namespace

Result<Secret> read_password(const std::string& key, const PasswordSource& source) {
  const auto text =
      source.file.empty() ? run_password_command(source.command) : read_required_file(source.file);
  if (!text) return account_input_error(key, text.error().message);
  Secret password(trim(first_line(*text), "\r"));
  if (password.empty()) return account_input_error(key, "the password is empty");
  return password;
}

Result<AccountInputs> read_account_inputs(const AccountsConfig& accounts) {
  AccountInputs inputs;
  for (const auto& [user, source] : accounts.password_sources) {
    ASSIGN_OR_RETURN(const auto password, read_password("users." + user + ".password", source));
    inputs.passwords[user] = password;
  }
  const std::string key = "galera.init_scripts";
  std::size_t total = 0;
  for (const auto& [name, path] : accounts.script_paths) {
    auto text = read_required_file(path);
    if (!text) return account_input_error(key, text.error().message);
    if (text->find('\0') != std::string::npos || text->starts_with("#!"))
      return account_input_error(key, name + " is not SQL text; load a dump with `skep import`");
    total += text->size();
    inputs.scripts[name] = std::move(*text);
  }
  if (total <= kMaxInitScriptsSize.count) return inputs;
  return account_input_error(key, "the scripts exceed " + format_bytes(kMaxInitScriptsSize) +
                                      "; remove those that have run, or use `skep import`");
}

Result<void> copy_account_inputs(const ClusterContext& context) {
  if (!has_account_inputs(context.config.accounts)) return {};
  if (!check_state_access(context)) {
    print_stderr("skep: supplied passwords and init scripts are only read by `sudo skep up`.\n");
    return {};
  }
  ASSIGN_OR_RETURN(const auto inputs, read_account_inputs(context.config.accounts));
  RETURN_IF_ERROR(create_state_directory(context));
  return store_account_inputs(context.state_dir, inputs);
}

Result<void> add_password_changes(const ClusterContext& context, std::vector<PlanLine>& lines) {
  const AccountsConfig& accounts = context.config.accounts;
  if (!has_account_inputs(accounts) || !check_state_access(context)) return {};
  ASSIGN_OR_RETURN(const auto inputs, read_account_inputs(accounts));
  ASSIGN_OR_RETURN(const auto ledger, open_ledger_or_empty(context));
  const Facts& facts = ledger->facts();
  for (const auto& [user, password] : inputs.passwords) {
    ASSIGN_OR_RETURN(const auto applied,
                     read_applied_password(context.state_dir, facts, accounts, user));
    if (applied == password || !facts.has(fact::kAppliedPassword.of(user))) continue;
    lines.push_back({.action = PlanAction::ChangeSetting,
                     .target = "users." + user + ".password",
                     .detail = "(hidden)",
                     .consequence = "applied online"});
  }
  return {};
}

}  // namespace skep::coordinator
