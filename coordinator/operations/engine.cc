// Turns the outcome of a step into a ledger transaction, so that an operation survives a crash at
// any moment.
//
// Invariants:
// - A step's facts and the operation's progress are written in one transaction. The ledger never
//   shows a step as done without its facts, or the facts without the step.
// - A step is recorded as started before its effect happens.
// - Only the last unfinished operation runs. Another one can start only if it is a *repair*, which
//   suspends those before it, or if it destroys the cluster.
// - An operation that succeeds, fails or is aborted leaves no node that it reserved in maintenance.
// - A request to change the site's role lasts only while the step that made it is the current one.
//
// After a failure or an abort, an operation *unwinds*: the steps from its unwind() replace all
// those that remain. That happens only once, so a failure while unwinding blocks the operation.

#include "coordinator/operations/engine.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "common/explanation.h"
#include "common/reasons/operations.h"
#include "coordinator/operations/definitions.h"
#include "coordinator/operations/steps/support.h"

namespace skep::coordinator::operations {
namespace {

/// How many finished operations the ledger keeps.
constexpr std::size_t kMaxFinishedOperations = 20;
/// A repair can itself need a repair: the replacement of a dead node may need a disk.
constexpr std::size_t kMaxUnfinishedOperations = 4;
/// Timeouts restart with each run. When monitoring takes over a blocked operation, a step that only
/// waits has not yet shown that the obstacle is gone.
constexpr Duration kObstacleRecheckTime{90'000};

constexpr Outcome (*kStepFunctions[])(const StepInput&) = {
#define STEP(kind, function, title, reversibility) function,
#include "coordinator/model/ledger/steps.def"
#undef STEP
};

/// Builds the decision for one change to an operation's record.
class Transition {
 public:
  Transition(const PolicyInput& input, Operation operation)
      : input_(input), operation_(std::move(operation)) {}

  Decision start(bool supersedes_all) {
    for (const Operation& other : input_.state.get(fact::kOperations)) {
      if (supersedes_all) superseded_.push_back(other.id);
    }
    withdraw_site_request();
    return commit(EventKind::OperationStarted, {}, operation_.title);
  }

  Decision resume() {
    clear_obstacle();
    return commit(EventKind::OperationResumed, {}, operation_.title);
  }

  Decision block(Error error) {
    operation_.state = OperationState::Blocked;
    operation_.obstacle = std::move(error);
    return commit(EventKind::OperationBlocked, step().node, operation_.obstacle->message);
  }

  Decision record(std::vector<Entry> entries) {
    entries_ = std::move(entries);
    step().state = StepState::Running;
    clear_obstacle();
    return commit(EventKind::StepProgressed, step().node, step_title(step().kind));
  }

  Decision complete_step(Done done) {
    entries_ = std::move(done.entries);
    superseded_ = std::move(done.superseded);
    if (!done.summary.empty()) operation_.summary = std::move(done.summary);
    const Step completed = step();
    end_step(done.state);
    if (done.drops_later_steps) operation_.steps.resize(operation_.current);
    std::string message(step_title(completed.kind));
    if (done.state != StepState::Done)
      message += fmt::format(" ({}: {})", protocol::to_string(done.state), done.cause);
    return commit(EventKind::StepCompleted, completed.node, message);
  }

  /// Ends the maintenance of `node`, and goes back to its last Reserve step, or to the HandOver
  /// step that precedes it. The member may now commit again, so nothing that the steps since then
  /// have checked is still known. Without such a step, the operation stays at the current one.
  Decision release(const NodeId& node, const std::string& cause) {
    for (std::size_t i = operation_.current; i-- > 0;) {
      if (operation_.steps[i].kind != StepKind::Reserve || operation_.steps[i].node != node)
        continue;
      if (i > 0 && operation_.steps[i - 1].kind == StepKind::HandOver) --i;
      for (Step& later : std::span(operation_.steps).subspan(i)) later = {later.kind, later.node};
      operation_.current = i;
      break;
    }
    end_maintenance(node);
    clear_obstacle();
    return commit(EventKind::NodeReleased, node, cause);
  }

  Decision reassign(const NodeId& node, const std::string& cause) {
    const NodeId previous = std::exchange(step().node, node);
    if (!previous.empty()) facts_.unset(fact::kTask.of(previous));
    clear_obstacle();
    return commit(
        EventKind::StepProgressed, previous,
        fmt::format("{} (continues on {}: {})", step_title(step().kind), node.value, cause));
  }

  Result<Decision> start_unwinding(Error cause) {
    ASSIGN_OR_RETURN(
        auto steps,
        std::visit([&](const auto& params) { return unwind(input_, operation_, params); },
                   operation_.params));
    const bool aborted = cause.reason == Reason::OperationAborted;
    // An abort does not interrupt a step that the unwinding has to finish anyway.
    const bool continues_step = aborted && !steps.empty() && steps.front() == step();
    if (!continues_step) end_step(aborted ? StepState::Canceled : StepState::Failed);
    operation_.steps.resize(operation_.current);
    operation_.steps.insert(operation_.steps.end(), steps.begin(), steps.end());
    operation_.failure = std::move(cause);
    return commit(EventKind::OperationUnwinding, {}, operation_.failure->message);
  }

 private:
  Step& step() { return operation_.steps[operation_.current]; }

  void clear_obstacle() {
    operation_.state = OperationState::Running;
    operation_.obstacle.reset();
  }

  void end_step(StepState state) {
    step().state = state;
    step().duration = std::max(Duration{0}, input_.now.utc - operation_.step_started_at);
    // A node has one task at a time, and the next step would take this one for its own.
    if (!step().node.empty()) facts_.unset(fact::kTask.of(step().node));
    if (concerns_site_role(operation_.params)) withdraw_site_request();
    operation_.step_started_at = input_.now.utc;
    ++operation_.current;
    clear_obstacle();
  }

  void end_maintenance(const NodeId& node) {
    facts_.unset(fact::kMaintenance.of(node));
    facts_.unset(fact::kTask.of(node));
  }

  void withdraw_site_request() {
    if (input_.state.has(fact::kSiteRequest)) facts_.unset(fact::kSiteRequest);
  }

  void finish() {
    const std::optional<Error>& failure = operation_.failure;
    operation_.state = !failure                                      ? OperationState::Succeeded
                       : failure->reason == Reason::OperationAborted ? OperationState::Aborted
                                                                     : OperationState::Failed;
    // A node that stayed in maintenance would stay out of service, and block every permit.
    for (const Step& each : operation_.steps) {
      if (each.kind == StepKind::Reserve) end_maintenance(each.node);
    }
    std::vector<Operation> finished = input_.state.get(fact::kFinishedOperations);
    if (finished.size() >= kMaxFinishedOperations) finished.erase(finished.begin());
    finished.push_back(operation_);
    facts_.set(fact::kFinishedOperations, std::move(finished));
  }

  /// Stores the operation, and finishes it if no step is left.
  Decision commit(EventKind event, const NodeId& node, std::string_view message) {
    Decision decision{.node = node,
                      .event = event,
                      .message = fmt::format("operation {}: {}", operation_.id, message)};
    std::vector<Operation> unfinished = input_.state.get(fact::kOperations);
    std::erase_if(unfinished, [this](const Operation& other) {
      return std::ranges::count(superseded_, other.id) > 0;
    });
    auto slot = std::ranges::find(unfinished, operation_.id, &Operation::id);
    if (slot != unfinished.end()) slot = unfinished.erase(slot);
    if (operation_.current < operation_.steps.size()) {
      unfinished.insert(slot, operation_);
    } else {
      finish();
      decision = {.event = EventKind::OperationFinished,
                  .message = fmt::format("operation {} {}: {}", operation_.id,
                                         protocol::to_string(operation_.state), operation_.title)};
    }
    facts_.set(fact::kOperations, std::move(unfinished));
    decision.entries = std::move(entries_);
    decision.entries.emplace_back(Put{std::move(facts_)});
    return decision;
  }

  const PolicyInput& input_;
  Operation operation_;
  std::vector<Entry> entries_;
  FactUpdates facts_;
  std::vector<OperationId> superseded_;
};

/// Turns a step's outcome into what the core has to do.
struct OutcomeHandler {
  const PolicyInput& input;
  const Operation& operation;
  const Step& step;

  Transition transition() const { return {input, operation}; }

  Progress operator()(Done done) const { return {transition().complete_step(std::move(done))}; }
  Progress operator()(Record record) const {
    return {transition().record(std::move(record.entries))};
  }
  Progress operator()(const Release& release) const {
    return {transition().release(step.node, release.cause)};
  }
  Progress operator()(const Reassign& reassign) const {
    return {transition().reassign(reassign.node, reassign.cause)};
  }
  Progress operator()(Wait wait) const {
    if (operation.obstacle) return {transition().resume()};
    return {.activity = std::move(wait.activity)};
  }
  Progress operator()(Perform perform) const {
    // The ledger must show the step as started before its effect happens. Otherwise, after a crash,
    // an abort would take a step that has ordered or destroyed a machine for one that did nothing.
    if (step.state == StepState::Pending) return {transition().record({})};
    if (operation.obstacle) return {transition().resume()};
    return {.effect = std::move(perform.effect), .activity = std::move(perform.activity)};
  }
  Progress operator()(Blocked blocked) const {
    if (blocked.effect && step.state == StepState::Pending) return {transition().record({})};
    // Only the reason counts, so that a changing message does not cause a write each time.
    const bool is_new_obstacle =
        !operation.obstacle || operation.obstacle->reason != blocked.error.reason;
    if (is_new_obstacle) return {transition().block(std::move(blocked.error))};
    return {.effect = std::move(blocked.effect)};
  }
  Progress operator()(Failed failed) const {
    if (!operation.failure) {
      if (auto unwinding = transition().start_unwinding(failed.error)) return {*unwinding};
    }
    // The operation is unwinding already, or can only go forward.
    return (*this)(Blocked{std::move(failed.error)});
  }
};

/// If a repair has reserved a node, the node's maintenance is no longer a suspended operation's.
/// The two would otherwise reserve and release that node forever.
bool has_reserved(const Operation& operation, const NodeId& node) {
  return std::ranges::any_of(operation.steps, [&](const Step& step) {
    return step.kind == StepKind::Reserve && step.node == node && step.state == StepState::Done;
  });
}

/// Returns whether the node is reserved, drained or stopped. A member that is starting may run
/// already, and one that is leaving must not return.
bool is_releasable(Maintenance maintenance) {
  return maintenance != Maintenance::None && maintenance <= Maintenance::Stopped;
}

/// Returns whether submitting `params` continues `current`. Repeating the command of an operation
/// that is being undone asks for a new operation instead.
bool is_resumption(const Request& request, const Operation& current,
                   const OperationParams& params) {
  const bool asks_for_new_attempt = current.failure && request.options<OperateRequest>().operation;
  return current.params == params && !asks_for_new_attempt;
}

Error in_progress_error(const Operation& operation) {
  std::string wait = "skep operation resume  # continue it and wait for the result";
  if (const auto* params = std::get_if<CommandParams>(&operation.params))
    wait = fmt::format("Wait for `{}` (process {}) to finish.", params->command, params->pid);
  return refusal(Reason::OperationInProgress,
                 fmt::format("operation {} ({}) has not finished. Nothing was changed",
                             operation.id, operation.title),
                 {.fix = {wait, "skep operation abort  # or stop it"}});
}

Error command_failure(const CommandParams& params, const CommandReport& report) {
  const std::string command = fmt::format("`{}` (process {})", params.command, params.pid);
  const Explanation explanation{.cause = "What it has done so far was not undone.",
                                .fix = {"Run the same command again."}};
  if (report.ended)
    return {Code::Unavailable, command + " has printed an error", report.reason, explanation};
  return {Code::Unavailable, command + " exited before it had finished", Reason::OperationAbandoned,
          explanation};
}

}  // namespace

Result<Decision> submit(const PolicyInput& input, const OperationParams& params) {
  const Request& request = input.request;
  const Operation* current = current_operation(input.state);
  if (current != nullptr && is_resumption(request, *current, params)) {
    Operation resumed = *current;
    resumed.request_token = request.token();
    for (const auto& [node, order] : request.approved_orders())
      resumed.approved_orders[node] = order;
    Decision decision = Transition(input, std::move(resumed)).resume();
    // Withdrawing a task that has failed makes its step issue a new one.
    const NodeId& node = current->steps[current->current].node;
    if (current->obstacle && !node.empty())
      decision.entries.emplace_back(Put{{{fact::kTask.of(node), kUnset}}});
    return decision;
  }

  ASSIGN_OR_RETURN(auto planned,
                   std::visit([&](const auto& typed) { return plan(input, typed); }, params));
  const bool may_nest =
      planned.is_repair && input.state.get(fact::kOperations).size() < kMaxUnfinishedOperations;
  // Each plan counts on being the only one that takes nodes away. A repair is let in because the
  // current operation may be waiting for it, and could otherwise never finish.
  const bool may_start = current == nullptr || may_nest || planned.supersedes_all;
  if (!may_start) return in_progress_error(*current);

  const OperationId id = input.state.get(fact::kLastOperation) + 1;
  Decision decision = Transition(input, {.id = id,
                                         .params = params,
                                         .title = std::move(planned.title),
                                         .request_token = request.token(),
                                         .approved_orders = request.approved_orders(),
                                         .steps = std::move(planned.steps),
                                         .started_at = input.now.utc,
                                         .step_started_at = input.now.utc})
                          .start(planned.supersedes_all);
  decision.entries.emplace_back(Put{{{fact::kLastOperation, id}}});
  return decision;
}

Result<Decision> abort_current(const PolicyInput& input) {
  return Transition(input, *current_operation(input.state))
      .start_unwinding(refusal(Reason::OperationAborted, "aborted by the operator"));
}

std::optional<Decision> preempt(const PolicyInput& input) {
  const bool running =
      is_gate_open(input.state, fact::kBootstrapGate) && !input.state.has(fact::kDown);
  for (const Operation& operation : input.state.get(fact::kOperations)) {
    const NodeId& node = operation.steps[operation.current].node;
    const Maintenance maintenance = input.state.get(fact::kMaintenance.of(node));
    if (!is_releasable(maintenance)) continue;
    // After an outage, the bootstrap may need this member, which can have the newest data.
    if (!running)
      return Transition(input, operation).release(node, "the cluster needs a new bootstrap");
    // A suspended operation would hold its node for the whole repair, and the repair would wait for
    // that node to serve.
    const Operation& current = *current_operation(input.state);
    const bool is_suspended = &operation != &current;
    if (is_suspended && !has_reserved(current, node))
      return Transition(input, operation).release(node, "a repair takes precedence");
  }
  return std::nullopt;
}

std::optional<Decision> end_command(const PolicyInput& input, const CommandReports& reports) {
  for (const Operation& operation : input.state.get(fact::kOperations)) {
    const auto* params = std::get_if<CommandParams>(&operation.params);
    if (params == nullptr) continue;
    const auto found = reports.find(params->token);
    const CommandReport report =
        found == reports.end() ? CommandReport{.at = input.now.utc} : found->second;
    if (report.running) continue;
    // The command may have ended long before a coordinator ran again.
    PolicyInput then = input;
    then.now.utc = std::max(operation.step_started_at, std::min(report.at, input.now.utc));
    Transition transition(then, operation);
    if (report.succeeded || operation.failure) return transition.complete_step({});
    return *transition.start_unwinding(command_failure(*params, report));
  }
  return std::nullopt;
}

Progress advance(const PolicyInput& input, Duration elapsed) {
  const Operation& operation = *current_operation(input.state);
  const Step& step = operation.steps[operation.current];
  const StepInput step_input{input, operation, step.node, input.fleet.find(step.node), elapsed};
  Outcome outcome = kStepFunctions[static_cast<std::size_t>(step.kind)](step_input);
  // An obstacle ends the command, but `skep up` must first bring up the nodes that it can.
  const auto* blocked = std::get_if<Blocked>(&outcome);
  const bool is_still_bringing_up = blocked != nullptr && input.request.brings_up() &&
                                    check_other_nodes(step_input).coming_up != nullptr;
  if (is_still_bringing_up) {
    return OutcomeHandler{input, operation, step}(Wait{blocked->error.message});
  }
  const bool rechecking = operation.obstacle && input.request.kind() == RunKind::Watch &&
                          elapsed < kObstacleRecheckTime;
  if (rechecking && std::holds_alternative<Wait>(outcome)) return {};
  return std::visit(OutcomeHandler{input, operation, step}, std::move(outcome));
}

}  // namespace skep::coordinator::operations
