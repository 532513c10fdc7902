// Removes the packages that Skep has recorded as installed by it, except those that other packages
// depend on. It needs no repository. Afterwards the record lists what Skep may still remove later.

#pragma once

#include <string>
#include <utility>
#include <vector>

#include "agent/reconcilers/host/packages/names.h"
#include "agent/reconcilers/reconciler.h"

namespace skep::agent::packages {

class RemovalReconciler : public Reconciler {
 public:
  /// `retained` has the distribution's names of packages that must stay.
  RemovalReconciler(Backend backend, std::vector<std::string> retained)
      : backend_(backend), retained_(std::move(retained)) {}

  std::string_view name() const override { return "package removal"; }
  protocol::Stage stage() const override { return protocol::Stage::Prepared; }
  std::vector<Effect> probes() const override;
  /// Simulates the removal of each package on its own, and then of all together.
  std::vector<Effect> follow_up_probes(std::span<const EffectResult> results) const override;
  /// Other results may lie between those of probes() and those of follow_up_probes().
  Result<Decision> decide(std::span<const EffectResult> results) const override;

 private:
  std::vector<std::string> candidates(std::span<const EffectResult> results) const;

  Backend backend_;
  std::vector<std::string> retained_;
};

}  // namespace skep::agent::packages
