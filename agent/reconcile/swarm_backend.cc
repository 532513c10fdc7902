#include "agent/reconcile/swarm_backend.h"

#include "agent/reconcilers/classic/applications/reconciler.h"
#include "agent/reconcilers/classic/endpoints/reconciler.h"
#include "agent/reconcilers/classic/forwarding/reconciler.h"
#include "agent/reconcilers/classic/manager/reconciler.h"
#include "agent/reconcilers/docker/images/manager_image.h"
#include "agent/reconcilers/docker/network/reconciler.h"
#include "agent/reconcilers/docker/swarm/reconciler.h"

namespace skep::agent {
namespace {

class NativeSwarm : public SwarmBackend {
 public:
  Reconcilers networking(const Context& context) const override {
    return make_reconcilers<swarm::SwarmReconciler, network::NetworkReconciler>(context);
  }
  Reconcilers services(const Context& /*context*/) const override { return {}; }
  bool daemon_is_manager(const protocol::NodeSpec& spec) const override {
    return spec.self().swarm_manager;
  }
};

class ClassicSwarm : public SwarmBackend {
 public:
  Reconcilers networking(const Context& context) const override {
    // Consul loses its quorum during a teardown, so the next bring-up cleans up the store.
    if (context.spec.down) return make_reconcilers<network::NetworkReconciler>(context);
    return make_reconcilers<endpoints::EndpointsReconciler, network::NetworkReconciler,
                            forwarding::ForwardingReconciler>(context);
  }
  Reconcilers services(const Context& context) const override {
    auto all =
        make_reconcilers<images::ManagerImageReconciler, manager::ManagerReconciler>(context);
    if (!context.spec.down)
      all.insert(all.begin(), std::make_unique<applications::ApplicationsReconciler>(context));
    return all;
  }
  bool daemon_is_manager(const protocol::NodeSpec& /*spec*/) const override { return false; }
};

}  // namespace

const SwarmBackend& swarm_backend(const protocol::NodeSpec& spec) {
  static const NativeSwarm kNative;
  static const ClassicSwarm kClassic;
  if (spec.swarm.kind == protocol::SwarmKind::Classic) return kClassic;
  return kNative;
}

}  // namespace skep::agent
