// The room that pulls what containers will be made from, before they are needed.

#pragma once

#include "agent/reconcile/context.h"
#include "agent/reconcile/reconciler.h"
#include "agent/reconcilers/docker/images/decide.h"

namespace skep::agent::images {

class ImagesReconciler : public Reconciler {
 public:
  explicit ImagesReconciler(const Context& context);

  std::string_view name() const override { return protocol::reconciler::kImages; }
  protocol::Stage stage() const override { return protocol::Stage::Prepared; }
  std::vector<Effect> probes() const override { return images::probes(images_); }
  std::vector<Effect> follow_up_probes(std::span<const EffectResult> results) const override {
    return images::follow_up_probes(results);
  }
  Result<Decision> decide(std::span<const EffectResult> results) const override;

  /// The engine's list of all images names each.
  std::vector<Effect> verification_probes() const override;
  Result<void> verify(std::span<const EffectResult> results) const override;

 private:
  NodeId node_;
  std::vector<std::string> images_;  // empty on the way down
  bool already_applied_ = false;           // what runs was made from them
  bool update_pending_ = false;               // the last room pulls others
};

}  // namespace skep::agent::images
