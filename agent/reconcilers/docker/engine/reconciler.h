// The reconciler that configures the Docker daemon, including TLS, and keeps it running.

#pragma once

#include "agent/reconcilers/context.h"
#include "agent/reconcilers/docker/engine/decide.h"
#include "agent/reconcilers/reconciler.h"
#include "common/reasons/docker.h"

namespace skep::agent::engine {

class EngineReconciler : public Reconciler {
 public:
  explicit EngineReconciler(const Context& context);

  std::string_view name() const override { return protocol::reconciler::kEngine; }
  protocol::Stage stage() const override { return protocol::Stage::Prepared; }
  std::vector<Effect> probes() const override { return engine::probes(desired_.docker_path); }
  /// Reads the MTU of the private interface and, if needed, Docker's complaint or Consul's state.
  std::vector<Effect> follow_up_probes(std::span<const EffectResult> results) const override;
  bool is_tolerable(const Error& error, std::span<const EffectResult> /*results*/) const override {
    return error.reason == Reason::EngineSettingsRejected;
  }
  Evaluation evaluate(std::span<const EffectResult> results) const override;
  Result<Decision> decide(std::span<const EffectResult> results) const override {
    return evaluate(results).decision;
  }
  Findings findings(std::span<const EffectResult> results) const override {
    return *evaluate(results).findings;
  }

  /// Verifies that the TLS port is open and the data root is correct. After teardown, verifies that
  /// the port is closed.
  std::vector<Effect> verification_probes() const override;
  Result<void> verify(std::span<const EffectResult> results) const override;

 private:
  Desired desired_;
};

}  // namespace skep::agent::engine
