// Implements `skep down --wipe-data`: wraps the member's teardown, then deletes its data.
//
// The wipe uses only files, so it also works after an earlier `skep down` has stopped Docker.

#pragma once

#include <memory>

#include "agent/reconcilers/reconciler.h"
#include "protocol/spec/node_spec.h"

namespace skep::agent::galera {

class WipeDataReconciler : public Reconciler {
 public:
  WipeDataReconciler(std::unique_ptr<Reconciler> inner, protocol::NodeSpec spec);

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
  std::unique_ptr<Reconciler> inner_;
  protocol::NodeSpec spec_;
};

}  // namespace skep::agent::galera
