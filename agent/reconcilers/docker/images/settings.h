// SettingsRoom: what containers are to be made from by another goal, taken over in this node's
// turn.
//
// It comes after all others, which keep what runs as it was made.  So a turn that has not come, or
// an image that cannot be pulled, stands in nobody's way.

#pragma once

#include <string>

#include "agent/reconcilers/docker/images/reconciler.h"

namespace skep::agent::images {

class SettingsReconciler : public Reconciler {
 public:
  explicit SettingsReconciler(const Context& context);

  std::string_view name() const override { return protocol::reconciler::kSettings; }
  protocol::Stage stage() const override { return protocol::Stage::Serving; }
  std::vector<Effect> probes() const override;
  std::vector<Effect> follow_up_probes(std::span<const EffectResult> results) const override {
    return images::follow_up_probes(results);
  }
  /// Its last change removes kMadePath: from there on the other rooms are of the new goal.
  Result<Decision> decide(std::span<const EffectResult> results) const override;

  /// The other rooms prove what comes of it.
  std::vector<Effect> verification_probes() const override { return {}; }
  Result<void> verify(std::span<const EffectResult> /*seen*/) const override { return {}; }

 private:
  ImagesReconciler images_;
  std::string outdated_;  // what is to be made anew, in words; empty: nothing
};

}  // namespace skep::agent::images
