// Keeps the node's manager of a classic swarm running. See README.md.

#pragma once

#include "agent/reconcilers/classic/manager/facts.h"
#include "agent/reconcilers/context.h"
#include "agent/reconcilers/reconciler.h"

namespace skep::agent::manager {

/// Returns the next step, which is never a Wait and never needs a permit. Fails with
/// Reason::SwarmManagerDown if the manager keeps exiting or cannot use the node's certificate, and
/// with Reason::ImageArchiveMissing if the spec names no image.
Result<Decision> decide(const Facts& facts, const protocol::NodeSpec& spec);

/// Needs no verify(), because the health monitor queries the manager itself.
class ManagerReconciler : public Reconciler {
 public:
  explicit ManagerReconciler(const Context& context) : spec_(context.spec) {}

  std::string_view name() const override { return protocol::reconciler::kManager; }
  protocol::Stage stage() const override { return protocol::Stage::Serving; }
  bool is_independent() const override { return true; }
  bool is_tolerable(const Error&, std::span<const EffectResult>) const override { return true; }
  std::optional<Duration> retry_interval() const override { return 5s; }

  std::vector<Effect> probes() const override { return manager::probes(spec_); }
  Result<Decision> decide(std::span<const EffectResult> results) const override {
    ASSIGN_OR_RETURN(const auto facts, read(results));
    return manager::decide(facts, spec_);
  }

 private:
  protocol::NodeSpec spec_;
};

}  // namespace skep::agent::manager
