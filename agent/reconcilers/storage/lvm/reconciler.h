// Creates the LVM logical volumes `docker` and `mysql` on the data disk's partition.

#pragma once

#include <string>

#include "agent/reconcilers/context.h"
#include "agent/reconcilers/reconciler.h"
#include "agent/reconcilers/storage/lvm/facts.h"
#include "protocol/spec/host.h"

namespace skep::agent::lvm {

/// Decides the next step in creating the volume group and its two logical volumes.
struct Desired {
  protocol::DiskSpec disk;
  std::string tag;  // "skep.cluster=<id>". Only a group with this tag belongs to the cluster.
};

/// Refuses if the partition holds foreign data, another group has the name, or the cluster's group
/// was renamed or lost.
Result<Decision> decide(const Facts& facts, const Desired& desired);

class LvmReconciler : public Reconciler {
 public:
  explicit LvmReconciler(const Context& context);

  std::string_view name() const override { return protocol::reconciler::kLvm; }
  protocol::Stage stage() const override { return protocol::Stage::Prepared; }
  std::vector<Effect> probes() const override { return lvm::probes(); }
  std::vector<Effect> follow_up_probes(std::span<const EffectResult> results) const override {
    return lvm::follow_up_probes(results);
  }
  Result<Decision> decide(std::span<const EffectResult> results) const override;

  /// Asks the kernel, not LVM, whether both paths are block devices of type lvm.
  std::vector<Effect> verification_probes() const override;
  Result<void> verify(std::span<const EffectResult> results) const override;

 private:
  Desired desired_;
};

}  // namespace skep::agent::lvm
