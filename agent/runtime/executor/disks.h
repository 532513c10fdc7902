// Lists and inspects the host's disks. Nothing here writes to a disk.

#pragma once

#include <string>

#include "agent/effects/effect.h"

namespace skep::agent::executor {

/// Returns every disk directly in /dev, without partitions and virtual devices. README.md describes
/// the rules, including those for containers. Only this function fills in Disk::aliases.
Result<DiskListing> list_disks();

/// Inspects one disk or partition. Fails with Code::NotFound if it is not a block device.
Result<Disk> inspect_disk(const std::string& device);

/// Finds out whether the open `disk` is all zeros or all random, from its first and last 16 MiB and
/// 1,024 evenly spaced samples of 64 KiB. Fails with Code::Unavailable on a read error.
Result<DiskProbeResult> scan_disk(int descriptor, Disk disk);

/// Runs inspect_disk() and scan_disk().
Result<DiskProbeResult> probe_disk(const std::string& device);

}  // namespace skep::agent::executor
