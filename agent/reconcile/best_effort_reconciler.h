// Wraps a teardown reconciler so that a broken Docker, swarm or Consul cannot hold up a rebuild.
//
// The inner reconciler runs only while Docker responds. It never waits, and its failure is only a
// warning, because the erasure (agent/reconcilers/erasure) removes whatever it leaves behind.

#pragma once

#include <memory>
#include <utility>

#include "agent/reconcilers/reconciler.h"

namespace skep::agent {

class BestEffortReconciler : public Reconciler {
 public:
  /// With `docker_hung` nothing is probed, since each request would have to time out.
  BestEffortReconciler(std::unique_ptr<Reconciler> inner, bool docker_hung)
      : inner_(std::move(inner)), docker_hung_(docker_hung) {}

  std::string_view name() const override { return inner_->name(); }
  protocol::Stage stage() const override { return inner_->stage(); }
  bool is_tolerable(const Error& /*error*/,
                    std::span<const EffectResult> /*results*/) const override {
    return true;
  }
  std::vector<Effect> probes() const override;
  std::vector<Effect> follow_up_probes(std::span<const EffectResult> results) const override;
  Result<Decision> decide(std::span<const EffectResult> results) const override;
  Findings findings(std::span<const EffectResult> results) const override;

 private:
  std::unique_ptr<Reconciler> inner_;
  bool docker_hung_;
};

}  // namespace skep::agent
