// Observes the size of each layer of the data disk, from the partition to the file systems.

#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "agent/reconcilers/shared/disk_claim.h"
#include "agent/reconcilers/shared/luks.h"
#include "agent/reconcilers/shared/partition_table.h"

namespace skep::agent::growth {

/// A logical volume or, in layout `plain`, the whole disk.
struct Volume {
  std::string device;  // "/dev/skep/mysql"
  std::string path;    // Where it is mounted. Empty for the thin pool.
  Bytes configured{};  // Its fixed size in skep.yaml, or 0.
  Bytes size{};
  Bytes file_system{};
};

struct Facts {
  Claim claim;
  Disk disk;
  std::vector<Volume> volumes{};  // MariaDB's comes first.

  // Only in layout `lvm`.
  partition::Table table{};
  Bytes partition_size{};  // As the kernel sees it.
  Bytes physical_size{};
  Bytes unallocated{};  // The part of the physical volume that no logical volume uses.

  // Only if the disk is encrypted.
  Bytes container_size{};
  luks::UnlockKeys unlock_keys{};
};

std::vector<Effect> probes();
/// Measures the layers, but only if the disk has grown since its volumes were last extended.
std::vector<Effect> follow_up_probes(const protocol::DiskSpec& spec,
                                     std::span<const EffectResult> results);

/// Returns nullopt unless the disk has grown. Fails if a layer cannot be measured.
Result<std::optional<Facts>> read(const protocol::DiskSpec& spec,
                                  std::span<const EffectResult> results);

}  // namespace skep::agent::growth
