// Ensures that a time service is running and the clock is synchronized.

#pragma once

#include "agent/reconcile/context.h"
#include "agent/reconcile/reconciler.h"
#include "agent/reconcilers/host/time/decide.h"

namespace skep::agent::time {

/// Needs no verify(), because the offset is already measured against external servers.
class TimeReconciler : public Reconciler {
 public:
  explicit TimeReconciler(const Context& context);

  std::string_view name() const override { return protocol::reconciler::kTime; }
  protocol::Stage stage() const override { return protocol::Stage::Prepared; }
  /// Returns no probes if the node is a container, which uses its host's clock and cannot set it.
  std::vector<Effect> probes() const override;
  std::vector<Effect> follow_up_probes(std::span<const EffectResult> results) const override;
  Result<Decision> decide(std::span<const EffectResult> results) const override;

  Findings findings(std::span<const EffectResult> results) const override;

 private:
  bool in_container_ = false;
};

}  // namespace skep::agent::time
