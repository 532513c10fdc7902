// Mounts the `docker` and `mysql` volumes and adds them to /etc/fstab.

#pragma once

#include "agent/reconcilers/context.h"
#include "agent/reconcilers/reconciler.h"
#include "agent/reconcilers/storage/mount/decide.h"

namespace skep::agent::mount {

class MountReconciler : public Reconciler {
 public:
  explicit MountReconciler(const Context& context);

  std::string_view name() const override { return protocol::reconciler::kMount; }
  protocol::Stage stage() const override { return protocol::Stage::Prepared; }
  std::vector<Effect> probes() const override { return mount::probes(paths_); }
  std::vector<Effect> follow_up_probes(std::span<const EffectResult> results) const override {
    return mount::follow_up_probes(paths_, results);
  }
  Result<Decision> decide(std::span<const EffectResult> results) const override;

  /// Confirms both mounts with mountpoint(1).
  std::vector<Effect> verification_probes() const override;
  Result<void> verify(std::span<const EffectResult> results) const override;

 private:
  Paths paths_;
};

}  // namespace skep::agent::mount
