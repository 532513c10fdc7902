#include "agent/reconcilers/galera/position/reconciler.h"

namespace skep::agent::census {

CensusRoom::CensusRoom(const Context& context)
    : wanted_{.spec = context.spec, .host = context.host, .promised = context.kept.epoch} {}

Result<Decision> CensusRoom::decide(std::span<const Answer> seen) const {
  auto facts = read(wanted_.spec, seen);
  if (!facts) return std::move(facts).error();
  auto decision = census::decide(*facts, wanted_);
  // It only finds out where the data stand: nothing of that is what a person changed.
  if (auto* change = decision ? std::get_if<Change>(&*decision) : nullptr) change->revives = true;
  return decision;
}

Findings CensusRoom::found(std::span<const Answer> seen) const {
  auto facts = read(wanted_.spec, seen);
  if (!facts) return {};
  protocol::PositionFindings found{.data = kind_of_data(*facts, wanted_),
                                   .running = facts->running(),
                                   .epoch = wanted_.promised,
                                   .position = position(*facts, wanted_)};
  if (facts->ahead) found.ahead_of = facts->ahead->group;
  found.interrupted_ddl = facts->unsure && !facts->running();
  // The cluster has no state yet, and no seed of ours began this one.
  const bool ours = facts->first_seed_cut || !wanted_.spec.galera.state_uuid.empty();
  found.foreign = (found.data == protocol::DataState::HasState || facts->of_no_member) && !ours;
  found.safe_to_bootstrap = facts->saved && facts->saved->safe_to_bootstrap;
  return {.position = std::move(found)};
}

}  // namespace skep::agent::census
