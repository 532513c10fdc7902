#include "coordinator/backup/setup.h"

#include <nlohmann/json.hpp>

#include "common/explanation.h"
#include "common/files.h"
#include "common/reasons/backup.h"
#include "common/strings.h"
#include "coordinator/backup/inputs.h"
#include "coordinator/backup/program.h"
#include "coordinator/backup/pruning.h"
#include "coordinator/cluster/applied_config.h"
#include "coordinator/cluster/provider_factory.h"
#include "coordinator/cluster/state_directory.h"
#include "coordinator/pki/random_secret.h"
#include "coordinator/pki/repository_access.h"
#include "coordinator/providers/machine_control.h"
#include "coordinator/remote/commands.h"
#include "coordinator/render/text.h"
#include "coordinator/runtime/this_process.h"
#include "protocol/backup/settings.h"

namespace skep::coordinator {
namespace {

Result<Json> try_repository(const ClusterContext& context) {
  return run_backup_here(context, {.arguments = {"list"}, .timeout = std::chrono::minutes(1)});
}

Result<void> add_provider_login(const ClusterContext& context, protocol::RepositoryAccess& access) {
  if (!access.location.empty()) return {};
  ASSIGN_OR_RETURN(const auto provider, make_provider(context));
  ASSIGN_OR_RETURN(const auto server, provider->machine_control()->backup_server());
  access.environment = {{"RESTIC_REST_USERNAME", Secret(server.user)},
                        {"RESTIC_REST_PASSWORD", server.password}};
  return {};
}

/// Other errors do not count, because this computer may have no route to the repository.
Result<void> check_changed_password(const ClusterContext& context, const Secret& password) {
  const auto copy = read_repository_access(context.state_dir);
  if (!copy || copy->password.empty() || copy->password == password) return {};
  const auto opened = try_repository(context);
  if (opened || opened.error().reason != Reason::RepositoryPasswordWrong) return {};
  return refusal(Reason::RepositoryPasswordWrong,
                 "the password in " + backup_password_path(context) +
                     " does not open the backup repository; nothing was changed",
                 {.fix = {"Put the previous password back.",
                          "To change the password, first add the new one with `restic key add`."}});
}

}  // namespace

Result<void> copy_backup_inputs(const ClusterContext& context) {
  const BackupConfig& backup = context.config.backup;
  if (!backup.enabled)
    return check_state_access(context) ? copy_prune_login(context) : Result<void>{};
  if (auto allowed = check_state_access(context); !allowed) {
    const BackupConfig applied = applied_config(context).backup;
    if (!applied.enabled || applied.repository != backup.repository) return allowed;
    print_stderr("skep: the backup password and login are only read by `sudo skep up`.\n");
    return {};
  }
  RETURN_IF_ERROR(create_state_directory(context));
  if (lacks_backup_password(context)) {
    SystemRandom random;
    const Secret password(random_password(random));
    RETURN_IF_ERROR(create_backup_password(context, password));
  }
  ASSIGN_OR_RETURN(auto access, read_backup_inputs(context));
  RETURN_IF_ERROR(check_changed_password(context, access.password));
  RETURN_IF_ERROR(add_provider_login(context, access));
  RETURN_IF_ERROR(copy_prune_login(context));
  return store_repository_access(context.state_dir, access);
}

Result<void> add_backup_input_changes(const ClusterContext& context, std::vector<PlanLine>& lines) {
  if (!context.config.backup.enabled || !check_state_access(context)) return {};
  const auto copy = read_repository_access(context.state_dir);
  if (!copy || copy->password.empty()) return {};  // Before the first `up`.
  ASSIGN_OR_RETURN(const auto desired, read_backup_inputs(context));
  const auto add = [&](const char* key, bool differs) {
    if (!differs) return;
    lines.push_back({.action = PlanAction::ChangeSetting,
                     .target = key,
                     .detail = "(hidden)",
                     .consequence = "applied online"});
  };
  add("backup.password_file", copy->password != desired.password);
  if (const auto stored = read_prune_login(context); stored && context.config.backup.prune) {
    ASSIGN_OR_RETURN(auto prune, read_prune_inputs(context));
    prune.password = stored->password;
    add("backup.prune", prune.location == stored->location && prune != *stored);
  }
  if (desired.location.empty() || desired.location != copy->location) return {};
  add("backup.environment_file", copy->environment != desired.environment);
  add("backup.ssh_key_file", copy->ssh_key != desired.ssh_key);
  add("backup.known_hosts_file", copy->known_hosts != desired.known_hosts);
  add("backup.ca_file", copy->ca != desired.ca);
  return {};
}

protocol::CheckResult check_backups(const ClusterContext& context) {
  using protocol::CheckResult;
  constexpr auto kCheck = protocol::Check::Backups;
  const BackupConfig& backup = context.config.backup;
  if (backup.declined) return CheckResult::pass(kCheck, "turned off");
  if (const auto configured = require_backups(context); !configured) {
    const Error& error = configured.error();
    return CheckResult::warn(kCheck, error.reason, error.message, error.explanation);
  }
  const bool is_new = lacks_backup_password(context);
  const auto inputs = is_new ? read_repository_login(backup) : read_backup_inputs(context);
  if (!inputs) return CheckResult::fail(kCheck, inputs.error());
  if (is_new) return CheckResult::pass(kCheck, "`skep up` will generate backup.password");
  if (backup.prune) {
    if (const auto prune = read_prune_inputs(context); !prune)
      return CheckResult::fail(kCheck, prune.error());
  }
  if (backup.repository.starts_with('/'))
    return CheckResult::pass(kCheck, "the password is set; the nodes check their mounts");

  const auto list = try_repository(context);
  if (list) {
    const std::string owner = sanitize(json_string(*list, "owner_name"));
    const std::string contents =
        "the repository has " + plural(json_array(*list, "backups").size(), "backup");
    if (owner.empty() || owner == context.config.cluster)
      return CheckResult::pass(kCheck, contents);
    return CheckResult::warn(kCheck, Reason::RepositoryOfOtherCluster,
                             contents + " of cluster " + owner + ", so this one cannot write to it",
                             {.fix = {"Give each cluster a location of its own."}});
  }
  const Error& error = list.error();
  if (error.reason == Reason::RepositoryNotFound)
    return CheckResult::pass(kCheck, "the location is empty; the cluster creates the repository");
  if (error.reason == Reason::RepositoryPasswordWrong) return CheckResult::fail(kCheck, error);
  return CheckResult::warn(kCheck,
                           error.reason == Reason::None ? Reason::RepositoryFailed : error.reason,
                           "from this computer: " + error.message, error.explanation);
}

Result<void> recover_backup_password(const ClusterContext& context,
                                     const std::vector<Machine>& machines) {
  if (!context.config.backup.enabled) return {};
  const std::string path = backup_password_path(context);
  ASSIGN_OR_RETURN(const auto file, read_file(path));
  const std::string script = std::string("cat ") + protocol::kBackupSettingsPath + "\n";
  for (const Machine& machine : machines) {
    ASSIGN_OR_RETURN(const auto result, run_script(context, machine, script));
    const auto settings = protocol::decode_backup_settings(result.out);
    if (!settings || !settings->backup.enabled()) continue;
    const Secret& password = settings->backup.repository.password;
    if (!file) {
      print_stderr("Copying the backup password from " + machine.node.value + " to " + path +
                   ".\n");
      return create_backup_password(context, password);
    }
    if (Secret(trim(*file)) == password) return {};
    return refusal(
        Reason::RepositoryPasswordWrong,
        path + " differs from the backup password that " + machine.node.value + " uses",
        {.fix = {"Move the file away. `skep state adopt` then copies the node's password."}});
  }
  return {};
}

}  // namespace skep::coordinator
