// Overwrites an unencrypted data disk with zeros, and claims it again as an encrypted one.
//
// It acts only on a claim that the task of `skep disk encrypt` has marked. From then on the data
// is given up, and the work goes on after any crash, even without a coordinator.

#pragma once

#include "agent/reconcilers/context.h"
#include "agent/reconcilers/reconciler.h"
#include "agent/reconcilers/storage/wipe/facts.h"

namespace skep::agent::wipe {

/// Reboots the machine once, which frees the volumes from whatever uses them. `disk` has the file
/// system for the new claim, which must not be Automatic.
Result<Decision> decide(const Facts& facts, const protocol::DiskSpec& disk);

/// Needs no verify(), because the partition reconciler then checks that the disk is empty.
class WipeReconciler : public Reconciler {
 public:
  explicit WipeReconciler(const Context& context);

  std::string_view name() const override { return protocol::reconciler::kWipe; }
  protocol::Stage stage() const override { return protocol::Stage::Prepared; }
  std::vector<Effect> probes() const override { return wipe::probes(); }
  std::vector<Effect> follow_up_probes(std::span<const EffectResult> results) const override {
    return wipe::follow_up_probes(results);
  }
  Result<Decision> decide(std::span<const EffectResult> results) const override;

 private:
  protocol::DiskSpec disk_;
};

}  // namespace skep::agent::wipe
