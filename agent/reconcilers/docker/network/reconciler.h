// The reconciler that creates the overlay network and checks that it carries traffic.

#pragma once

#include "agent/reconcilers/context.h"
#include "agent/reconcilers/docker/network/decide.h"
#include "agent/reconcilers/reconciler.h"

namespace skep::agent::network {

/// Needs no verify(), because decide() already requires a response from a peer.
class NetworkReconciler : public Reconciler {
 public:
  explicit NetworkReconciler(const Context& context);

  std::string_view name() const override { return protocol::reconciler::kNetwork; }
  protocol::Stage stage() const override { return protocol::Stage::Networked; }
  std::vector<Effect> probes() const override;
  std::vector<Effect> follow_up_probes(std::span<const EffectResult> results) const override;
  Evaluation evaluate(std::span<const EffectResult> results) const override;
  Result<Decision> decide(std::span<const EffectResult> results) const override {
    return evaluate(results).decision;
  }

  Findings findings(std::span<const EffectResult> results) const override {
    return *evaluate(results).findings;
  }

 private:
  Desired desired_;
};

}  // namespace skep::agent::network
