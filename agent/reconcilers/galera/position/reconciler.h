// The reconciler that classifies the data directory and reports its Galera position.
//
// It never starts a member, and never runs recovery on a directory without Galera state.

#pragma once

#include "agent/reconcile/context.h"
#include "agent/reconcile/reconciler.h"
#include "agent/reconcilers/galera/position/decide.h"

namespace skep::agent::position {

/// Needs no verify(), because the probes already read the files directly.
class PositionReconciler : public Reconciler {
 public:
  explicit PositionReconciler(const Context& context);

  std::string_view name() const override { return protocol::reconciler::kPosition; }
  protocol::Stage stage() const override { return protocol::Stage::Prepared; }
  std::vector<Effect> probes() const override { return position::probes(desired_.spec); }
  Result<Decision> decide(std::span<const EffectResult> results) const override;

  Findings findings(std::span<const EffectResult> results) const override;

 private:
  Desired desired_;
};

}  // namespace skep::agent::position
