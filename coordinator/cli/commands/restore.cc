// skep restore: replaces the data with a backup, and creates the cluster first if there is none.

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "common/explanation.h"
#include "common/reasons/backup.h"
#include "common/reasons/operations.h"
#include "coordinator/cli/applied_config.h"
#include "coordinator/cli/cluster_reader.h"
#include "coordinator/cli/commands/restore/database.h"
#include "coordinator/cli/commands/restore/params.h"
#include "coordinator/cli/commands/up.h"
#include "coordinator/cli/inputs/backup_inputs.h"
#include "coordinator/cli/inputs/recovery_key.h"
#include "coordinator/cli/operation_client.h"
#include "coordinator/cli/render/backup/status.h"
#include "coordinator/cli/state_directory.h"
#include "coordinator/cli/terminal.h"
#include "coordinator/model/view/json_output.h"
#include "protocol/mariadb/server_settings.h"

namespace skep::coordinator {
namespace {

/// Methods that return an int, or an optional one, have printed the result or the error.
struct ClusterRestore {
  const Invocation& invocation;
  const RestoreOptions& options;
  const ClusterContext& context;
  const protocol::RestoreTarget& target;
  const View& view;
  const std::string& cluster = context.config.cluster;

  int resume(const OperationView& operation) const {
    const auto& params = std::get<RestoreParams>(operation.params);
    const std::string subject =
        sanitize(fmt::format("operation {} ({})", operation.id, operation.title));
    if (!restoring::repeats_target(target, params.target)) {
      const auto requested = plan();
      if (!requested || requested->target != params.target) {
        return refuse(invocation, cluster, Reason::OperationInProgress,
                      subject + " has not finished. Nothing was changed",
                      {"skep operation resume", "skep operation abort  # or stop it"});
      }
    }
    print_stderr("Resuming " + subject + ".\n");
    const bool switched = std::ranges::any_of(operation.steps, [](const Step& step) {
      return is_committed(step) && step.state == StepState::Done;
    });
    if (const auto status = switched ? std::nullopt : confirm()) return *status;
    return run(params);
  }

  int restore_in_place() const {
    if (auto usable = check_recovery_key(); !usable)
      return fail(invocation, cluster, usable.error());
    const BackupConfig applied = applied_config(context).backup;
    if (!applied.enabled || applied.repository != context.config.backup.repository) {
      return refuse(invocation, cluster, Reason::BackupSettingsNotApplied,
                    "the nodes do not use this backup.repository yet. Nothing was changed",
                    {"skep up  # applies it even if the database cannot start"});
    }
    const auto params = plan();
    if (!params) return fail(invocation, cluster, params.error());
    print_stderr(unarchived_data_warning(view));
    if (const auto status = confirm()) return *status;
    return run(*params);
  }

  int restore_into_new_cluster() const {
    // Otherwise setting up the nodes would generate a new password.
    if (const auto inputs = read_backup_inputs(context); !inputs)
      return fail(invocation, cluster, inputs.error());
    auto params = plan();
    if (!params && !may_be_reachable_from_nodes(params.error()))
      return fail(invocation, cluster, params.error());
    if (!params) print_stderr("This computer cannot read the repository. The nodes will try.\n");
    if (const auto status = confirm()) return *status;
    if (auto recovered = use_recovery_key(); !recovered)
      return fail(invocation, cluster, recovered.error());
    if (const auto status = set_up_nodes()) return *status;
    if (!params) params = plan();
    if (!params) return fail(invocation, cluster, params.error());
    return run(*params);
  }

  int run(const RestoreParams& params) const {
    const int status = run_operation(invocation, context, {.operation = params});
    if (status != 0 || !options.recovery_key.empty()) return status;
    const auto ledger = open_ledger_or_empty(context);
    if (ledger && (*ledger)->facts().get(fact::kClusterId) != params.origin) {
      print_stderr(
          "The data comes from another cluster. Give its applications .skep/client-ca.pem, and\n"
          "check their passwords with `skep credentials USER`.\n");
    }
    return status;
  }

  int dry_run() const {
    if (auto usable = check_recovery_key(); !usable)
      return fail(invocation, cluster, usable.error());
    const auto point = resolve();
    if (!point) return fail(invocation, cluster, point.error());
    const auto params = restoring::make_params(context.config, view, *point, options.from_cluster);
    if (!params && options.database.empty()) return fail(invocation, cluster, params.error());
    if (!invocation.json) {
      return print_or_fail("Restore point:\n" + restoring::target_text(*point) +
                           "\nNothing was changed.\n");
    }
    print_json(json_envelope(invocation.command, cluster, SystemClock().now().utc,
                             {{"backup", point->target.backup},
                              {"time", format_rfc3339(point->time)},
                              {"gtid", point->gtid}}));
    return 0;
  }

  Result<protocol::ResolvedTarget> resolve() const {
    ASSIGN_OR_RETURN(const auto client, BackupClient::connect(invocation, context));
    return restoring::resolve_target(client, target, cluster, options.from_cluster);
  }

  /// Finds the target in the repository and prints it.
  Result<RestoreParams> plan() const {
    ASSIGN_OR_RETURN(const auto point, resolve());
    print_stderr("Restore point:\n" + restoring::target_text(point) + "\n");
    auto params = restoring::make_params(context.config, view, point, options.from_cluster);
    if (params && protocol::option_value(params->server.settings, "event_scheduler"))
      print_stderr("A restore disables scheduled events. Use ALTER EVENT to enable them again.\n");
    return params;
  }

  bool may_be_reachable_from_nodes(const Error& error) const {
    if (context.config.capabilities.on_this_computer) return false;
    const bool is_path = context.config.backup.repository.starts_with('/');
    return error.reason == Reason::RepositoryUnreachable ||
           error.reason == Reason::RepositoryNotMounted ||
           (is_path && error.reason == Reason::RepositoryNotFound);
  }

  /// --yes is enough only if there is no data to replace.
  std::optional<int> confirm() const {
    const bool has_data = !view.state_uuid.empty();
    if (!has_data && invocation.yes && !options.confirm) return std::nullopt;
    const std::string question =
        has_data ? "This replaces all databases of " + cluster +
                       " and disconnects all clients. The present data is set aside on each node."
                 : "This creates the cluster " + cluster + " with that data.";
    if (confirm_phrase(options.confirm, question, cluster)) return std::nullopt;
    return refuse_unconfirmed(invocation, cluster, "--confirm " + cluster, options.confirm);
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
  std::optional<int> set_up_nodes() const {
    const auto request = prepare_up(invocation, context,
                                    {.until = protocol::Stage::Networked,
                                     .order = options.order,
                                     .skip_checks = options.skip_checks});
    if (const int* status = std::get_if<int>(&request)) return *status;
    const auto result = run_change(invocation, context, std::get<UpRequest>(request));
    if (const int* status = std::get_if<int>(&result)) return *status;
    const auto& changed = std::get<ChangeResult>(result);
    if (exit_status(changed.view, true) == 0) return std::nullopt;
    return print_up_result(invocation, changed);
  }
};

}  // namespace

int run_command(const Invocation& invocation, const RestoreOptions& options) {
  auto loaded = load_context(invocation);
  if (const int* status = std::get_if<int>(&loaded)) return *status;
  const ClusterContext& context = *std::get<std::unique_ptr<ClusterContext>>(loaded);
  const std::string& cluster = context.config.cluster;
  const auto target = restoring::parse_target(options, SystemClock().now().utc);
  if (!target) return fail(invocation, cluster, target.error());
  if (auto configured = require_backups(context); !configured)
    return fail(invocation, cluster, configured.error());
  if (!options.database.empty() && !options.dry_run)
    return restoring::recover_database(invocation, context, options, *target);

  const auto view = has_ledger(context) ? read_view(context) : Result<View>(View{});
  if (!view) return fail(invocation, cluster, view.error());
  const ClusterRestore restore{invocation, options, context, *target, *view};
  if (options.dry_run) return restore.dry_run();
  if (const OperationView* operation = restoring::find_unfinished(*view))
    return restore.resume(*operation);
  return view->state_uuid.empty() ? restore.restore_into_new_cluster() : restore.restore_in_place();
}

}  // namespace skep::coordinator
