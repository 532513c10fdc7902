// Decides when another member takes over a step's task.
//
// Some tasks must finish even if their node dies: the last phases of a repair, for example, keep a
// table's writes blocked. But a silent node may only be frozen, and no timeout can prove otherwise.
// The rules here therefore only avoid needless work. A takeover is safe because the tasks tolerate
// it. Where necessary, the new one uses its higher ID to shut the old one out in the database
// (agent/tasks/fence.h).

#include "coordinator/operations/steps/any_member.h"

#include <algorithm>

#include "common/reasons/operations.h"
#include "coordinator/model/nodes/serving.h"
#include "coordinator/operations/steps/support.h"
#include "coordinator/policy/maintenance/pause.h"
#include "coordinator/policy/maintenance/permit.h"

namespace skep::coordinator::operations {
namespace {

/// Long enough for an agent to restart, or to connect to a new coordinator.
constexpr Duration kReassignDelay{20'000};
/// The sample that reports a task's failure may not show yet that its member has crashed.
constexpr Duration kCrashNoticeTime{10'000};
constexpr Duration kTaskRetryDelay{30'000};

bool has_long_been_silent(const PolicyInput& input, const NodeState& node) {
  return node.phase != Phase::Online &&
         input.now.tick - node.last_seen.value_or(node.phase_since) > kReassignDelay;
}

/// A busy member can miss a probe, so another one must confirm that the group has shrunk.
bool has_member_dropped_out(const PolicyInput& input, const NodeState& node) {
  const std::string& uuid = input.state.get(fact::kStateUuid);
  const auto misses_a_member = [&](const NodeState& other) {
    return accepts_queries(other, uuid) && other.health->galera.size < input.fleet.nodes.size();
  };
  return node.phase == Phase::Online && !accepts_queries(node, uuid) &&
         std::ranges::any_of(input.fleet.nodes, misses_a_member);
}

/// Returns the next member after the step's own that can run a task, or null.
const NodeState* find_next_member(const StepInput& input) {
  const NodeState* first = nullptr;
  bool is_after_own = false;
  for (const NodeState& node : input.fleet.nodes) {
    if (&node == input.node) {
      is_after_own = true;
    } else if (can_run_task(input, node)) {
      if (is_after_own) return &node;
      if (first == nullptr) first = &node;
    }
  }
  return first;
}

/// Returns the state of the step's task as its node last reported it, or nullopt without a task.
std::optional<protocol::TaskState> state_of_task(const StepInput& input) {
  const auto task = input.state.find(fact::kTask.of(input.name));
  if (!task) return std::nullopt;
  const auto& health = input.node->health;
  const bool reported = health && health->task && health->task->id == task->id;
  return reported ? health->task->state : protocol::TaskState::Running;
}

/// Returns whether the step should stop counting on its node.
bool is_step_node_lost(const StepInput& input) {
  if (input.node == nullptr) return true;
  if (can_run_task(input, *input.node)) return false;
  const auto state = state_of_task(input);
  // The result stays valid, whatever has happened to the node since.
  if (state == protocol::TaskState::Succeeded) return false;
  // Without work in progress, moving the step costs nothing.
  if (state != protocol::TaskState::Running) return true;
  // Another member would have to start over, so a brief lapse is not enough.
  return is_paused(input.state, input.name) || has_long_been_silent(input, *input.node) ||
         has_member_dropped_out(input, *input.node);
}

}  // namespace

bool can_run_task(const PolicyInput& input, const NodeState& node) {
  return !node.arbitrator && !is_paused(input.state, node.name) && is_known_serving(input, node);
}

std::optional<Outcome> reassign_if_lost(const StepInput& input) {
  const NodeState* next = is_step_node_lost(input) ? find_next_member(input) : nullptr;
  if (next == nullptr) return std::nullopt;
  return Reassign{next->name, "the node is paused or not serving"};
}

Outcome run_on_any_member(const StepInput& input, protocol::TaskSpec task, ReasonCode fatal) {
  if (auto reassigned = reassign_if_lost(input)) return *std::move(reassigned);
  if (input.node == nullptr) return Wait{"waiting for a member to serve"};
  if (auto waiting = await_serving(input)) {
    auto* stalled = std::get_if<Failed>(&*waiting);
    return stalled != nullptr ? Blocked{std::move(stalled->error)} : *std::move(waiting);
  }
  Outcome outcome = run_task(input, std::move(task));
  auto* failed = std::get_if<Failed>(&outcome);
  if (failed == nullptr || failed->error.reason == fatal) return outcome;
  // Wait to see whether the member has crashed, which moves the step at once. If not, show the
  // error to the operator, and then try again with a new task.
  if (input.elapsed <= kCrashNoticeTime) return Wait{failed->error.message};
  if (input.elapsed <= kTaskRetryDelay) return Blocked{std::move(failed->error)};
  const NodeState* next = find_next_member(input);
  return Reassign{next != nullptr ? next->name : input.name, failed->error.message};
}

Outcome run_on_own_member(const StepInput& input, protocol::TaskSpec task, Duration timeout) {
  Outcome outcome = run_task(input, std::move(task), timeout);
  if (!std::holds_alternative<Wait>(outcome) || !has_member_dropped_out(input, *input.node))
    return outcome;
  return Failed{{Code::Unavailable,
                 "MariaDB on " + input.name.value + " has dropped out of the cluster",
                 Reason::TaskFailed,
                 {.fix = {"skep why " + input.name.value}}}};
}

}  // namespace skep::coordinator::operations
