#include "coordinator/policy/explain/view_builder.h"

#include <algorithm>

#include "common/explanation.h"
#include "common/reasons/policy.h"
#include "coordinator/model/nodes/report.h"
#include "coordinator/model/nodes/roster.h"
#include "coordinator/model/nodes/routing.h"
#include "coordinator/model/nodes/serving.h"
#include "coordinator/model/nodes/site.h"
#include "coordinator/model/nodes/transfer.h"
#include "coordinator/model/swarm_kind.h"
#include "coordinator/model/view/critical_path.h"
#include "coordinator/policy/bringup/gate_join.h"
#include "coordinator/policy/bringup/positions.h"
#include "coordinator/policy/explain/pending_changes.h"
#include "coordinator/policy/explain/why.h"
#include "coordinator/policy/maintenance/pause.h"
#include "coordinator/policy/maintenance/planned_maintenance.h"
#include "coordinator/policy/maintenance/stop_order.h"
#include "coordinator/policy/recovery/data_differences.h"
#include "coordinator/policy/recovery/rebuild.h"
#include "coordinator/policy/recovery/recovery_state.h"
#include "coordinator/policy/spec/server_settings.h"
#include "coordinator/policy/spec/spec_builder.h"

namespace skep::coordinator {
namespace {

using protocol::ReconcilerState;
using protocol::Stage;

/// Returns whether an enrolled agent is offline. During a bring-up, it must have been online first.
bool is_lost(const PolicyInput& input, const NodeState& node) {
  if (node.phase == Phase::Lost) return true;
  if (input.request.brings_up() || node.phase == Phase::Online) return false;
  return !is_unenrolled(input.state, node.name);
}

std::optional<Duration> last_seen(const PolicyInput& input, const NodeState& node) {
  if (node.last_seen) return input.now.tick - *node.last_seen;
  const auto seen = input.state.find(fact::kLastSeen.of(node.name));
  if (!seen) return std::nullopt;
  return std::max(input.now.utc - *seen, Duration{0});
}

void set_condition(const PolicyInput& input, const NodeState& node, NodeView& view) {
  const ReconcilerStatus* reconciler = blocking_reconciler(node);
  const bool reconciler_refused =
      reconciler != nullptr && reconciler->report.state == ReconcilerState::Refused;
  if (node.refused || reconciler_refused) {
    view.condition = NodeCondition::Refused;
    view.condition_message =
        node.refused ? one_line(node.refused->message) : headline(reconciler->report);
  } else if (input.state.has(fact::kUninstalled.of(node.name)) && !input.request.brings_up()) {
    view.condition = NodeCondition::Stopped;
    view.condition_message = "Skep was removed by `skep uninstall`";
  } else if (is_down_complete(input.state) && !input.request.brings_up()) {
    view.condition = NodeCondition::Stopped;
    view.condition_message = "shut down by `skep down`";
  } else if (is_paused(input.state, node.name)) {
    view.condition = NodeCondition::Paused;
    view.condition_message = describe_pause(input.state, node.name);
  } else if (is_lost(input, node)) {
    view.condition = NodeCondition::Lost;
    view.condition_message =
        node.phase == Phase::Absent ? "the machine is off" : "the agent is not responding";
  }
}

Stage incarnation_stage(const PolicyInput& input, const NodeState& node) {
  // Ignore teardown generations, for which "ready" means that everything has been removed.
  const ClusterState& state = input.state;
  return verified_stage_since(
      node,
      state.get(is_down_complete(state) ? fact::kGeneration : fact::kIncarnationBaseGeneration));
}

/// Returns the stage of a lost node when it was last seen, possibly by an earlier command.
Stage last_known_stage(const PolicyInput& input, const NodeState& node) {
  if (node.hello) return incarnation_stage(input, node);
  return input.state.find(fact::kLastStage.of(node.name)).value_or(Stage::Enrolled);
}

/// Returns the reconciler that is working, or else the one that blocks the node, or null.
const ReconcilerStatus* current_reconciler(const NodeState& node) {
  for (const auto& [name, reconciler] : node.reconcilers) {
    if (reconciler.report.state == ReconcilerState::Working) return &reconciler;
  }
  return blocking_reconciler(node);
}

void set_activity(const PolicyInput& input, const NodeState& node, NodeView& view) {
  view.since = input.now.tick - node.phase_since;
  if (node.phase != Phase::Online) {
    view.activity =
        node.provisioning.calls.failures > 0 ? node.provisioning.calls.message : node.phase_message;
    if (node.machine && !node.machine->message.empty()) view.activity = node.machine->message;
    return;
  }
  const std::string& uuid = input.state.get(fact::kStateUuid);
  const bool watching = input.request.maintains();
  const bool converging = watching || (input.request.brings_up() && !is_tearing_down(input));
  if (converging && node.spec.sent) {
    const StageLimit limit = stage_limit(input, node);
    if (verified_stage(node, true) >= limit.until && !limit.gate.open) {
      view.activity = limit.gate.message;
      view.gate = limit.gate.reason;
    }
  }
  if (const ReconcilerStatus* reconciler = current_reconciler(node);
      reconciler != nullptr && !view.gate) {
    view.activity = headline(reconciler->report);
    view.reconciler = reconciler->report.reconciler.value;
    // A retry does not reset the duration of a failure.
    view.since = input.now.tick - reconciler->failing_since.value_or(reconciler->state_since);
  } else if (view.activity.empty() && verified_stage(node, false) == Stage::Serving) {
    view.activity = describe_not_serving(node, membership(input.fleet, uuid), uuid);
  }
  const bool has_phase = node.health && node.health->galera.phase != protocol::GaleraPhase::None;
  if (has_phase && !view.gate && current_reconciler(node) != nullptr)
    view.activity += ", " + describe_phase(node.health->galera);
}

void set_reconcilers(const PolicyInput& input, const NodeState& node, NodeView& view) {
  std::vector<const decltype(node.reconcilers)::value_type*> sorted;
  for (const auto& entry : node.reconcilers) sorted.push_back(&entry);
  std::ranges::stable_sort(sorted, {},
                           [](const auto* entry) { return entry->second.report.stage; });
  view.reconcilers.reserve(sorted.size());
  for (const auto* entry : sorted) {
    const auto& [name, reconciler] = *entry;
    view.reconcilers.push_back(
        {.name = name,
         .stage = reconciler.report.stage,
         .state = reconciler.report.state,
         .message = one_line(reconciler.report.message),
         .reason = reconciler.problem().reason,
         .explanation = reconciler.problem().explanation,
         .changes = reconciler.report.changes,
         .age = reconciler.report.age + (input.now.tick - reconciler.received_at)});
  }
}

PositionView position_view(const ClusterState& state, const NodeState& node) {
  if (node.arbitrator) return {.source = PositionSource::Empty};
  if (node.health && node.health->galera.answered) {
    const protocol::GaleraSample& sample = node.health->galera;
    const bool online = node.phase == Phase::Online;
    return {.source = !online                              ? PositionSource::LastKnown
                      : sample.cluster_status == "Primary" ? PositionSource::RunningPrimary
                                                           : PositionSource::RunningNonPrimary,
            .uuid = sample.state_uuid,
            .seqno = sample.last_committed};
  }
  if (is_excluded(state, node.name)) return {.source = PositionSource::Excluded};
  // Positions are not recovered during a teardown. Use those recorded when the members stopped.
  const auto stopped_at = state.find(fact::kStoppedPosition.of(node.name));
  const bool tearing_down = is_down_in_progress(state);
  const DataState data = tearing_down ? DataState::HasState : node.position_findings().data;
  // This finding predates the join.
  if (data == DataState::Empty && is_member(state, node.name)) return {};
  if (data == DataState::Empty) return {.source = PositionSource::Empty};
  if (data == DataState::InterruptedSst || data == DataState::Partial)
    return {.source = PositionSource::IncompleteCopy};
  const auto position = tearing_down ? stopped_at : node.position_findings().position;
  const bool running = node.health && node.health->galera.container_running;
  if (data != DataState::HasState || running || !position || !position->usable()) return {};
  // An old copy of the ledger does not know which members have run since.
  const bool ledger_current =
      !node.hello || node.hello->persistent_state.epoch <= state.get(fact::kEpoch);
  const bool last =
      ledger_current && state.get(fact::kLastMember) == node.name && stopped_at == position;
  const bool ahead = node.position_findings().ahead_of.has_value();
  const PositionSource found = !node.position_findings().interrupted_ddl
                                   ? PositionSource::Recovered
                                   : PositionSource::InSchemaChange;
  const PositionSource source = last    ? PositionSource::StoppedLast
                                : ahead ? PositionSource::AheadOfCluster
                                        : found;
  return {.source = source, .uuid = position->uuid, .seqno = position->seqno};
}

NodeView node_view(const PolicyInput& input, const NodeState& node) {
  NodeView view{.name = node.name,
                .arbitrator = node.arbitrator,
                .stage = displayed_stage(input, node),
                .last_seen = last_seen(input, node),
                .address = input.state.get(fact::kPrivateAddress.of(node.name)),
                .health = node.health,
                .position = position_view(input.state, node)};
  if (node.machine) {
    view.machine_kind = node.machine->kind;
    if (node.provisioning.machine_exists == true) view.machine_id = node.machine->id;
    if (view.address.empty()) view.address = node.machine->private_address;
  }
  const NodeConfig& listed = *find_in_roster(input.config.nodes, node.name);
  view.listing = listed.listing;
  if (!listed.outdated_address.empty()) view.new_address = listed.address;
  view.server = node.server;
  const bool off = node.phase == Phase::Absent && !(node.machine && node.machine->may_run);
  view.isolated = off || is_excluded(input.state, node.name);
  if (view.health && node.last_seen) view.health->age += input.now.tick - *node.last_seen;
  // The lists are long, and the conditions already name what differs.
  if (view.health && view.health->catalog) {
    view.health->catalog->accounts.objects.clear();
    view.health->catalog->schemas.objects.clear();
  }
  set_condition(input, node, view);
  if (view.condition == NodeCondition::Lost) view.stage = last_known_stage(input, node);
  view.data_differs = has_odd_data(input.state, node.name);
  if (node.hello) view.agent_version = node.hello->agent_version;
  view.in_maintenance = planned_maintenance(input.state, node).has_value();
  view.transfer = transfer_progress(input.fleet, node);
  set_activity(input, node, view);
  set_reconcilers(input, node, view);
  explain(input, node, view);
  return view;
}

/// An old copy of the ledger says that the cluster is stopped, whatever has happened since.
bool is_known_down(const PolicyInput& input) {
  const auto knows_more = [](const NodeState& node) {
    return node.refused && node.refused->reason == Reason::LedgerOutdated;
  };
  return is_down_complete(input.state) && std::ranges::none_of(input.fleet.nodes, knows_more);
}

}  // namespace

Stage displayed_stage(const PolicyInput& input, const NodeState& node) {
  const Stage stage = incarnation_stage(input, node);
  // During a teardown, ready reconcilers do not mean that a stage was reached.
  const bool running = node.health && node.health->galera.container_running;
  if (node.spec.teardown_generation != 0 && !running) return std::min(stage, Stage::Enrolled);
  if (stage < Stage::Networked) return stage;
  const std::string& uuid = input.state.get(fact::kStateUuid);
  const Membership members = membership(input.fleet, uuid);
  const std::string missing = describe_not_serving(node, members, uuid);
  if (stage == Stage::Serving && missing.empty()) return Stage::Serving;
  if (node.phase == Phase::Lost) return stage;
  return is_synced(node, uuid) || is_arbitrating(node, members) ? Stage::Bootstrapped
                                                                : Stage::Networked;
}

View build_view(const PolicyInput& input, const std::vector<LedgerEvent>& events,
                const Now& started) {
  View view{.cluster = input.config.cluster,
            .provider = input.config.provider,
            .capabilities = input.config.capabilities,
            .at = input.now.utc,
            .target_stage = target_stage(input),
            .state_uuid = input.state.get(fact::kStateUuid),
            .highest_seqno = input.state.get(fact::kHighestSeqno),
            .elapsed = input.now.tick - started.tick,
            .down = is_known_down(input)};
  const NodeSpans timelines = build_spans(events, started.utc, started.utc + view.elapsed);
  std::vector<NodeId> names;
  for (const NodeState& node : input.fleet.nodes) {
    NodeView entry = node_view(input, node);
    names.push_back(node.name);
    if (const auto timeline = timelines.find(node.name); timeline != timelines.end())
      entry.spans = timeline->second;
    view.serving =
        view.serving || is_synced(node, view.state_uuid) || accepts_queries(node, view.state_uuid);
    for (const ReconcilerView& reconciler : entry.reconcilers)
      view.oldest_observation = std::max(view.oldest_observation, reconciler.age);
    for (const auto& [name, reconciler] : node.reconcilers) {
      view.observations +=
          reconciler.probes > 0 ? reconciler.probes : reconciler.report.observations;
    }
    view.nodes.push_back(std::move(entry));
  }
  view.writer = current_writer(input.fleet, input.now.tick).value_or(NodeId{});
  view.swarm_kind = swarm_kind(input.config, input.state.facts);
  view.plan = pending_changes(input);
  view.rebuild = build_rebuild_view(input);
  if (input.request.brings_up()) {
    view.critical_path = critical_path(timelines);
    view.remaining = estimate_remaining(timelines, names,
                                        input.state.facts.all(fact::kStepDuration), view.elapsed);
  }
  view.copy_time = estimate_copy_time(input);
  if (const auto server = input.state.find(fact::kServerSettings);
      server && !view.state_uuid.empty())
    view.server_settings = without_site(*server, site_number(input.state));
  return view;
}

}  // namespace skep::coordinator
