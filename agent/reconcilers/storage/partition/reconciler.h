// The first storage reconciler. It chooses the disk for Docker's and MariaDB's data and claims it,
// that is, records the choice in a file before writing to the disk (shared/disk_claim.h). If the
// disk layout is `lvm`, it then creates one partition for LVM that fills the disk. Layout `plain`
// puts a file system directly on the disk and needs no partition.

#pragma once

#include "agent/reconcilers/context.h"
#include "agent/reconcilers/reconciler.h"
#include "agent/reconcilers/storage/partition/decide.h"

namespace skep::agent::partition {

/// Needs no verify(), because decide() does not trust sfdisk: it is satisfied only once the kernel,
/// /dev and libblkid all show the new partition.
class PartitionReconciler : public Reconciler {
 public:
  explicit PartitionReconciler(const Context& context);

  std::string_view name() const override { return protocol::reconciler::kPartition; }
  protocol::Stage stage() const override { return protocol::Stage::Prepared; }
  std::vector<Effect> probes() const override { return partition::probes(); }
  std::vector<Effect> follow_up_probes(std::span<const EffectResult> results) const override {
    return partition::follow_up_probes(results, desired_.disk.device);
  }
  Result<Decision> decide(std::span<const EffectResult> results) const override;

  /// Returns the claimed disk's serial number (or bus path), layout and device node for the agent's
  /// report to the coordinator. The result is empty until a disk has been claimed.
  Findings findings(std::span<const EffectResult> results) const override;

 private:
  Desired desired_;
};

}  // namespace skep::agent::partition
