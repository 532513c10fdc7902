#include "agent/reconcilers/classic/endpoints/reconciler.h"

#include "agent/reconcilers/classic/endpoints/decide.h"
#include "agent/reconcilers/shared/overlay_waits.h"

namespace skep::agent::endpoints {

std::vector<Effect> EndpointsReconciler::probes() const {
  return {get_records(spec_.consul.store.token, cluster_store::Consistency::Leader)};
}

std::vector<Effect> EndpointsReconciler::follow_up_probes(
    std::span<const EffectResult> results) const {
  const auto store = cluster_store::read_snapshot(results[0], spec_.network);
  return store ? container_probes(spec_, *store) : std::vector<Effect>{};
}

Result<Decision> EndpointsReconciler::decide(std::span<const EffectResult> results) const {
  const auto store = cluster_store::read_snapshot(results[0], spec_.network);
  if (store) return endpoints::decide(read(spec_, *store, results.subspan(1)), spec_);
  Wait wait = await_cluster_store(store.error());
  wait.harmless = true;  // Running containers do not need the store.
  return wait;
}

}  // namespace skep::agent::endpoints
