// The reconciler that obtains the image of a classic swarm's manager. The database does not need
// that image, so every failure is only a warning.

#pragma once

#include "agent/reconcilers/context.h"
#include "agent/reconcilers/docker/images/facts.h"
#include "agent/reconcilers/reconciler.h"

namespace skep::agent::images {

/// Needs no verify(), because the manager's reconciler verifies the image by running it.
class ManagerImageReconciler : public Reconciler {
 public:
  explicit ManagerImageReconciler(const Context& context);

  std::string_view name() const override { return protocol::reconciler::kManagerImage; }
  protocol::Stage stage() const override { return protocol::Stage::Serving; }
  bool is_independent() const override { return true; }
  bool is_tolerable(const Error&, std::span<const EffectResult>) const override { return true; }
  std::optional<Duration> retry_interval() const override;
  std::optional<Duration> poll_interval() const override;

  std::vector<Effect> probes() const override;
  std::vector<Effect> follow_up_probes(std::span<const EffectResult> results) const override;
  Result<Decision> decide(std::span<const EffectResult> results) const override;

 private:
  Desired desired_;  // Has no image if there is nothing to do now.
  bool from_archive_ = false;
  bool postponed_ = false;
};

}  // namespace skep::agent::images
