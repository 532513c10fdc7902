#include "coordinator/embedded/embedded_coordinator.h"

#include <algorithm>
#include <functional>

#include "common/explanation.h"
#include "common/files.h"
#include "common/json_codec.h"
#include "common/log.h"
#include "common/reasons/operations.h"
#include "common/strings.h"
#include "coordinator/backup/program.h"
#include "coordinator/backup/pruning.h"
#include "coordinator/cluster/applied_config.h"
#include "coordinator/cluster/provider_factory.h"
#include "coordinator/config/installed_files.h"
#include "coordinator/inputs/image_inputs.h"
#include "coordinator/model/nodes/roster.h"
#include "coordinator/remote/commands.h"
#include "coordinator/render/status/timeline.h"
#include "coordinator/ssh/bundle.h"
#include "coordinator/ssh/ssh_installer.h"
#include "coordinator/state/state_copier.h"
#include "coordinator/state/state_saver.h"
#include "coordinator/version.h"
#include "protocol/limits.h"
#include "protocol/report/witness.h"

namespace skep::coordinator {
namespace {

Result<void> put_state(const ClusterContext& context, Provider& provider, const NodeConfig& node,
                       const protocol::SealedState& state, const std::atomic<bool>& cancel) {
  ASSIGN_OR_RETURN(const auto machines, provider.describe(std::span(&node, 1)));
  const auto machine = std::ranges::find(machines, node.name, &Machine::node);
  if (machine == machines.end()) return Error{Code::NotFound, node.name.value + " has no machine"};
  const auto spooled = run_backup_on_node(context, *machine,
                                          {.arguments = {"put-state"},
                                           .input = dump_json(encode_json(state)),
                                           .timeout = kRemoteScriptTimeout,
                                           .cancel = &cancel});
  return spooled ? Result<void>{} : spooled.error();
}

/// Monitoring, operations, `pause` and `resume` concern the cluster as it was last applied.
bool uses_operating_config(const Request& request) {
  const RecordRequest& record = request.options<RecordRequest>();
  return request.maintains() || request.kind() == RunKind::Pause ||
         request.options<UpRequest>().keeps_config || !record.data_check.empty() ||
         record.live_import;
}

/// The remaining requests either apply skep.yaml, or send no specs.
Config config_for(const ClusterContext& context, const Request& request) {
  if (uses_operating_config(request)) return operating_config(context);
  return request.kind() == RunKind::Down ? teardown_config(context) : context.config;
}

View with_backup_warning(View view, const ActiveCondition& warning) {
  auto& warnings = view.backups.warnings;
  if (std::ranges::count(warnings, warning.reason, &ActiveCondition::reason) == 0)
    warnings.push_back(warning);
  return view;
}

/// Like run_coordinator(), but its views also have the warning about the coordinator's own pruning,
/// which no node knows of.
Result<View> run_with_prune_warning(const ClusterContext& context, const Request& request,
                                    const Dependencies& dependencies, const RunHooks& hooks) {
  if (!context.config.backup.prune || !applied_config(context).backup.prune)
    return run_coordinator(context.config, request, dependencies, hooks);
  constexpr Duration kReadInterval{1'000};
  std::optional<ActiveCondition> warning;
  Tick read_at{};
  RunHooks warning_hooks = hooks;
  warning_hooks.on_view = [&](const View& view) {
    if (const Now now = SystemClock().now(); now.tick >= read_at) {
      read_at = now.tick + kReadInterval;
      warning = find_prune_warning(context, now.utc);
    }
    if (!hooks.on_view) return;
    warning ? hooks.on_view(with_backup_warning(view, *warning)) : hooks.on_view(view);
  };
  auto view = run_coordinator(context.config, request, dependencies, warning_hooks);
  if (view && warning) return with_backup_warning(*view, *warning);
  return view;
}

}  // namespace

/// The size tells a complete copy from one that a lost connection has cut short.
Result<StateCopier::Delivery> prepare_copy(const ClusterContext& context, Provider& provider,
                                           const Ledger& ledger, const NodeId& node,
                                           const std::string& copy) {
  const Config roster = resolve_roster(context.config, ledger.facts());
  const NodeConfig* entry = find_in_roster(roster.nodes, node);
  if (entry == nullptr) return Error{Code::NotFound, node.value + " has been removed"};
  ASSIGN_OR_RETURN(const auto machines, provider.describe_recorded({entry, 1}, ledger.facts()));
  if (machines.empty()) return Error{Code::NotFound, node.value + " has no machine"};
  const std::string script =
      R"(umask 077; new=$0.new; cat > $new && [ $(wc -c < $new) = $1 ] && sync $new && mv $new $0)";
  const std::string line =
      root_command(machines.front(),
                   {"sh", "-c", script, protocol::kStateCopyPath, std::to_string(copy.size())});
  ASSIGN_OR_RETURN(auto argv, ssh_arguments(context, machines.front(), false, line));
  return StateCopier::Delivery([argv, copy](const std::atomic<bool>& cancel) -> Result<void> {
    ASSIGN_OR_RETURN(const auto result, run({.argv = argv,
                                             .input = copy,
                                             .inherit_environment = true,
                                             .timeout = kRemoteScriptTimeout,
                                             .cancel = &cancel}));
    return result.status == 0 ? Result<void>{} : Error{Code::Unavailable, first_line(result.err)};
  });
}

void save_bring_up(const std::string& directory, const View& last) {
  if (!is_bring_up(last)) return;
  const std::string text = dump_json(render_json(bring_up_fields, last, /*running=*/false));
  if (auto saved = replace_file(directory + kTimelineFile, text, 0600); !saved)
    log::warn("timeline_save_failed", {{"error", saved.error().message}});
}

std::string agent_version() {
  using protocol::kBuildIdDigits;
  const auto id = install::read_build_id(installed::agent_bundle());
  if (!id || id->size() < kBuildIdDigits) return "";
  return std::string(kVersion) + "+" + id->substr(0, kBuildIdDigits);
}

Result<View> run_coordinator(const ClusterContext& context, Ledger& ledger, const Request& request,
                             const RunHooks& hooks) {
  ASSIGN_OR_RETURN(const auto provider, make_provider(context, ledger.get(fact::kClusterId)));
  SshInstaller installer(context.state_dir, installed::agent_bundle());
  // A read-only run installs nothing, so it accepts agents of any version.
  const bool read_only = request.kind() == RunKind::Observe;
  const Dependencies dependencies{.provider = *provider,
                                  .installer = installer,
                                  .ledger = ledger,
                                  .directory = context.state_dir,
                                  .agent_version = read_only ? "" : agent_version()};
  if (read_only) return run_with_prune_warning(context, request, dependencies, hooks);
  StateSaver saver(context.config, context.state_dir, ledger,
                   std::bind_front(put_state, std::cref(context), std::ref(*provider)));
  StateCopier copier(
      context.config, context.state_dir, ledger,
      std::bind_front(prepare_copy, std::cref(context), std::ref(*provider), std::cref(ledger)));
  RunHooks saving = hooks;
  saving.on_view = [&](const View& view) {
    if (hooks.on_view) hooks.on_view(view);
    copier.observe(view, SystemClock().now());
    saver.observe(view, SystemClock().now());
  };
  auto view = run_with_prune_warning(context, request, dependencies, saving);
  if (view) copier.finish(*view, SystemClock().now());
  if (view) saver.finish(*view, SystemClock().now());
  return view;
}

bool replaces_machines(const Request& request) {
  return request.operation<ReplaceParams>() != nullptr;
}

bool reads_current_config(const Request& request) {
  return !uses_operating_config(request) || replaces_machines(request);
}

bool applies_config(const Request& request, const View& view) {
  if (!request.applies_edits()) return false;
  return view.recovering || (request.kind() == RunKind::Up && !view.error && !view.rebuild.pending);
}

Result<View> execute_request(const ClusterContext& context, CoordinatorLock& lock, Ledger& ledger,
                             const Request& request, const RunHooks& hooks) {
  if (request.applies_edits())
    RETURN_IF_ERROR(check_config_change(context, ledger, request.options<UpRequest>().rebuild));
  if (replaces_machines(request)) RETURN_IF_ERROR(save_machine_settings(context));
  ClusterContext effective = context;
  effective.config = config_for(context, request);
  RETURN_IF_ERROR(check_needed_archives(effective, ledger, request));
  ASSIGN_OR_RETURN(effective.config.image_sources, load_image_sources(effective));

  std::optional<Result<void>> saved;
  const auto on_view = [&](const View& view) {
    if (!saved && applies_config(request, view)) saved = save_applied_config(context);
    lock.publish(view);
    hooks.on_view(view);
  };
  const auto should_stop = [&] {
    // A recovery is too urgent to stop for a failure to save. That is reported at the end.
    const bool save_failed = saved && !*saved && request.kind() == RunKind::Up;
    return hooks.should_stop() || lock.hand_over_requested() || save_failed;
  };
  auto view =
      run_coordinator(effective, ledger, request, {on_view, should_stop, lock.descriptor()});
  if (view) save_bring_up(context.state_dir, *view);
  if (saved && !*saved) return saved->error();
  if (!view || !view->interrupted || !lock.hand_over_requested()) return view;
  return refusal(Reason::OperationAborted, "`skep operation abort` has taken over operation " +
                                               std::to_string(view->followed_operation));
}

std::string describe_last_stopped(const Ledger& ledger) {
  const auto node = ledger.get(fact::kLastStoppedNode);
  const auto position = ledger.facts().find(fact::kLastStoppedPosition);
  if (node.empty()) return "";
  return node.value + (position ? " at " + to_string(*position) : "");
}

}  // namespace skep::coordinator
