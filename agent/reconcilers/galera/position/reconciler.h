// The room that says what the database's folder holds and where its state stands.
//
// It never starts a member, and never recovers a directory without a state.

#pragma once

#include "agent/reconcile/context.h"
#include "agent/reconcile/reconciler.h"
#include "agent/reconcilers/galera/position/decide.h"

namespace skep::agent::position {

class PositionReconciler : public Reconciler {
 public:
  explicit PositionReconciler(const Context& context);

  std::string_view name() const override { return protocol::reconciler::kPosition; }
  protocol::Stage stage() const override { return protocol::Stage::Prepared; }
  std::vector<Effect> probes() const override { return position::probes(desired_.spec); }
  Result<Decision> decide(std::span<const EffectResult> results) const override;

  /// None: its looks are from outside the database already.
  std::vector<Effect> verification_probes() const override { return {}; }
  Result<void> verify(std::span<const EffectResult> /*seen*/) const override { return {}; }

  Findings findings(std::span<const EffectResult> results) const override;

 private:
  Desired desired_;
};

}  // namespace skep::agent::census
