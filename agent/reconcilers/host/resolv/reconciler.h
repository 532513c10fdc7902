// Makes the host resolve names through the local Consul. Teardown restores the original resolvers.

#pragma once

#include "agent/reconcile/context.h"
#include "agent/reconcile/reconciler.h"
#include "agent/reconcilers/host/resolv/decide.h"

namespace skep::agent::resolv {

class ResolvReconciler : public Reconciler {
 public:
  explicit ResolvReconciler(const Context& context);

  std::string_view name() const override { return protocol::reconciler::kResolv; }
  protocol::Stage stage() const override { return protocol::Stage::Prepared; }
  std::vector<Effect> probes() const override { return resolv::probes(); }
  std::vector<Effect> follow_up_probes(std::span<const EffectResult> results) const override {
    return resolv::follow_up_probes(results);
  }
  Result<Decision> decide(std::span<const EffectResult> results) const override;

  /// Resolves localhost, to check that the resolver still works with the new file.
  std::vector<Effect> verification_probes() const override;
  Result<void> verify(std::span<const EffectResult> results) const override;

 private:
  Desired desired_;
};

}  // namespace skep::agent::resolv
