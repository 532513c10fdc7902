#include "agent/reconcilers/galera/position/reconciler.h"

namespace skep::agent::census {

CensusRoom::CensusRoom(const Context& context)
    : wanted_{.spec = context.spec, .host = context.host, .promised = context.kept.epoch} {}

std::vector<Effect> CensusRoom::further_looks(std::span<const Answer> seen) const {
  return census::further_looks(wanted_.spec, seen);
}

Result<Decision> CensusRoom::decide(std::span<const Answer> seen) const {
  auto facts = read(seen);
  if (!facts) return std::move(facts).error();
  auto decision = census::decide(*facts, wanted_);
  // It only finds out where the data stand: nothing of that is what a person changed.
  if (auto* change = decision ? std::get_if<Change>(&*decision) : nullptr) change->revives = true;
  return decision;
}

Found CensusRoom::found(std::span<const Answer> seen) const {
  auto facts = read(seen);
  if (!facts) return {};
  Found found{{"data", kind_of_data(*facts, wanted_)},
              {"running", facts->running() ? "yes" : "no"},
              {"epoch", std::to_string(wanted_.promised)}};
  if (const auto at = position(*facts, wanted_)) found["position"] = database::to_text(*at);
  if (facts->ahead) found["ahead_of"] = std::to_string(facts->ahead->group);
  if (facts->unsure && !facts->running()) found["unsure"] = "yes";
  // The cluster has no state yet, and no seed of ours began this one.
  const bool ours = facts->first_seed_cut || !wanted_.spec.galera.state_uuid.empty();
  if ((found["data"] == "state" || facts->of_no_member) && !ours) found["foreign"] = "yes";
  if (facts->saved && facts->saved->safe_to_bootstrap) found["safe_to_bootstrap"] = "yes";
  return found;
}

}  // namespace skep::agent::census
