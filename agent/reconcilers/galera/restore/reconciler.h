// The reconciler that replaces the data directory after `skep restore`. See README.md.

#pragma once

#include "agent/reconcilers/context.h"
#include "agent/reconcilers/galera/restore/facts.h"
#include "agent/reconcilers/reconciler.h"

namespace skep::agent::restore {

/// Needs no verify(), because the probes already read the files directly.
class RestoreReconciler : public Reconciler {
 public:
  explicit RestoreReconciler(const Context& context)
      : spec_(context.spec), serving_(context.serving == Serving::Yes) {}

  std::string_view name() const override { return protocol::reconciler::kRestore; }
  protocol::Stage stage() const override { return protocol::Stage::Prepared; }
  std::vector<Effect> probes() const override { return restore::probes(spec_); }
  std::vector<Effect> follow_up_probes(std::span<const EffectResult> results) const override {
    return restore::follow_up_probes(spec_, results);
  }
  Result<Decision> decide(std::span<const EffectResult> results) const override;

  Findings findings(std::span<const EffectResult> results) const override;

 private:
  protocol::NodeSpec spec_;
  bool serving_;
};

}  // namespace skep::agent::restore
