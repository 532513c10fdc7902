// Claims the data disk and, in layout `lvm`, partitions it.

#pragma once

#include "agent/reconcile/context.h"
#include "agent/reconcile/reconciler.h"
#include "agent/reconcilers/storage/partition/decide.h"

namespace skep::agent::partition {

class PartitionReconciler : public Reconciler {
 public:
  explicit PartitionReconciler(const Context& context);

  std::string_view name() const override { return protocol::reconciler::kPartition; }
  protocol::Stage stage() const override { return protocol::Stage::Prepared; }
  std::vector<Effect> probes() const override { return partition::probes(); }
  std::vector<Effect> follow_up_probes(std::span<const EffectResult> results) const override {
    return partition::follow_up_probes(results);
  }
  Result<Decision> decide(std::span<const EffectResult> results) const override;

  /// No verification is needed: decide() confirms sfdisk's work with the kernel, /dev and libblkid.
  std::vector<Effect> verification_probes() const override { return {}; }
  Result<void> verify(std::span<const EffectResult> /*results*/) const override { return {}; }

  Findings findings(std::span<const EffectResult> results) const override;

 private:
  Desired desired_;
};

}  // namespace skep::agent::partition
