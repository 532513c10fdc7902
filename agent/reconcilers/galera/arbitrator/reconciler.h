// The reconciler that runs garbd. On an arbitrator node, it takes the place and the name of the
// member's reconciler.

#pragma once

#include "agent/reconcilers/context.h"
#include "agent/reconcilers/galera/arbitrator/facts.h"
#include "agent/reconcilers/reconciler.h"
#include "protocol/spec/node_spec.h"

namespace skep::agent::arbitrator {

/// Returns the next step. It is satisfied once garbd has joined a cluster in which a data member
/// serves, or has stopped if the spec asks for that.
Decision decide(const Facts& facts, const protocol::NodeSpec& spec);

/// Needs no verify(), because decide() reads the view that garbd itself has saved.
class ArbitratorReconciler : public Reconciler {
 public:
  explicit ArbitratorReconciler(const Context& context) : spec_(context.spec) {}

  std::string_view name() const override { return protocol::reconciler::kGalera; }
  protocol::Stage stage() const override { return protocol::Stage::Serving; }
  std::vector<Effect> probes() const override { return arbitrator::probes(spec_); }
  Result<Decision> decide(std::span<const EffectResult> results) const override;
  Findings findings(std::span<const EffectResult> results) const override;

 private:
  protocol::NodeSpec spec_;
};

}  // namespace skep::agent::arbitrator
