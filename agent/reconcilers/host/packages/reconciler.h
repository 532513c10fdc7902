// Installs missing packages and holds the Docker packages at their version.

#pragma once

#include <optional>

#include "agent/reconcile/context.h"
#include "agent/reconcile/reconciler.h"
#include "agent/reconcilers/host/packages/decide.h"

namespace skep::agent::packages {

class PackagesReconciler : public Reconciler {
 public:
  explicit PackagesReconciler(const Context& context);

  std::string_view name() const override { return protocol::reconciler::kPackages; }
  protocol::Stage stage() const override { return protocol::Stage::Prepared; }
  std::vector<Effect> probes() const override;
  std::vector<Effect> follow_up_probes(std::span<const EffectResult> results) const override;
  Result<Decision> decide(std::span<const EffectResult> results) const override;

  /// Checks that the programs exist instead of trusting the package manager.
  std::vector<Effect> verification_probes() const override;
  Result<void> verify(std::span<const EffectResult> results) const override;

 private:
  bool supported_ = false;  // Whether the distribution is supported.
  std::string system_;      // "debian 12"
  std::vector<std::string> programs_;
  Desired desired_;
};

}  // namespace skep::agent::packages
