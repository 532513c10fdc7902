// Keeps HAProxy running, and keepalived if the cluster has a virtual IP. See README.md.

#pragma once

#include "agent/reconcilers/context.h"
#include "agent/reconcilers/proxy/facts.h"
#include "agent/reconcilers/reconciler.h"

namespace skep::agent::proxy {

/// Returns the next step. Fails with Reason::ProxyDown or Reason::VirtualIpUnavailable if a
/// container keeps exiting, and with the latter if the virtual IP is the address of a node.
Result<Decision> decide(const Facts& facts, const protocol::NodeSpec& spec, std::uint32_t cores);

/// Needs no verify(), because decide() already queries HAProxy itself.
class ProxyReconciler : public Reconciler {
 public:
  explicit ProxyReconciler(const Context& context)
      : spec_(context.spec), cores_(context.host.cores) {}

  std::string_view name() const override { return protocol::reconciler::kProxy; }
  protocol::Stage stage() const override { return protocol::Stage::Serving; }
  bool is_independent() const override { return true; }

  std::vector<Effect> probes() const override { return proxy::probes(); }
  std::vector<Effect> follow_up_probes(std::span<const EffectResult> results) const override {
    return proxy::follow_up_probes(spec_, results);
  }
  Result<Decision> decide(std::span<const EffectResult> results) const override {
    ASSIGN_OR_RETURN(const auto facts, read(results));
    return proxy::decide(facts, spec_, cores_);
  }

 private:
  protocol::NodeSpec spec_;
  std::uint32_t cores_;
};

}  // namespace skep::agent::proxy
