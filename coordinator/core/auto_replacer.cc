#include "coordinator/core/auto_replacer.h"

#include <utility>

#include "common/machine_name.h"
#include "common/reasons/operations.h"
#include "coordinator/core/call_scheduler.h"
#include "coordinator/model/errors.h"
#include "coordinator/model/nodes/roster.h"
#include "coordinator/operations/roster_changes.h"
#include "coordinator/policy/maintenance/auto_replace.h"
#include "coordinator/policy/standby/revision.h"

namespace skep::coordinator {
namespace {

/// Marks the call as in flight, unless one already is or its retry is not due.
bool try_start(CallState& calls, Tick now) {
  return now >= calls.retry_at && !std::exchange(calls.busy, true);
}

template <typename T>
void finish_call(CallState& calls, const NodeId& node, const Result<T>& result, Tick now) {
  calls.busy = false;
  if (result) return mark_call_succeeded(calls);
  mark_call_failed(calls, node.value, one_line(result.error()), now);
}

}  // namespace

void AutoReplacer::evaluate() {
  // A command may follow its operation for days, as `skep alter` does.
  if (!run_.request().maintains() || run_.state().has(fact::kStandby)) return;
  const Tick now = run_.now().tick;
  for (NodeState& node : run_.fleet().nodes) {
    if (!awaits_replacement(run_.policy_input(), node)) {
      node.replacement = {};
      continue;
    }
    node.replacement.gone_since = node.replacement.gone_since.value_or(now);
    if (now - *node.replacement.gone_since < run_.config().auto_replace.after) continue;
    auto started = replace(node);
    if (started) return;
    node.replacement.obstacle = std::move(started).error();
  }
}

/// Also succeeds while the provider is being asked for its approval.
Result<void> AutoReplacer::replace(NodeState& node) {
  ASSIGN_OR_RETURN(const auto params, plan_automatic_replacement(run_.policy_input(), node));
  if (!node.provisioning.machine_exists.has_value())
    return refusal(Reason::ReplacementHeld, "the provider does not answer");

  ReplacementState& state = node.replacement;
  NodeConfig successor = *find_in_roster(run_.config().nodes, node.name);
  successor.name = successor_name(node.name);
  if (!params.addresses.empty()) successor = operations::with_host(successor, params.addresses[0]);
  if (auto approval = std::exchange(state.approval, std::nullopt)) {
    auto submitted = operations_.submit_unasked(params, {{successor.name, *std::move(approval)}});
    if (!submitted) finish_call(state.approving, node.name, submitted, run_.now().tick);
    return submitted;
  }
  if (try_start(state.approving, run_.now().tick))
    run_.emit(
        ApproveMachine{node.name, std::move(successor), run_.config().auto_replace.max_price});
  if (state.approving.failures == 0) return {};
  return refusal(Reason::ReplacementHeld, state.approving.message);
}

void AutoReplacer::on_approved(const MachineApproved& event) {
  NodeState* node = run_.fleet().find(event.node);
  if (node == nullptr || !node->replacement.approving.busy) return;
  node->replacement.approving.busy = false;
  if (event.approval) {
    node->replacement.approval = *event.approval;
  } else {
    finish_call(node->replacement.approving, node->name, event.approval, run_.now().tick);
  }
}

void AutoReplacer::start_due_calls(const std::optional<operations::MachineEffect>& effect) {
  if (!run_.request().runs_operations() || run_.state().has(fact::kStandby)) return;
  const Tick now = run_.now().tick;
  for (const auto& [name, machine] : run_.state().facts.all(fact::kKeptMachine)) {
    const NodeId node(name);
    KeptState& kept = run_.fleet().kept[node];
    if (kept.destroyed || kept.power_off.busy) continue;
    if (effect && effect->node == node) {
      if (try_start(kept.destruction, now)) run_.emit(DestroyMachine{node, effect->machine_id});
    } else if (run_.config().capabilities.manages_machines && !machine.powered_off &&
               may_change_machines(run_.policy_input()) && try_start(kept.power_off, now)) {
      run_.emit(PowerOffMachine{node});
    }
  }
}

void AutoReplacer::on_powered_off(const MachinePoweredOff& event) {
  finish_call(run_.fleet().kept[event.node].power_off, event.node, event.result, run_.now().tick);
  const auto key = fact::kKeptMachine.of(event.node.value);
  auto machine = run_.state().find(key);
  if (!event.result || !machine) return;
  machine->powered_off = true;
  run_.save(Put{{{key, machine}}});
  run_.log_event(event.node, "", EventKind::MachinePoweredOff, "its disk is kept");
}

void AutoReplacer::on_destroyed(const MachineDestroyed& event) {
  if (!is_kept(run_.state(), event.node)) return;
  KeptState& kept = run_.fleet().kept[event.node];
  finish_call(kept.destruction, event.node, event.result, run_.now().tick);
  kept.destroyed = event.result.has_value();
  if (kept.destroyed) run_.log_event(event.node, "", EventKind::MachineDestroyed, "");
}

}  // namespace skep::coordinator
