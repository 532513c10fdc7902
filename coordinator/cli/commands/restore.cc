// skep restore: replaces the data with a backup, and creates the cluster first if there is none.

#include <fmt/format.h>

#include <algorithm>

#include "common/explanation.h"
#include "common/reasons/backup.h"
#include "common/reasons/operations.h"
#include "common/strings.h"
#include "coordinator/backup/inputs.h"
#include "coordinator/backup/recovery_key.h"
#include "coordinator/backup/seed_point.h"
#include "coordinator/cli/change.h"
#include "coordinator/cli/commands/replica/site_state.h"
#include "coordinator/cli/commands/restore/params.h"
#include "coordinator/cli/commands/restore/space.h"
#include "coordinator/cli/commands/restore/target.h"
#include "coordinator/cli/commands/scheduler.h"
#include "coordinator/cli/commands/up.h"
#include "coordinator/cli/operation_client.h"
#include "coordinator/cli/terminal.h"
#include "coordinator/cluster/applied_config.h"
#include "coordinator/cluster/state_directory.h"
#include "coordinator/embedded/cluster_reader.h"
#include "coordinator/model/view/json_output.h"
#include "coordinator/policy/maintenance/pairing.h"
#include "coordinator/render/backup/status.h"
#include "coordinator/render/results.h"
#include "protocol/mariadb/server_settings.h"

namespace skep::coordinator {
namespace {

/// Recovers one database next to the live one. That replaces nothing, so it needs no confirmation.
Result<int> recover_database(const Invocation& invocation, const ClusterContext& context,
                             const RestoreOptions& options, const protocol::RestoreTarget& target) {
  const std::string& cluster = context.config.cluster;
  if (options.as_name == options.database)
    return Error{Code::Invalid, "--as must differ from --database"};
  RETURN_IF_ERROR(require_writable_site(context, "recover a database"));
  ASSIGN_OR_RETURN(const auto client, BackupClient::connect(invocation, context));
  ASSIGN_OR_RETURN(const auto point,
                   restoring::resolve_target(client, target, cluster, options.from_cluster));
  ASSIGN_OR_RETURN(const auto ledger, read_ledger(context));
  print_stderr(
      "Recovering " + options.database + " as " + options.as_name + ".\n" +
      restoring::target_text(point) +
      restoring::other_timeline_warning(target, point, ledger->facts().get(fact::kStateUuid)));
  const protocol::BackupJobRequest job{.kind = protocol::BackupJobKind::Extract,
                                       .target = point.target,
                                       .from_cluster = options.from_cluster,
                                       .database = options.database,
                                       .as_name = options.as_name};
  protocol::BackupJobResult result;
  const auto extract = [&](CommandOperation& operation) -> Result<void> {
    ASSIGN_OR_RETURN(result, client.run(job, [&] { return operation.report(""); }));
    return {};
  };
  RETURN_IF_ERROR(run_as_operation(
      invocation, context, {.title = "Recover " + options.database + " as " + options.as_name},
      extract));
  if (invocation.json) {
    print_json(command_json(invocation, cluster, recovered_database_fields, options.as_name, point,
                            result));
    return 0;
  }
  std::string text = fmt::format("Recovered {} into {}. {} was not changed.\n",
                                 plural(result.tables, "table"), options.as_name, options.database);
  for (const std::string& note : result.notes) text += sanitize(note) + "\n";
  return print_or_fail(text);
}

constexpr const char* kDiscardWarning =
    "One member loses its data first, and is out of the cluster until the copy is ready.\n"
    "The others lose theirs once that copy has passed its checks and serves.\n"
    "You can then go back only to what the backup repository has.\n\n";

/// Methods that return an int have printed the result, and return the exit status.
struct ClusterRestore {
  const Invocation& invocation;
  const RestoreOptions& options;
  const ClusterContext& context;
  const protocol::RestoreTarget& target;
  const View& view;
  const std::string& cluster = context.config.cluster;

  Result<int> resume(const OperationView& operation) const {
    const auto& params = std::get<RestoreParams>(operation.params);
    const std::string subject =
        sanitize(fmt::format("operation {} ({})", operation.id, operation.title));
    if (!restoring::repeats_target(target, params.target)) {
      const auto requested = plan();
      if (!requested || requested->target != params.target) {
        return refusal(Reason::OperationInProgress,
                       subject + " has not finished. Nothing was changed",
                       {.fix = {"skep operation resume", "skep operation abort  # or stop it"}});
      }
    }
    print_stderr("Resuming " + subject + ".\n");
    if (!has_switched_data(operation.steps)) RETURN_IF_ERROR(confirm(params.discards));
    return run(params);
  }

  Result<int> restore_in_place() const {
    RETURN_IF_ERROR(check_recovery_key());
    ASSIGN_OR_RETURN(const auto state, read_state_with_leadership(context, view));
    RETURN_IF_ERROR(require_primary_site(state, std::nullopt, "restore a backup"));
    const BackupConfig applied = applied_config(context).backup;
    if (!applied.enabled || applied.repository != context.config.backup.repository) {
      return refusal(Reason::BackupSettingsNotApplied,
                     "the nodes do not use this backup.repository yet. Nothing was changed",
                     {.fix = {"skep up  # applies it even if the database cannot start"}});
    }
    ASSIGN_OR_RETURN(const auto params, plan());
    print_stderr(unarchived_data_warning(view));
    RETURN_IF_ERROR(confirm(options.discard_old_data));
    return run(params);
  }

  Result<int> restore_into_new_cluster() const {
    // Otherwise setting up the nodes would generate a new password.
    RETURN_IF_ERROR(read_backup_inputs(context));
    auto params = plan();
    const Config& config = context.config;
    if (!params && !may_be_reachable_from_nodes(config, config.backup.repository, params.error()))
      return params.error();
    if (!params) print_stderr("This computer cannot read the repository. The nodes will try.\n");
    RETURN_IF_ERROR(confirm(options.discard_old_data));
    RETURN_IF_ERROR(use_recovery_key());
    ASSIGN_OR_RETURN(const auto set_up, set_up_nodes());
    if (exit_status(set_up.view, true) != 0) return print_up_result(invocation, set_up);
    if (!params) params = plan();
    if (!params) return params.error();
    return run(*params);
  }

  Result<int> run(const RestoreParams& params) const {
    ASSIGN_OR_RETURN(const int status, run_operation(invocation, context, {.operation = params}));
    if (status == 0) print_held_events(context);
    if (status != 0 || !options.recovery_key.empty()) return status;
    const auto ledger = read_ledger(context);
    if (ledger && (*ledger)->facts().get(fact::kClusterId) != params.origin) {
      print_stderr(
          "The data comes from another cluster. Give its applications .skep/client-ca.pem, and\n"
          "check their passwords with `skep credentials USER`.\n");
    }
    return status;
  }

  Result<int> dry_run() const {
    RETURN_IF_ERROR(check_recovery_key());
    ASSIGN_OR_RETURN(const auto client, BackupClient::connect(invocation, context));
    ASSIGN_OR_RETURN(const auto point, resolve(client));
    const auto params = restoring::make_params(context.config, view, point, options);
    if (!params && options.database.empty()) return params.error();
    const NodeId job_node = client.has_nodes() ? client.node() : NodeId{};
    ASSIGN_OR_RETURN(const auto space, restoring::check_space(view, point, options, job_node));
    if (!invocation.json) {
      return print_or_fail(point_text(point) + space + "\n" +
                           (params && params->discards ? kDiscardWarning : "") +
                           "Nothing was changed.\n");
    }
    print_json(command_json(invocation, cluster, restore_point_fields, point));
    return 0;
  }

  Result<protocol::ResolvedTarget> resolve(const BackupClient& client) const {
    return restoring::resolve_target(client, target, cluster, options.from_cluster);
  }

  std::string point_text(const protocol::ResolvedTarget& point) const {
    return "Restore point:\n" + restoring::target_text(point, view.copy_time) +
           restoring::other_timeline_warning(target, point, view.state_uuid) + "\n";
  }

  /// Finds the target in the repository and prints it.
  Result<RestoreParams> plan() const {
    ASSIGN_OR_RETURN(const auto client, BackupClient::connect(invocation, context));
    ASSIGN_OR_RETURN(const auto point, resolve(client));
    print_stderr(point_text(point));
    return restoring::make_params(context.config, view, point, options);
  }

  /// --yes is enough only if there is no data to replace.
  Result<void> confirm(bool discards) const {
    const bool has_data = !view.state_uuid.empty();
    if (!has_data && invocation.yes && !options.confirm) return {};
    if (has_data && discards) print_stderr(kDiscardWarning);
    const std::string question = has_data
                                     ? "This replaces all databases of " + cluster +
                                           " and disconnects all clients. The present data is " +
                                           (discards ? "deleted." : "set aside on each node.")
                                     : "This creates the cluster " + cluster + " with that data.";
    if (confirm_phrase(options.confirm, question, cluster)) return {};
    return not_confirmed(cluster, "--confirm " + cluster, options.confirm);
  }

  Result<void> check_recovery_key() const {
    if (options.recovery_key.empty()) return {};
    if (view.state_uuid.empty()) {
      RETURN_IF_ERROR(fetch_saved_state(context, options.recovery_key));
      return {};
    }
    return Error{
        Code::Invalid,
        "--recovery-key is for a new cluster, but " + cluster + " has a database",
        Reason::None,
        {.fix = {"If `skep up` created it by mistake, destroy it and restore with the key.",
                 "Or restore without the key. If the backup is from an earlier cluster, give the",
                 "applications .skep/client-ca.pem and the passwords from `skep credentials`."}}};
  }

  Result<void> use_recovery_key() const {
    if (options.recovery_key.empty()) return {};
    ASSIGN_OR_RETURN(const auto saved, fetch_saved_state(context, options.recovery_key));
    return recover_credentials(context, saved);
  }

  /// Runs `skep up`, but stops before it would create an empty database.
  Result<ChangeResult> set_up_nodes() const {
    ASSIGN_OR_RETURN(const auto request, prepare_up(invocation, context,
                                                    {.until = protocol::Stage::Networked,
                                                     .order = options.order,
                                                     .skip_checks = options.skip_checks}));
    return run_change(invocation, context, request);
  }
};

}  // namespace

Result<int> execute(const Invocation& invocation, const ClusterContext& context,
                    const RestoreOptions& options) {
  ASSIGN_OR_RETURN(const auto target, restoring::parse_target(options, SystemClock().now().utc));
  RETURN_IF_ERROR(require_backups(context));
  if (!options.database.empty() && !options.dry_run)
    return recover_database(invocation, context, options, target);

  ASSIGN_OR_RETURN(const auto view,
                   has_ledger(context) ? read_view(context) : Result<View>(View{}));
  const ClusterRestore restore{invocation, options, context, target, view};
  if (options.dry_run) return restore.dry_run();
  if (const OperationView* operation = restoring::find_unfinished(view))
    return restore.resume(*operation);
  return view.state_uuid.empty() ? restore.restore_into_new_cluster() : restore.restore_in_place();
}

}  // namespace skep::coordinator
