#include "coordinator/core/node_progress.h"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "common/explanation.h"
#include "coordinator/core/limits.h"
#include "coordinator/model/limits.h"
#include "coordinator/model/report.h"
#include "coordinator/model/serving.h"
#include "coordinator/policy/permit.h"
#include "coordinator/policy/plan_recover.h"
#include "coordinator/policy/spec_builder.h"

namespace skep::coordinator {
namespace {

using protocol::Stage;

bool has_refused_reconciler(const NodeState& node) {
  return std::ranges::any_of(node.reconcilers, [](const auto& entry) {
    return entry.second.report.state == protocol::ReconcilerState::Refused;
  });
}

/// It waits in a room for what others do, and no member runs there that may be taking a copy.
bool waits_for_others(const NodeState& node, Tick now) {
  const ReconcilerStatus* reconciler = blocking_reconciler(node);
  const bool member_running = node.health && node.health->galera.container_running;
  if (reconciler == nullptr || reconciler->report.state != protocol::ReconcilerState::Waiting || member_running) return false;
  // One that restarts its engine for want of them begins its wait anew each time.
  const bool restart_loop = reconciler->report.stage > Stage::Quorate && now - node.generation_sent_at > kStallTimeout;
  return restart_loop || now - reconciler->state_since > kFailureTimeout;
}

/// Of one that waits for others.  The restarts of its engine for want of the swarm or the overlay
/// move it, and are no headway; a member that is started again may be.
NodeProgress gated_by_others(const NodeState& node) {
  const ReconcilerStatus& reconciler = *blocking_reconciler(node);
  const bool restart_loop = reconciler.report.stage == Stage::Swarmed || reconciler.report.stage == Stage::Networked;
  const Tick since = std::max(reconciler.waiting_since.value_or(node.last_progress), node.generation_sent_at);
  return {ProgressState::Gated, timeout_error(reconciler.report), restart_loop ? since : node.last_progress};
}

/// Nobody is Primary, so no copy is on its way either, and its member starts again and again for
/// that: each start moves something, and none helps.
bool is_restarting_without_primary(const PolicyInput& input, const NodeState& node) {
  const Tick now = input.now.tick;
  const bool any_primary = std::ranges::any_of(input.fleet.nodes, [](const NodeState& other) {
    return other.phase == Phase::Online && !other.non_primary_since;
  });
  if (any_primary || !node.non_primary_since || now - *node.non_primary_since <= kStallTimeout) return false;
  // A room below may wait for the member that runs.
  const bool reached_database =
      verified_stage(node, true) >= Stage::Networked || node.health->galera.container_running;
  return reached_database && now - node.last_ready_at > kPrimaryRestoreTimeout;
}

/// Its engine hangs and is restarted once its member is gone, which other nodes that do not serve
/// keep from being asked for; and they may wait for just that engine.
Error docker_restart_blocked_error(const ReconcilerStatus& requester, const std::vector<std::string>& steps) {
  return refusal(Reason::MemberBlocksDockerRestart,
                 headline(requester.report) + "; no node gets one while another does not serve",
                 {.fix = steps});
}

/// Returns the error for a node whose state has not changed for kStillness.
Error stalled_error(const PolicyInput& input, const NodeState& node) {
  Error error{Code::TimedOut, node.phase_message, Reason::NoProgress};
  if (const ReconcilerStatus* blocked = blocking_reconciler(node)) {
    error = timeout_error(blocked->report);
  } else if (verified_stage(node, true) == Stage::Serving) {
    const std::string& uuid = input.state.get(fact::kStateUuid);
    error.message = describe_not_serving(node, membership(input.fleet, uuid), uuid);
    error.reason = Reason::MemberNotReady;
  }
  error.message =
      "nothing has moved for " + format_duration(input.now.tick - node.last_progress) + " at " + error.message;
  return error;
}

}  // namespace

NodeProgress node_progress(const PolicyInput& input, const NodeState& node) {
  const Tick now = input.now.tick;
  // What an agent says that is about to be replaced is not the last word; on a node that is refused
  // nothing is replaced.
  const bool upgraded = node.agent_upgraded && !node.calls.busy;
  const bool upgrade_pending = node.agent_outdated && !upgraded && node.phase != Phase::Refused;
  if (input.request.brings_up() && upgrade_pending) {
    return {.state = ProgressState::Progressing};
  }
  if (auto error = stuck_error(node, now)) {
    if (!node.refused && has_refused_reconciler(node)) error->code = Code::Refused;
    return {.state = ProgressState::Stuck, .error = std::move(*error)};
  }
  // A machine says nothing while it boots: that has a limit of its own, which `stuck` knows.
  const bool stalled =
      now - node.last_progress > kStallTimeout && !node.calls.busy && node.phase != Phase::Booting;
  const Stage stage = verified_stage(node, true);
  if (!is_tearing_down(input) && node.phase == Phase::Online && node.sent) {
    const std::string& uuid = input.state.get(fact::kStateUuid);
    const bool serving = describe_not_serving(node, membership(input.fleet, uuid), uuid).empty();
    if (stage == Stage::Serving && serving) return {.state = ProgressState::Done};
    const Stage target = target_stage(input);
    if (target < Stage::Serving && stage >= target) return {.state = ProgressState::Done};
    // It may wait for ever where another member does not serve: no permit is given then.
    if (const ReconcilerStatus* requester = permit_requester(node)) {
      if (const auto steps = manual_stop_commands(node, now); !steps.empty()) {
        return {.state = ProgressState::Stuck, .error = docker_restart_blocked_error(*requester, steps)};
      }
      if (const ReconcilerStatus* reconciler = blocking_reconciler(node); stalled && waits_for_operator(reconciler->report)) {
        return {.state = ProgressState::Stuck, .error = timeout_error(reconciler->report)};
      }
      return {ProgressState::Gated, timeout_error(requester->report), requester->state_since};
    }
    const StageLimit limit = stage_limit(input, node);
    // One that is stopped as its gate wants it has come as far as anybody.
    const bool held_stopped = stalled && node.sent->galera.stopped && !limit.gate.open;
    if (stage >= limit.until && (stage < Stage::Serving || limit.gate.refused || held_stopped)) {
      return {limit.gate.refused || stalled ? ProgressState::Stuck : ProgressState::Gated, limit.gate.error(),
              node.last_progress, limit.gate.node, limit.gate.lose_after};
    }
  }
  // Where the others stop, what it waits for does not come; alone that is no reason to stop.
  if (!stalled) {
    if (waits_for_others(node, now)) return gated_by_others(node);
    if (!is_restarting_without_primary(input, node)) return {.state = ProgressState::Progressing};
    return {ProgressState::Gated,
            {Code::TimedOut, "MariaDB keeps restarting because there is no Primary Component",
             Reason::AwaitingPrimary},
            node.last_progress};
  }
  return {.state = ProgressState::Stuck, .error = stalled_error(input, node)};
}

}  // namespace skep::coordinator
