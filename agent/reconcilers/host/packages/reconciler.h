// Installs missing packages and holds the Docker packages at their version.

#pragma once

#include "agent/reconcilers/context.h"
#include "agent/reconcilers/host/packages/decide.h"
#include "agent/reconcilers/reconciler.h"

namespace skep::agent::packages {

/// Prepares a new host. Once the node has joined the cluster, it installs only what the node cannot
/// serve without, so that an unreachable mirror does not keep the database down.
class PackagesReconciler : public Reconciler {
 public:
  explicit PackagesReconciler(const Context& context, bool changes_joined_node = false);

  std::string_view name() const override { return protocol::reconciler::kPackages; }
  protocol::Stage stage() const override { return protocol::Stage::Prepared; }
  std::vector<Effect> probes() const override;
  std::vector<Effect> follow_up_probes(std::span<const EffectResult> results) const override;
  Result<Decision> decide(std::span<const EffectResult> results) const override;

  /// Checks that the programs exist instead of trusting the package manager.
  std::vector<Effect> verification_probes() const override;
  Result<void> verify(std::span<const EffectResult> results) const override;

  Findings findings(std::span<const EffectResult> results) const override;

 private:
  bool supported_;  // Whether the distribution is supported.
  Desired desired_;
};

}  // namespace skep::agent::packages
