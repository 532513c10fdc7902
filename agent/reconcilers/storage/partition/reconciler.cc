#include "agent/reconcilers/storage/partition/reconciler.h"

namespace skep::agent::partition {

PartitionRoom::PartitionRoom(const Context& context)
    : wanted_{.cluster = context.spec.cluster,
              .node = context.spec.node,
              .disk = context.spec.disk,
              .device_mapper = context.host.device_mapper} {}

Result<Decision> PartitionRoom::decide(std::span<const Answer> seen) const {
  auto facts = read(seen);
  if (!facts) return std::move(facts).error();
  return partition::decide(*facts, wanted_);
}

Findings PartitionRoom::found(std::span<const Answer> seen) const {
  const auto facts = read(seen);
  if (!facts || !facts->claim) return {};
  const Disk* disk = claimed_disk(*facts->claim, facts->disks);
  return {.partition = {.serial = known_by(*facts->claim),
                        .layout = facts->claim->layout,
                        .device = disk == nullptr ? "" : disk->device}};
}

}  // namespace skep::agent::partition
