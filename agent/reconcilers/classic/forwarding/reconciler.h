// The reconciler that keeps a classic overlay working when the engines' own gossip does not.

#pragma once

#include "agent/reconcilers/classic/forwarding/facts.h"
#include "agent/reconcilers/context.h"
#include "agent/reconcilers/reconciler.h"

namespace skep::agent::forwarding {

/// Returns one change that corrects all of them, or Satisfied. It never removes an entry.
Decision decide(const Facts& facts, const protocol::NodeSpec& spec);

/// Needs no verify(), because the network reconciler verifies that the overlay carries traffic.
class ForwardingReconciler : public Reconciler {
 public:
  explicit ForwardingReconciler(const Context& context) : spec_(context.spec) {}

  std::string_view name() const override { return protocol::reconciler::kForwarding; }
  protocol::Stage stage() const override { return protocol::Stage::Networked; }
  /// It must run while the network reconciler waits for a peer, and while Consul has no leader.
  bool is_independent() const override { return true; }
  /// Docker's own entries are usually right.
  bool is_tolerable(const Error& /*error*/,
                    std::span<const EffectResult> /*results*/) const override {
    return true;
  }
  std::optional<Duration> poll_interval() const override { return 10s; }
  std::optional<Duration> retry_interval() const override { return poll_interval(); }
  std::vector<Effect> probes() const override { return forwarding::probes(spec_); }
  std::vector<Effect> follow_up_probes(std::span<const EffectResult> results) const override {
    return forwarding::follow_up_probes(spec_, results);
  }
  Result<Decision> decide(std::span<const EffectResult> results) const override {
    ASSIGN_OR_RETURN(const auto facts, read(spec_, results));
    return facts ? forwarding::decide(*facts, spec_) : Satisfied{};
  }

 private:
  protocol::NodeSpec spec_;
};

}  // namespace skep::agent::forwarding
