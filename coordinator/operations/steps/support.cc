// What the steps have in common: telling a slow node from a stalled one, and running a task.
//
// A step cannot simply have a deadline, because copying the data can take hours. It waits for as
// long as a node makes progress. A node has *stalled* if more waiting is pointless without the
// operator. The step then fails or blocks, but never takes a stall for success.

#include "coordinator/operations/steps/support.h"

#include <algorithm>

#include "common/explanation.h"
#include "common/reasons/health.h"
#include "common/reasons/operations.h"
#include "common/reasons/policy.h"
#include "coordinator/model/limits.h"
#include "coordinator/model/nodes/report.h"
#include "coordinator/model/nodes/roster.h"
#include "coordinator/operations/retirement.h"
#include "coordinator/operations/targets.h"
#include "coordinator/policy/bringup/gate_join.h"
#include "coordinator/policy/maintenance/pause.h"
#include "coordinator/policy/maintenance/permit.h"
#include "coordinator/policy/recovery/recovery_state.h"
#include "coordinator/policy/spec/mixed_series.h"
#include "coordinator/policy/spec/spec_builder.h"

namespace skep::coordinator::operations {
namespace {

/// How long an agent may be disconnected before that holds up an operation.
constexpr Duration kOfflineTolerance{60'000};

Error about_node(const NodeId& node, Error error) {
  error.message = node.value + ": " + error.message;
  if (error.explanation.fix.empty()) error.explanation.fix = {"skep why " + node.value};
  return error;
}

bool is_being_started(const NodeState& node) {
  return node.provisioning.calls.busy || node.provisioning.calls.provisioning ||
         node.phase == Phase::Booting;
}

std::optional<Error> find_unreachable(const NodeState& node, Tick now) {
  const bool may_reconnect = is_being_started(node) || now - node.phase_since <= kOfflineTolerance;
  if (node.phase == Phase::Online || may_reconnect) return std::nullopt;
  const std::string& name = node.name.value;
  return Error{Code::Unavailable,
               name + " is unreachable",
               Reason::NodeUnreachable,
               {.fix = {"skep up  # starts the machine if it is off",
                        "skep replace " + name + "  # if the machine is permanently lost"}}};
}

/// Returns the problem if the node has one that only the operator can resolve.
std::optional<Error> find_refusal(const StepInput& input, const NodeState& node) {
  if (auto stranded = check_donor_series(input, node)) return stranded;
  if (node.phase != Phase::Online || !node.spec.sent) return std::nullopt;
  const ReconcilerStatus* blocking = blocking_reconciler(node);
  if (blocking != nullptr && blocking->report.state == protocol::ReconcilerState::Refused) {
    if (auto stuck = stuck_error(node, input.now.tick)) {
      stuck->code = Code::Refused;
      return about_node(node.name, std::move(*stuck));
    }
  }
  if (auto commands = manual_stop_commands(node, input.now.tick); !commands.empty()) {
    return about_node(
        node.name, refusal(Reason::MemberBlocksDockerRestart,
                           headline(permit_requester(node)->report), {.fix = std::move(commands)}));
  }
  // A refused bootstrap concerns the whole cluster, and ends the command by itself.
  if (!require_running_cluster(input)) return std::nullopt;
  const StageLimit limit = stage_limit(input, node);
  const bool is_at_refused_gate = limit.gate.refused && verified_stage(node, true) >= limit.until;
  if (!is_at_refused_gate) return std::nullopt;
  return about_node(node.name, limit.gate.error());
}

}  // namespace

bool has_step_begun(const StepInput& input) {
  return input.operation.steps[input.operation.current].state != StepState::Pending;
}

bool is_task_assigned(const StepInput& input) {
  return input.state.has(fact::kTask.of(input.name));
}

bool is_cluster_starting(const StepInput& input) {
  return input.request.brings_up() || open_recovery(input.state) != nullptr;
}

bool stays_down(const StepInput& input) {
  return input.state.has(fact::kDown) && !input.request.brings_up();
}

Maintenance maintenance_of(const StepInput& input) {
  return input.state.get(fact::kMaintenance.of(input.name));
}

Entry set_maintenance(const StepInput& input, Maintenance maintenance) {
  const auto key = fact::kMaintenance.of(input.name);
  return maintenance == Maintenance::None ? Put{{{key, kUnset}}} : Put{{{key, maintenance}}};
}

bool has_waited_too_long(const StepInput& input) {
  return std::min(input.elapsed, input.now.tick - last_join_progress(input.fleet)) > kStallTimeout;
}

std::optional<Error> find_stall(const StepInput& input, const NodeState& node) {
  const std::string& name = node.name.value;
  const Tick now = input.now.tick;
  if (is_paused(input.state, node.name))
    return refusal(Reason::NodePaused, name + " is paused", {.fix = {"skep resume " + name}});
  if (auto refused = find_refusal(input, node)) return refused;
  if (auto stuck = stuck_error(node, now)) return about_node(node.name, std::move(*stuck));
  if (is_being_started(node)) return std::nullopt;
  if (auto unreachable = find_unreachable(node, now)) return unreachable;
  if (!has_waited_too_long(input)) return std::nullopt;

  // The node is probably waiting for one that needs the operator. An unreachable node is to blame
  // only in an outage, because a bootstrap waits for the position of every possible member.
  const bool outage = !is_served_by_others(input, node.name);
  for (const NodeState& other : input.fleet.nodes) {
    if (auto refused = find_refusal(input, other)) return refused;
    if (!outage || is_detached(input.state, other.name)) continue;
    if (auto unreachable = find_unreachable(other, now)) return unreachable;
  }
  // A reconciler that restarts something in a loop changes its state, but does not become ready.
  if (now - node.last_ready_at <= kStallTimeout) return std::nullopt;
  const ReconcilerStatus* blocking = blocking_reconciler(node);
  if (blocking != nullptr) return about_node(node.name, timeout_error(blocking->problem()));
  if (now - node.last_progress <= kStallTimeout) return std::nullopt;
  return about_node(node.name, {Code::TimedOut, "not making progress", Reason::NoProgress});
}

std::optional<Outcome> await_serving(const StepInput& input) {
  if (stays_down(input)) return Blocked{require_running_cluster(input).error()};
  if (input.node == nullptr || is_task_assigned(input)) return std::nullopt;
  if (is_known_serving(input, *input.node)) return std::nullopt;
  if (auto stall = find_stall(input, *input.node)) return Failed{std::move(*stall)};
  return Wait{"waiting for the member to serve"};
}

std::optional<Outcome> await_restart_after_down(const StepInput& input) {
  if (!input.state.has(fact::kDown)) return std::nullopt;
  // A command may start the nodes for a restore, but only after a teardown that has finished. The
  // service never does (see SpecPublisher::may_publish()).
  const bool starts_for_restore =
      input.request.kind() == RunKind::Operate && is_down_complete(input.state);
  if (input.request.brings_up() || starts_for_restore) return Wait{"starting the nodes"};
  return Blocked{require_running_cluster(input).error()};
}

Outcome block_or_end_rollback(const StepInput& input, Error obstacle) {
  const bool is_rollback =
      input.operation.failure && std::holds_alternative<ReconfigureParams>(input.operation.params);
  const bool is_abort = input.request.options<OperateRequest>().abort_operation.has_value();
  const bool gives_up_on_lost_node =
      is_rollback && is_abort && obstacle.reason == Reason::NodeUnreachable;
  if (!gives_up_on_lost_node) return Blocked{std::move(obstacle)};
  return Done{.state = StepState::Skipped,
              .cause = obstacle.message,
              .summary = obstacle.message +
                         ", so some members keep the new settings. Once it is back or replaced, "
                         "`skep up` gives all members those of skep.yaml",
              .drops_later_steps = true};
}

OtherNodes check_other_nodes(const StepInput& input) {
  OtherNodes others;
  for (const NodeState& node : input.fleet.nodes) {
    if (&node == input.node || is_detached(input.state, node.name) || is_known_serving(input, node))
      continue;
    if (auto stall = find_stall(input, node)) {
      others.stall = std::move(stall);
    } else {
      others.coming_up = &node;
    }
  }
  return others;
}

Bytes spare_space(const Fleet& fleet) {
  constexpr std::uint64_t kReservePercent = 15;
  std::optional<std::uint64_t> least;
  for (const NodeState& node : fleet.nodes) {
    if (node.arbitrator || !node.health || !node.health->volumes.contains("mysql")) continue;
    const protocol::Volume& volume = node.health->volumes.at("mysql");
    const std::uint64_t available = volume.available().count;
    const std::uint64_t reserve = volume.size.count / 100 * kReservePercent;
    const std::uint64_t spare = available - std::min(available, reserve);
    least = std::min(least.value_or(spare), spare);
  }
  return Bytes{least.value_or(0)};
}

Entry record_copy_rate(const StepInput& input) {
  constexpr Bytes kMinMeasuredCopy = gib(1);  // The time for less is mostly that of the start.
  const std::int64_t seconds =
      (input.now.utc - input.operation.step_started_at) / std::chrono::seconds(1);
  if (input.node == nullptr || !input.node->health || seconds <= 0) return Put{};
  const Bytes size = data_size(*input.node);
  if (size < kMinMeasuredCopy) return Put{};
  return Put{{{fact::kCopyRate, size.count / static_cast<std::uint64_t>(seconds)}}};
}

// The task's ID is in the ledger before the node learns of it, and an agent runs an ID to a result
// only once (agent/tasks/README.md). A coordinator that crashes therefore finds the same task
// again, instead of rebooting a machine or deleting its data a second time.
Outcome run_task(const StepInput& input, protocol::TaskSpec task, Duration timeout) {
  if (input.node == nullptr) return Done{};
  const auto key = fact::kTask.of(input.name);
  if (!input.state.has(key)) {
    task.id = next_task_id(input.state);
    return Record{{Put{{{fact::kLastTask, task.id}, {key, task}}}}};
  }
  // A sample may still have the result of an earlier task. Until it names this one, that counts as
  // running.
  const auto& health = input.node->health;
  const bool reported = health && health->task && health->task->id == input.state.get(key).id;
  const protocol::TaskStatus status = reported ? *health->task : protocol::TaskStatus{};
  if (status.state == protocol::TaskState::Succeeded) return Done{};
  if (status.state == protocol::TaskState::Failed) {
    return Failed{about_node(
        input.name, {status.reason == Reason::SettingsRejected ? Code::Refused : Code::Unavailable,
                     status.message, status.reason, status.explanation})};
  }
  const bool may_be_offline = task.kind == protocol::TaskKind::Reboot;
  if (input.node->phase != Phase::Online && !may_be_offline) {
    if (auto stall = find_stall(input, *input.node)) return Failed{std::move(*stall)};
  }
  if (input.elapsed <= timeout) return Wait{status.message};
  return Failed{about_node(input.name, {Code::TimedOut,
                                        "the " + std::string(protocol::to_string(task.kind)) +
                                            " task did not finish in " + format_duration(timeout),
                                        Reason::TaskTimedOut})};
}

}  // namespace skep::coordinator::operations
