// Ensures that a time service is running and the clock is synchronized.

#pragma once

#include "agent/reconcilers/context.h"
#include "agent/reconcilers/host/time/facts.h"
#include "agent/reconcilers/reconciler.h"

namespace skep::agent::time {

/// Starts an installed time service, then waits until the offset is at most one second. Refuses
/// with Reason::NoTimeService if none is installed. Only a new node waits or refuses: one that has
/// been in the cluster before (Facts::joined_quorum) must come back regardless.
Result<Decision> decide(const Facts& facts);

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
