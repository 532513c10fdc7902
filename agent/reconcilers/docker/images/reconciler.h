// The reconciler that loads or pulls images before any container needs them.

#pragma once

#include "agent/reconcilers/context.h"
#include "agent/reconcilers/docker/images/decide.h"
#include "agent/reconcilers/reconciler.h"

namespace skep::agent::images {

class ImagesReconciler : public Reconciler {
 public:
  explicit ImagesReconciler(const Context& context);

  std::string_view name() const override { return protocol::reconciler::kImages; }
  protocol::Stage stage() const override { return protocol::Stage::Prepared; }
  std::vector<Effect> probes() const override { return images::probes(desired_); }
  std::vector<Effect> follow_up_probes(std::span<const EffectResult> results) const override {
    return images::follow_up_probes(results, desired_);
  }
  Result<Decision> decide(std::span<const EffectResult> results) const override;
  Findings findings(std::span<const EffectResult> results) const override {
    return {.images = {.lacks_archive = lacks_archive(results, desired_)}};
  }

  /// Verifies that Docker lists every image.
  std::vector<Effect> verification_probes() const override;
  Result<void> verify(std::span<const EffectResult> results) const override;

 private:
  Desired desired_;               // Has no images during teardown.
  bool already_applied_ = false;  // The existing containers were created from these images.
  bool update_pending_ = false;   // SettingsReconciler has a newer spec to apply.
  bool task_may_pull_ = false;
};

}  // namespace skep::agent::images
