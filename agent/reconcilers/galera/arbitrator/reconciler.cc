#include "agent/reconcilers/galera/arbitrator/reconciler.h"

#include "agent/reconcilers/galera/arbitrator/decide.h"

namespace skep::agent::arbitrator {

Result<Decision> ArbitratorReconciler::decide(std::span<const EffectResult> results) const {
  ASSIGN_OR_RETURN(const auto facts, read(spec_, results));
  return arbitrator::decide(facts, spec_);
}

Findings ArbitratorReconciler::findings(std::span<const EffectResult> results) const {
  const auto facts = read(spec_, results);
  return {
      .galera = {.stopped = facts && !facts->running() && (spec_.down || spec_.galera.stopped)}};
}

}  // namespace skep::agent::arbitrator
