// The reconciler that switches a node to new images and container settings. That restarts
// containers, so it needs a permit, which the coordinator grants to one node at a time.
//
// It runs last. Until it has finished, the other reconcilers work from the applied spec: a saved
// copy of the desired state from which the existing containers were created. Waiting for a permit
// or failing to pull an image therefore never blocks a repair.

#pragma once

#include <string>

#include "agent/reconcilers/docker/images/reconciler.h"

namespace skep::agent::images {

/// Needs no verify(), because the other reconcilers verify the result.
class SettingsReconciler : public Reconciler {
 public:
  explicit SettingsReconciler(const Context& context);

  std::string_view name() const override { return protocol::reconciler::kSettings; }
  protocol::Stage stage() const override { return protocol::Stage::Serving; }
  std::vector<Effect> probes() const override;
  std::vector<Effect> follow_up_probes(std::span<const EffectResult> results) const override {
    return outdated_.empty() ? std::vector<Effect>{} : images_.follow_up_probes(results);
  }
  /// Obtains the new images, then removes the applied spec so that the new one takes effect.
  Result<Decision> decide(std::span<const EffectResult> results) const override;

 private:
  ImagesReconciler images_;
  std::string outdated_;  // The components to restart, for display. Empty if there are none.
};

}  // namespace skep::agent::images
