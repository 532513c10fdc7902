// The `swarm` reconciler of a classic swarm. There is nothing to join, so it only waits for the
// cluster store and removes what crashed engines and removed machines have left in it.

#pragma once

#include "agent/reconcilers/classic/endpoints/facts.h"
#include "agent/reconcilers/context.h"
#include "agent/reconcilers/reconciler.h"
#include "common/reasons/docker.h"

namespace skep::agent::endpoints {

/// Returns the next change, or Satisfied. ../README.md has the rules.
Decision decide(const Facts& facts, const protocol::NodeSpec& spec);

/// Needs no verify(), because decide() reads the store and Docker makes the removals.
class EndpointsReconciler : public Reconciler {
 public:
  explicit EndpointsReconciler(const Context& context) : spec_(context.spec) {}

  std::string_view name() const override { return protocol::reconciler::kSwarm; }
  protocol::Stage stage() const override { return protocol::Stage::Swarmed; }
  /// An application's endpoint must not keep the member from starting.
  bool is_tolerable(const Error& error, std::span<const EffectResult> /*results*/) const override {
    return error.reason == Reason::StaleEndpoint;
  }
  std::optional<Duration> retry_interval() const override { return 2s; }
  std::optional<Duration> poll_interval() const override { return 10s; }
  std::vector<Effect> probes() const override;
  std::vector<Effect> follow_up_probes(std::span<const EffectResult> results) const override;
  Result<Decision> decide(std::span<const EffectResult> results) const override;

 private:
  protocol::NodeSpec spec_;
};

}  // namespace skep::agent::endpoints
