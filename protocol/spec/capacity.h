// Checks whether a machine is large enough for a spec. The agent applies these rules to a host, and
// the coordinator to a machine that it is about to buy.

#pragma once

#include "common/units.h"
#include "protocol/messages.h"
#include "protocol/report/check_result.h"
#include "protocol/spec/node_spec.h"

namespace skep::protocol {

struct VolumeSizes {
  Bytes docker;  // Includes the thin pool, if there is one.
  Bytes mysql;
};

/// Divides a volume group of `usable` size. Fixed sizes are returned even if they do not fit.
VolumeSizes divide_disk(const DiskSpec& disk, Bytes usable);

/// Fails with Reason::MemoryTooSmall unless the memory holds the buffer pool and the other
/// services. Warns if little is left for connections.
CheckResult check_memory(const NodeSpec& spec, const HostFacts& host);

/// Fails with Reason::DiskTooSmall unless the volumes fit on a data disk of `size`, and hold the
/// images, the redo log and the gcache. Layout::Automatic counts as LVM.
CheckResult check_disk_size(const NodeSpec& spec, const HostFacts& host, Bytes size, Layout layout);

}  // namespace skep::protocol
