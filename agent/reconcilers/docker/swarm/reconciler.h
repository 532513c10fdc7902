// The reconciler that keeps Docker in the cluster's swarm.

#pragma once

#include "agent/reconcilers/context.h"
#include "agent/reconcilers/docker/swarm/decide.h"
#include "agent/reconcilers/reconciler.h"
#include "common/reasons/docker.h"

namespace skep::agent::swarm {

class SwarmReconciler : public Reconciler {
 public:
  explicit SwarmReconciler(const Context& context);

  std::string_view name() const override { return protocol::reconciler::kSwarm; }
  protocol::Stage stage() const override { return protocol::Stage::Swarmed; }
  bool is_tolerable(const Error& error, std::span<const EffectResult> /*results*/) const override {
    return error.reason == Reason::SwarmCaRotating || error.reason == Reason::SwarmRotationFailed;
  }
  std::optional<Duration> retry_interval() const override { return 2s; }
  std::vector<Effect> probes() const override { return swarm::probes(); }
  std::vector<Effect> follow_up_probes(std::span<const EffectResult> results) const override {
    return swarm::follow_up_probes(results, desired_.swarm.quorum_recovery, desired_.member,
                                   desired_.managers);
  }
  Evaluation evaluate(std::span<const EffectResult> results) const override;
  Result<Decision> decide(std::span<const EffectResult> results) const override {
    return evaluate(results).decision;
  }

  /// On a manager, verifies that the manager port is open, or closed after teardown.
  std::vector<Effect> verification_probes() const override;
  Result<void> verify(std::span<const EffectResult> results) const override;

  Findings findings(std::span<const EffectResult> results) const override {
    return *evaluate(results).findings;
  }
  protocol::JoinTokens secrets(std::span<const EffectResult> results) const override;

 private:
  Desired desired_;
};

}  // namespace skep::agent::swarm
