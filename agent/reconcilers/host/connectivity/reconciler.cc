#include "agent/reconcilers/host/connectivity/reconciler.h"

namespace skep::agent::connectivity {

ConnectivityReconciler::ConnectivityReconciler(const Context& context)
    : spec_(context.spec),
      desired_{.address = spec_.self().private_address,
               .client_port = spec_.galera.publish ? spec_.galera.client_port : std::uint16_t{0},
               .cluster_exists = !spec_.galera.state_uuid.empty(),
               .swarm = spec_.swarm.kind} {}

Result<Decision> ConnectivityReconciler::decide(std::span<const EffectResult> results) const {
  ASSIGN_OR_RETURN(auto facts, read(spec_, results));
  return connectivity::decide(facts, desired_);
}

}  // namespace skep::agent::connectivity
