#include "agent/reconcilers/galera/position/reconciler.h"

namespace skep::agent::position {

PositionReconciler::PositionReconciler(const Context& context)
    : desired_{.spec = context.spec,
               .host = context.host,
               .promised_epoch = context.persistent_state.epoch} {}

Result<Decision> PositionReconciler::decide(std::span<const EffectResult> results) const {
  ASSIGN_OR_RETURN(auto facts, read(desired_.spec, results));
  auto decision = position::decide(facts, desired_);
  // These changes never undo an operator's edits, so they run even with `drift: report`.
  if (auto* change = decision ? std::get_if<Change>(&*decision) : nullptr)
    change->restores_service = true;
  return decision;
}

Findings PositionReconciler::findings(std::span<const EffectResult> results) const {
  auto facts = read(desired_.spec, results);
  if (!facts) return {};
  protocol::PositionFindings found{.data = classify_data(*facts, desired_),
                                   .running = facts->running(),
                                   .epoch = desired_.promised_epoch,
                                   .position = known_position(*facts, desired_)};
  if (facts->ahead) found.ahead_of = facts->ahead->cluster;
  found.interrupted_ddl = facts->data.kind == datadir::Kind::InterruptedDdl && !facts->running();
  // A member that was only ahead of the cluster has the same marker file.
  found.inconsistent = facts->data.is_inconsistent() && !facts->ahead && !facts->reversal;
  // Data is foreign if the cluster has no UUID yet and Skep did not bootstrap here.
  const bool ours = facts->bootstrap_unconfirmed || !desired_.spec.galera.state_uuid.empty();
  found.foreign = (found.data == protocol::DataState::HasState ||
                   facts->data.kind == datadir::Kind::Standalone) &&
                  !ours;
  found.safe_to_bootstrap = facts->data.saved && facts->data.saved->safe_to_bootstrap;
  return {.position = std::move(found)};
}

}  // namespace skep::agent::position
