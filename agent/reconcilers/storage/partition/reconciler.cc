#include "agent/reconcilers/storage/partition/reconciler.h"

namespace skep::agent::partition {

PartitionReconciler::PartitionReconciler(const Context& context)
    : desired_{.cluster = context.spec.cluster,
               .node = context.spec.node,
               .disk = context.spec.disk,
               .device_mapper = context.host.device_mapper} {
  desired_.disk.file_system = choose_file_system(context.spec.disk, context.host);
}

Result<Decision> PartitionReconciler::decide(std::span<const EffectResult> results) const {
  ASSIGN_OR_RETURN(auto facts, read(results));
  return partition::decide(facts, desired_);
}

Findings PartitionReconciler::findings(std::span<const EffectResult> results) const {
  const auto facts = read(results);
  if (!facts || !facts->claim) return {};
  const Disk* disk = claimed_disk(*facts->claim, facts->disks);
  return {.partition = {.serial = disk_identifier(*facts->claim),
                        .layout = facts->claim->layout,
                        .device = disk == nullptr ? "" : disk->device,
                        .encrypted = facts->claim->encrypted}};
}

}  // namespace skep::agent::partition
