// Extends the mounted volumes when the data disk has been enlarged.

#pragma once

#include "agent/reconcilers/context.h"
#include "agent/reconcilers/reconciler.h"
#include "agent/reconcilers/storage/growth/facts.h"

namespace skep::agent::growth {

/// Returns the change for the lowest layer that does not fill its space. Nothing ever shrinks or
/// moves. Fails with Reason::DiskTooLarge if the disk has outgrown its DOS partition table, and
/// with Reason::DiskGrowthFailed if the table is not the one that Skep wrote.
Result<Decision> decide(const Facts& facts);

/// Needs no verify(), because decide() measures each layer after it has been extended.
class GrowthReconciler : public Reconciler {
 public:
  explicit GrowthReconciler(const Context& context)
      : spec_(context.spec.disk), paused_(context.spec.paused) {}

  std::string_view name() const override { return protocol::reconciler::kGrowth; }
  protocol::Stage stage() const override { return protocol::Stage::Prepared; }
  /// The node works without the new space.
  bool is_tolerable(const Error& /*error*/,
                    std::span<const EffectResult> /*results*/) const override {
    return true;
  }
  std::optional<Duration> poll_interval() const override { return 30s; }

  std::vector<Effect> probes() const override { return growth::probes(); }
  std::vector<Effect> follow_up_probes(std::span<const EffectResult> results) const override {
    return growth::follow_up_probes(spec_, results);
  }
  Result<Decision> decide(std::span<const EffectResult> results) const override {
    auto facts = read(spec_, results);
    if (!facts) return std::move(facts).error().within("cannot measure the enlarged disk");
    if (!*facts || paused_) return Satisfied{};
    return growth::decide(**facts);
  }

 private:
  protocol::DiskSpec spec_;
  bool paused_;  // A change that is held for a pause would make the node look unprepared.
};

}  // namespace skep::agent::growth
