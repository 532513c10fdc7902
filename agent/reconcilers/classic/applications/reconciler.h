// Starts the operator's containers that Docker failed to restart because the overlay network was
// not available yet. See "Applications" in ../README.md.

#pragma once

#include "agent/reconcilers/context.h"
#include "agent/reconcilers/reconciler.h"

namespace skep::agent::applications {

/// Needs no verify(), because the node's health does not depend on whether an application runs.
class ApplicationsReconciler : public Reconciler {
 public:
  explicit ApplicationsReconciler(const Context& context)
      : network_(context.spec.network.name), active_(!context.spec.paused) {}

  std::string_view name() const override { return "applications"; }
  protocol::Stage stage() const override { return protocol::Stage::Serving; }
  bool is_independent() const override { return true; }
  /// Covers a record of attempts that cannot be written.
  bool is_tolerable(const Error& /*error*/,
                    std::span<const EffectResult> /*results*/) const override {
    return true;
  }
  std::optional<Duration> poll_interval() const override { return 10s; }
  /// Lists the exited containers on the overlay.
  std::vector<Effect> probes() const override;
  /// If there are any, reads the earlier attempts, and inspects the network and each container.
  std::vector<Effect> follow_up_probes(std::span<const EffectResult> results) const override;
  Result<Decision> decide(std::span<const EffectResult> results) const override;

 private:
  std::string network_;
  bool active_;
};

}  // namespace skep::agent::applications
