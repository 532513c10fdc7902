// Checks the network between the nodes before Consul and the swarm depend on it.

#pragma once

#include "agent/reconcile/context.h"
#include "agent/reconcile/reconciler.h"
#include "agent/reconcilers/host/connectivity/decide.h"

namespace skep::agent::connectivity {

/// Needs no verify(), because this reconciler changes nothing.
class ConnectivityReconciler : public Reconciler {
 public:
  explicit ConnectivityReconciler(const Context& context);

  std::string_view name() const override { return protocol::reconciler::kConnectivity; }
  protocol::Stage stage() const override { return protocol::Stage::Quorate; }
  std::vector<Effect> probes() const override { return connectivity::probes(); }
  std::vector<Effect> follow_up_probes(std::span<const EffectResult> results) const override {
    return connectivity::follow_up_probes(spec_, results);
  }
  Result<Decision> decide(std::span<const EffectResult> results) const override;

 private:
  protocol::NodeSpec spec_;
  Desired desired_;
};

}  // namespace skep::agent::connectivity
