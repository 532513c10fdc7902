// The room that configures the engine, keeps it running, and gives its TLS port a certificate.

#pragma once

#include "agent/reconcile/context.h"
#include "agent/reconcile/reconciler.h"
#include "agent/reconcilers/docker/engine/decide.h"

namespace skep::agent::engine {

class EngineReconciler : public Reconciler {
 public:
  explicit EngineReconciler(const Context& context);

  std::string_view name() const override { return protocol::reconciler::kEngine; }
  protocol::Stage stage() const override { return protocol::Stage::Prepared; }
  std::vector<Effect> probes() const override { return engine::probes(desired_.docker_path); }
  Evaluation evaluate(std::span<const EffectResult> results) const override;
  Result<Decision> decide(std::span<const EffectResult> results) const override {
    return evaluate(results).decision;
  }
  Findings findings(std::span<const EffectResult> results) const override { return *evaluate(results).findings; }

  /// The network's word and the engine's own: its TLS port hears, its storage is
  /// as wanted.  When taken off: nobody hears there any more.
  std::vector<Effect> verification_probes() const override;
  Result<void> verify(std::span<const EffectResult> results) const override;

 private:
  Desired desired_;
};

}  // namespace skep::agent::engine
