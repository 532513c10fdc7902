// The reconciler that runs Consul and waits for its quorum.

#pragma once

#include "agent/reconcilers/consul/decide.h"
#include "agent/reconcilers/context.h"
#include "agent/reconcilers/reconciler.h"

namespace skep::agent::consul {

class ConsulReconciler : public Reconciler {
 public:
  explicit ConsulReconciler(const Context& context);

  std::string_view name() const override { return protocol::reconciler::kConsul; }
  protocol::Stage stage() const override { return protocol::Stage::Quorate; }
  std::vector<Effect> probes() const override { return consul::probes(desired_.consul); }
  std::vector<Effect> follow_up_probes(std::span<const EffectResult> results) const override {
    return consul::follow_up_probes(results, desired_.node, desired_.consul);
  }
  Evaluation evaluate(std::span<const EffectResult> results) const override;
  Result<Decision> decide(std::span<const EffectResult> results) const override {
    return evaluate(results).decision;
  }
  Findings findings(std::span<const EffectResult> results) const override {
    return *evaluate(results).findings;
  }

  /// A failed change of credentials is tolerable as long as the node can use Consul.
  bool is_tolerable(const Error& error, std::span<const EffectResult> results) const override;
  std::optional<Duration> retry_interval() const override { return 2s; }

  /// Verifies that the leader's catalog lists this node, which shows that gossip and Raft work.
  /// The request is anonymous, like a DNS query.
  std::vector<Effect> verification_probes() const override;
  Result<void> verify(std::span<const EffectResult> results) const override;

 private:
  /// Completed on first use, because most spec updates do not run this reconciler.
  mutable Desired desired_;
};

}  // namespace skep::agent::consul
