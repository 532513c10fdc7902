#include "coordinator/core/operation_runner.h"

#include <fmt/format.h>

#include <algorithm>

#include "common/explanation.h"
#include "common/reasons/operations.h"
#include "coordinator/core/completion.h"
#include "coordinator/model/nodes/roster.h"
#include "coordinator/operations/definitions.h"
#include "coordinator/operations/targets.h"
#include "coordinator/policy/maintenance/pairing.h"
#include "coordinator/policy/recovery/corruption.h"
#include "coordinator/policy/recovery/rebuild.h"
#include "coordinator/policy/recovery/restore.h"
#include "coordinator/policy/standby/takeover.h"

namespace skep::coordinator {
namespace {

/// How long a new run waits for silent agents before operations treat them as offline.
constexpr Duration kAgentConnectWindow{10'000};
/// The most decisions about operations in one evaluation.
constexpr int kMaxOperationDecisions = 32;

/// Returns the unfinished or finished operation whose `field` equals `value`, or null.
template <typename T>
const Operation* find_operation(const ClusterState& state, T Operation::*field, const T& value) {
  for (const auto key : {fact::kOperations, fact::kFinishedOperations}) {
    for (const Operation& operation : state.get(key)) {
      if (operation.*field == value) return &operation;
    }
  }
  return nullptr;
}

/// Removals come first, so that no node is reconfigured only to be destroyed.
Result<std::optional<OperationParams>> implied_operation(const PolicyInput& input) {
  auto removal = operations::implied_removal(input);
  auto settings = operations::implied_settings_change(input);
  if (!settings) return settings;
  return !removal || *removal ? removal : settings;
}

/// A standby continues nothing until most nodes have accepted it, and some operations not even
/// then.
bool is_held(const ClusterState& state, const Operation& operation) {
  return state.has(fact::kTakeoverFrom) || awaits_promotion(state, operation);
}

/// Even an operation that is held must give back a member that the cluster needs.
bool releases_node(const operations::Progress& progress) {
  return progress.decision && progress.decision->event == EventKind::NodeReleased;
}

/// The command seeds a new replica before it asks for a serving cluster, unless it lacks the
/// rights.
Result<void> check_not_awaiting_seed(const PolicyInput& input) {
  const bool stops_early = input.request.options<UpRequest>().until < protocol::Stage::Serving;
  if (stops_early || unfinished_restore(input.state) != nullptr) return {};
  if (!awaits_seed(input.config, input.state)) return {};
  return refusal(Reason::SeedRefused, "this replica has not been seeded. Nothing was changed",
                 {.fix = {"sudo skep up"}});
}

Error no_operation_error() {
  return refusal(Reason::NoOperation, "no operation is in progress",
                 {.fix = {"skep operation list"}});
}

OperationView to_view(const Operation& operation, Utc now) {
  OperationView view{.id = operation.id,
                     .kind = std::string(operation_kind(operation.params)),
                     .title = operation.title,
                     .state = operation.state,
                     .started_at = operation.started_at,
                     .steps = operation.steps,
                     .obstacle = operation.obstacle,
                     .failure = operation.failure,
                     .params = operation.params,
                     .suspended = !is_final(operation.state),
                     .summary = operation.summary};
  const bool ended = is_final(operation.state);
  view.duration = (ended ? operation.step_started_at : now) - operation.started_at;
  if (!ended) {
    view.steps[operation.current].state = StepState::Running;
    view.steps[operation.current].duration = now - operation.step_started_at;
  }
  return view;
}

}  // namespace

Result<void> OperationRunner::check_request() const {
  if (run_.request().kind() != RunKind::Up) return {};
  if (is_rebuild_pending(run_.policy_input())) {
    if (auto conflict = find_rebuild_conflict(run_.policy_input())) return *std::move(conflict);
  }
  RETURN_IF_ERROR(check_roles_unchanged(run_.config()));
  RETURN_IF_ERROR(check_not_awaiting_seed(run_.policy_input()));
  RETURN_IF_ERROR(implied_operation(run_.policy_input()));
  return {};
}

Result<void> OperationRunner::accept(const CommandRequest& request) {
  end_commands();
  return request.start ? submit(*request.start) : Result<void>{};
}

/// A read-only run does this too, in memory, so that it does not show a dead command as running.
void OperationRunner::end_commands() {
  if (run_.state().has(fact::kTakeoverFrom)) return;
  while (auto decision = operations::end_command(run_.policy_input(), commands_))
    record(std::move(*decision));
}

Result<void> OperationRunner::evaluate() {
  end_commands();
  if (!run_.may_write()) return {};
  if (auto decision = operations::preempt(run_.policy_input())) record(std::move(*decision));
  if (!run_.request().runs_operations() || is_rebuild_pending(run_.policy_input())) return {};
  if (!observed_) {
    observed_ = is_fleet_observed(run_.policy_input()) ||
                run_.now().tick - run_.started_at().tick >= kAgentConnectWindow;
    if (!observed_) return {};
    RETURN_IF_ERROR(accept_request());
  }
  if (run_.request().kind() == RunKind::Up) {
    RETURN_IF_ERROR(continue_up());
  }
  advance();
  return check_followed();
}

bool OperationRunner::may_act_unasked() const {
  return run_.request().kind() == RunKind::Watch && !run_.state().has(fact::kStandby) && observed_;
}

void OperationRunner::on_corrupt_member(const NodeState& node) {
  if (!may_act_unasked() || current_operation(run_.state()) != nullptr) return;
  const auto donor = choose_donor_for_corrupt_member(run_.policy_input(), node);
  if (!donor) return;
  auto decision = operations::submit(run_.policy_input(), ResyncParams{node.name, *donor});
  if (!decision) return;
  // submit_unasked() cannot add this, and a crash must not separate it from the operation.
  decision->entries.emplace_back(Put{{{fact::kLastAutomaticResync, run_.now().utc}}});
  record(std::move(*decision));
}

void OperationRunner::on_slow_member(const NodeState& node) {
  if (!may_act_unasked()) return;
  if (const auto params = operations::implied_ejection(run_.policy_input(), node))
    (void)submit_unasked(*params, {});
}

Result<void> OperationRunner::submit_unasked(const OperationParams& params,
                                             OrderApproval approved_orders) {
  const Request request = OperateRequest{.approved_orders = std::move(approved_orders)};
  const PolicyInput input{run_.config(), request, run_.state(), run_.fleet(), run_.now()};
  ASSIGN_OR_RETURN(auto decision, operations::submit(input, params));
  record(std::move(decision));
  return {};
}

Result<void> OperationRunner::accept_request() {
  const auto* operate = std::get_if<OperateRequest>(&run_.request());
  if (operate == nullptr) return {};
  if (operate->abort_operation) return accept_abort(*operate->abort_operation);
  // A service that restarts repeats its request, whose operation may have finished already.
  const Operation* accepted =
      find_operation(run_.state(), &Operation::request_token, operate->token);
  if (accepted != nullptr && !operate->token.empty()) {
    followed_ = accepted->id;
    return {};
  }
  if (operate->operation) return submit(*operate->operation);
  const Operation* current = current_operation(run_.state());
  return current == nullptr ? no_operation_error() : submit(current->params);
}

Result<void> OperationRunner::accept_abort(OperationId id) {
  const Operation* current = current_operation(run_.state());
  const Operation* named = find_operation(run_.state(), &Operation::id, id);
  if (named != nullptr && named->state == OperationState::Aborted) {
    followed_ = id;
    return {};
  }
  if (current == nullptr) return no_operation_error();
  if (named != current) {
    return refusal(Reason::OperationInProgress,
                   fmt::format("cannot abort operation {}: the current operation is {} ({})", id,
                               current->id, current->title),
                   {.fix = {"skep operation list"}});
  }
  if (current->failure) return submit(current->params);
  ASSIGN_OR_RETURN(auto decision, operations::abort_current(run_.policy_input()));
  followed_ = id;
  record(std::move(decision));
  return {};
}

/// `skep up` finishes any unfinished operation, then runs those that skep.yaml implies. It does not
/// wait for another command.
Result<void> OperationRunner::continue_up() {
  if (const Operation* current = current_node_operation(run_.state())) {
    if (current->id == followed_) return {};
    // A dead node that was deleted from skep.yaml may block the operation, or keep the cluster from
    // starting. Removing it is a repair.
    const bool held =
        current->obstacle || !operations::require_running_cluster(run_.policy_input());
    const auto removal = operations::implied_removal(run_.policy_input());
    if (held && removal && *removal && submit(**removal)) return {};
    return submit(current->params);
  }
  // A lost machine that was deleted from skep.yaml would keep the cluster from starting.
  ASSIGN_OR_RETURN(auto implied, operations::require_running_cluster(run_.policy_input())
                                     ? implied_operation(run_.policy_input())
                                     : operations::implied_removal(run_.policy_input()));
  return implied ? submit(*implied) : Result<void>{};
}

Result<void> OperationRunner::submit(const OperationParams& params) {
  ASSIGN_OR_RETURN(auto decision, operations::submit(run_.policy_input(), params));
  const bool resumed = decision.event == EventKind::OperationResumed;
  record(std::move(decision));
  followed_ =
      resumed ? current_operation(run_.state())->id : run_.state().get(fact::kLastOperation);
  return {};
}

void OperationRunner::advance() {
  for (int i = 0; i < kMaxOperationDecisions; ++i) {
    progress_ = {};
    const Operation* current = current_operation(run_.state());
    if (current == nullptr || (followed_ != 0 && !is_following())) return;
    progress_ = operations::advance(run_.policy_input(), run_.now().tick - step_began_);
    if (is_held(run_.state(), *current) && !releases_node(progress_)) progress_ = {};
    if (!progress_.decision) return;
    record(std::move(*progress_.decision));
  }
}

bool OperationRunner::is_following() const {
  return std::ranges::count(run_.state().get(fact::kOperations), followed_, &Operation::id) > 0;
}

/// An automatic replacement may have suspended the followed operation, which then shares its fate.
Result<void> OperationRunner::check_followed() const {
  const Operation* operation = is_following()
                                   ? current_operation(run_.state())
                                   : find_operation(run_.state(), &Operation::id, followed_);
  if (operation == nullptr) return {};
  const std::string subject = fmt::format("operation {} ({})", operation->id, operation->title);
  // While the cluster is down, `skep up` is working on the obstacle and has its own timeouts.
  const bool starting_cluster =
      run_.request().brings_up() && !operations::require_running_cluster(run_.policy_input());
  if (operation->obstacle && !starting_cluster) {
    Error error = *operation->obstacle;
    error.message = subject + " is blocked: " + error.message;
    error.explanation.fix.emplace_back("skep operation resume  # once that is fixed");
    if (!operation->failure && operations::abort_current(run_.policy_input()))
      error.explanation.fix.emplace_back("skep operation abort  # or stop the operation");
    return error;
  }
  if (!is_final(operation->state) || !operation->failure ||
      run_.request().options<OperateRequest>().abort_operation)
    return {};
  if (operation->state == OperationState::Aborted) {
    if (!run_.request().options<OperateRequest>().operation) return {};
    return refusal(Reason::OperationAborted, subject + " was aborted");
  }
  Error error = *operation->failure;
  error.message = subject + " failed: " + error.message;
  return error;
}

void OperationRunner::record(Decision decision) {
  const EventKind event = decision.event;
  if (event != EventKind::OperationBlocked && event != EventKind::OperationResumed)
    step_began_ = run_.now().tick;
  run_.save_and_update_roster(std::move(decision.entries));
  run_.log_event(decision.node, "", event, decision.message);
  run_.invalidate_health();
}

bool OperationRunner::is_busy() const {
  if (run_.request().kind() == RunKind::Operate) return !observed_ || is_following();
  if (run_.request().kind() != RunKind::Up) return false;
  if (current_node_operation(run_.state()) != nullptr) return true;
  const auto implied = implied_operation(run_.policy_input());
  return implied && *implied;
}

bool OperationRunner::may_publish() const {
  if (is_discarding_cluster(run_.policy_input())) return false;
  return observed_ || !run_.request().runs_operations() ||
         run_.state().facts.nodes_with(fact::kMaintenance).empty();
}

void OperationRunner::describe(View& view) const {
  for (const auto key : {fact::kFinishedOperations, fact::kOperations}) {
    for (const Operation& operation : run_.state().get(key))
      view.operations.push_back(to_view(operation, view.at));
  }
  if (current_operation(run_.state()) != nullptr) {
    OperationView& current = view.operations.back();
    current.activity = progress_.activity;
    current.suspended = !run_.request().runs_operations() ||
                        is_held(run_.state(), *current_operation(run_.state()));
    if (!current.failure) {
      const auto aborted = operations::abort_current(run_.policy_input());
      if (!aborted) current.abort_refusal = aborted.error();
    }
  }
  for (OperationView& operation : view.operations) {
    const auto* params = std::get_if<CommandParams>(&operation.params);
    if (params == nullptr || is_final(operation.state)) continue;
    operation.suspended = false;
    if (commands_.contains(params->token))
      operation.activity = commands_.at(params->token).activity;
  }
  for (NodeView& node : view.nodes)
    node.maintenance = run_.state().get(fact::kMaintenance.of(node.name));
  view.followed_operation = followed_;
}

}  // namespace skep::coordinator
