// The reconciler that runs this node's Galera member.
//
// It bootstraps a cluster only on the coordinator's order. The order reaches the container in a
// token file that is valid for one start, so a restart cannot bootstrap again (README.md).

#pragma once

#include "agent/reconcilers/context.h"
#include "agent/reconcilers/galera/member/decide.h"
#include "agent/reconcilers/reconciler.h"

namespace skep::agent::galera {

class GaleraReconciler : public Reconciler {
 public:
  explicit GaleraReconciler(const Context& context);

  std::string_view name() const override { return protocol::reconciler::kGalera; }
  protocol::Stage stage() const override { return protocol::Stage::Serving; }
  std::vector<Effect> probes() const override { return galera::probes(desired_.spec); }
  std::vector<Effect> follow_up_probes(std::span<const EffectResult> results) const override {
    return galera::follow_up_probes(desired_.spec, results);
  }
  Evaluation evaluate(std::span<const EffectResult> results) const override;
  Result<Decision> decide(std::span<const EffectResult> results) const override {
    return evaluate(results).decision;
  }

  /// A serving member that could not reload its certificates still works with the previous ones.
  bool is_tolerable(const Error& error, std::span<const EffectResult> results) const override;
  std::optional<Duration> retry_interval() const override { return 10s; }

  /// Verifies that the client port is open and the member serves with the cluster UUID that the
  /// coordinator recorded. If the member should not run, verifies that the port is closed.
  std::vector<Effect> verification_probes() const override;
  Result<void> verify(std::span<const EffectResult> results) const override;

  Findings findings(std::span<const EffectResult> results) const override {
    return *evaluate(results).findings;
  }

 private:
  protocol::GaleraFindings make_findings(const Facts& facts) const;
  bool should_run() const { return !desired_.spec.down && !desired_.spec.galera.stopped; }

  Desired desired_;
};

}  // namespace skep::agent::galera
