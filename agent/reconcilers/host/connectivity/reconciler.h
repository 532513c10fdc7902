// Checks the network between the nodes before Consul and the swarm depend on it.

#pragma once

#include <string>

#include "agent/reconcilers/context.h"
#include "agent/reconcilers/host/connectivity/facts.h"
#include "agent/reconcilers/reconciler.h"
#include "common/result.h"

namespace skep::agent::connectivity {

/// Decides whether the peers are reachable and the cluster's ports are available on this host.
struct Desired {
  std::string address;               // This node's private address.
  std::uint16_t client_port = 3306;  // 0 if it is not published.
  /// Whether the cluster has already been formed. If so, one reachable peer is enough to join it.
  bool cluster_exists = false;
  protocol::SwarmKind swarm{};
};

/// Waits while peers are unreachable. Fails with Reason::PortInUse if another program listens on a
/// required port. Never returns a change.
Result<Decision> decide(const Facts& facts, const Desired& desired);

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
