// The last step of `skep down`, wrapped around the Docker reconciler.
//
// Once Docker is torn down, it resumes initramfs updates in case an installation never finished.
// With --purge, it also removes the packages that Skep installed. Storage tools stay because the
// volumes stay, and so do packages that others depend on.

#pragma once

#include <memory>
#include <optional>

#include "agent/reconcilers/context.h"
#include "agent/reconcilers/host/packages/removal.h"
#include "agent/reconcilers/reconciler.h"

namespace skep::agent::packages {

class PurgeReconciler : public Reconciler {
 public:
  PurgeReconciler(std::unique_ptr<Reconciler> inner, const Context& context);

  std::string_view name() const override { return inner_->name(); }
  protocol::Stage stage() const override { return inner_->stage(); }
  std::vector<Effect> probes() const override;
  std::vector<Effect> follow_up_probes(std::span<const EffectResult> results) const override;
  Result<Decision> decide(std::span<const EffectResult> results) const override;
  std::vector<Effect> verification_probes() const override { return inner_->verification_probes(); }
  Result<void> verify(std::span<const EffectResult> results) const override {
    return inner_->verify(results);
  }
  Findings findings(std::span<const EffectResult> results) const override;

 private:
  std::unique_ptr<Reconciler> inner_;         // Must have no follow-up probes.
  std::optional<RemovalReconciler> removal_;  // Only with --purge.
  std::size_t own_probe_count_ = 1;           // These precede the probes of inner_.
};

}  // namespace skep::agent::packages
