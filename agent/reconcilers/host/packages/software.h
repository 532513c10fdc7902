// Applies packages.extra and engine.version to a node that has joined the cluster.
//
// The node can serve without these changes, so no other reconciler waits for this one. During
// `skep down --purge`, it restores the package manager's configuration instead.

#pragma once

#include <optional>

#include "agent/reconcilers/host/packages/reconciler.h"

namespace skep::agent::packages {

/// Needs no verify(), because decide() asks dpkg or rpm, and not the tool that made the change.
class SoftwareReconciler : public Reconciler {
 public:
  explicit SoftwareReconciler(const Context& context);

  std::string_view name() const override { return protocol::reconciler::kSoftware; }
  protocol::Stage stage() const override { return protocol::Stage::Serving; }
  bool is_independent() const override { return !down_; }
  std::vector<Effect> probes() const override;
  std::vector<Effect> follow_up_probes(std::span<const EffectResult> results) const override;
  Result<Decision> decide(std::span<const EffectResult> results) const override;

  Findings findings(std::span<const EffectResult> results) const override;

 private:
  bool down_;
  bool uses_tang_;
  // At most one of these is set. Neither is if there is nothing to do.
  std::optional<PackagesReconciler> installer_;
  std::optional<Desired> purge_;
};

}  // namespace skep::agent::packages
