#include "coordinator/core/node_progress.h"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "common/explanation.h"
#include "common/reasons/galera.h"
#include "common/reasons/policy.h"
#include "coordinator/core/signing.h"
#include "coordinator/model/limits.h"
#include "coordinator/model/nodes/report.h"
#include "coordinator/model/nodes/serving.h"
#include "coordinator/policy/maintenance/drain.h"
#include "coordinator/policy/maintenance/permit.h"
#include "coordinator/policy/recovery/outage.h"
#include "coordinator/policy/spec/spec_builder.h"

namespace skep::coordinator {
namespace {

using protocol::Stage;

/// An agent measures its volumes when it connects, so its first samples may predate freed space.
constexpr std::uint32_t kSamplesToMeasureDisk = 4;

bool has_refused_reconciler(const NodeState& node) {
  return std::ranges::any_of(node.reconcilers, [](const auto& entry) {
    return entry.second.report.state == protocol::ReconcilerState::Refused;
  });
}

/// Returns true if a reconciler has long been waiting for other nodes. A running member does not
/// count, because it may be receiving a state transfer.
bool waits_for_others(const NodeState& node, Tick now) {
  const ReconcilerStatus* reconciler = blocking_reconciler(node);
  const bool member_running = node.health && node.health->galera.container_running;
  if (reconciler == nullptr || reconciler->report.state != protocol::ReconcilerState::Waiting ||
      member_running)
    return false;
  // A node that restarts Docker while it waits resets `state_since` each time.
  const bool restart_loop = reconciler->report.stage > Stage::Quorate &&
                            now - node.spec.generation_sent_at > kStallTimeout;
  return restart_loop || now - reconciler->state_since > kFailureTimeout;
}

/// Requires waits_for_others(). Restarting Docker to reach the swarm or the overlay network does
/// not count as progress, but restarting MariaDB does.
NodeProgress gated_by_others(const NodeState& node) {
  const ReconcilerStatus& reconciler = *blocking_reconciler(node);
  const bool restart_loop =
      reconciler.report.stage == Stage::Swarmed || reconciler.report.stage == Stage::Networked;
  const Tick since =
      std::max(reconciler.waiting_since.value_or(node.last_progress), node.spec.generation_sent_at);
  return {ProgressState::Gated, timeout_error(reconciler.report),
          restart_loop ? since : node.last_progress};
}

/// Returns true if MariaDB keeps restarting because no Primary Component exists. Each restart looks
/// like progress, but none can succeed.
bool is_restarting_without_primary(const PolicyInput& input, const NodeState& node) {
  const Tick now = input.now.tick;
  const bool any_primary = std::ranges::any_of(input.fleet.nodes, [](const NodeState& other) {
    return other.phase == Phase::Online && !other.history.non_primary_since;
  });
  if (any_primary || !node.history.non_primary_since ||
      now - *node.history.non_primary_since <= kStallTimeout)
    return false;
  // An earlier reconciler may be waiting for the running member, which lowers the stage.
  const bool reached_database =
      verified_stage(node, true) >= Stage::Networked || node.health->galera.container_running;
  return reached_database && now - node.last_ready_at > kPrimaryRestoreTimeout;
}

/// A drain can take longer than kStallTimeout, and has a limit of its own.
bool is_about_to_use_permit(const PolicyInput& input, const NodeState& node) {
  return is_draining_for_permit(input.state, node.name) ||
         (node.spec.assign.permit &&
          input.now.tick - node.spec.generation_sent_at < kUnusedPermitTimeout);
}

/// Describes a deadlock. Restarting a hung Docker daemon needs a permit to stop the member. The
/// permit needs all other nodes to serve, and they may be waiting for this daemon.
Error docker_restart_blocked_error(const ReconcilerStatus& requester,
                                   const std::vector<std::string>& steps) {
  return refusal(
      Reason::MemberBlocksDockerRestart,
      headline(requester.report) + "; a restart is not allowed while another node is not serving",
      {.fix = steps});
}

Duration time_without_progress(const PolicyInput& input, const NodeState& node) {
  return input.now.tick - std::max(node.last_progress, last_join_progress(input.fleet));
}

/// Returns the error for a node whose state has not changed for kStallTimeout.
Error stalled_error(const PolicyInput& input, const NodeState& node) {
  Error error{Code::TimedOut, node.phase_message, Reason::NoProgress};
  if (const ReconcilerStatus* blocked = blocking_reconciler(node)) {
    error = timeout_error(blocked->report);
  } else if (verified_stage(node, true) == Stage::Serving) {
    const std::string& uuid = input.state.get(fact::kStateUuid);
    error.message = describe_not_serving(node, membership(input.fleet, uuid), uuid);
    error.reason = Reason::MemberNotReady;
  }
  error.message = "no progress for " + format_duration(time_without_progress(input, node)) + ": " +
                  error.message;
  return error;
}

}  // namespace

NodeProgress node_progress(const PolicyInput& input, const NodeState& node) {
  const Tick now = input.now.tick;
  // Ignore the reports of an agent that is about to be upgraded. A refused node is not upgraded,
  // and neither is one whose machine the provider has not listed.
  if (awaits_agent_upgrade(input, node) && node.phase != Phase::Refused && node.machine)
    return {.state = ProgressState::Progressing};
  if (auto error = stuck_error(node, now)) {
    if (!node.refused && has_refused_reconciler(node)) error->code = Code::Refused;
    return {.state = ProgressState::Stuck, .error = std::move(*error)};
  }
  // The end of the run would cancel the upload. Retries are awaited only if the node needs them.
  if (node.delivery.calls.busy && (!node.delivery.error || awaits_image(node)))
    return {.state = ProgressState::Progressing};
  // A booting machine reports nothing. stuck_error() has a separate timeout for it.
  const bool stalled = time_without_progress(input, node) > kStallTimeout &&
                       !node.provisioning.calls.busy && node.phase != Phase::Booting;
  const Stage stage = verified_stage(node, true);
  if (!is_tearing_down(input) && node.phase == Phase::Online && node.spec.sent) {
    const std::string& uuid = input.state.get(fact::kStateUuid);
    const bool serving = describe_not_serving(node, membership(input.fleet, uuid), uuid).empty();
    if (stage == Stage::Serving && serving) {
      const bool loading = is_loading_certificates(node, now);
      return {.state = loading ? ProgressState::Progressing : ProgressState::Done};
    }
    const Stage target = target_stage(input);
    if (target < Stage::Serving && stage >= target) return {.state = ProgressState::Done};
    if (is_about_to_use_permit(input, node)) return {.state = ProgressState::Progressing};
    // No permit is granted while another member is not serving, so this wait may never end.
    if (const ReconcilerStatus* requester = permit_requester(node)) {
      if (const auto steps = manual_stop_commands(node, now); !steps.empty()) {
        return {.state = ProgressState::Stuck,
                .error = docker_restart_blocked_error(*requester, steps)};
      }
      if (const ReconcilerStatus* reconciler = blocking_reconciler(node);
          stalled && waits_for_operator(reconciler->report)) {
        return {.state = ProgressState::Stuck, .error = timeout_error(reconciler->report)};
      }
      return {ProgressState::Gated, timeout_error(requester->report), requester->state_since};
    }
    const StageLimit limit = stage_limit(input, node);
    if (limit.gate.reason == Reason::DiskTooSmall && node.history.samples < kSamplesToMeasureDisk)
      return {.state = ProgressState::Progressing};
    // A member that a closed gate keeps stopped has gone as far as it can.
    const bool held_stopped = stalled && node.spec.sent->galera.stopped && !limit.gate.open;
    if (stage >= limit.until && (stage < Stage::Serving || limit.gate.refused || held_stopped)) {
      return {limit.gate.refused || stalled ? ProgressState::Stuck : ProgressState::Gated,
              limit.gate.error(), node.last_progress, limit.gate.node, limit.gate.lose_after};
    }
  }
  // Waiting for other nodes ends the run only if those nodes are stuck.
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
