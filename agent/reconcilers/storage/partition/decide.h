// Decides which disk to claim, and the next step in creating its LVM partition.
//
// To claim a disk is to record it as the node's data disk (shared/disk_claim.h).

#pragma once

#include <optional>
#include <string>

#include "agent/reconcilers/reconciler.h"
#include "agent/reconcilers/storage/partition/facts.h"
#include "common/ids.h"
#include "protocol/spec/host.h"

namespace skep::agent::partition {

struct Desired {
  ClusterId cluster;
  NodeId node;
  protocol::DiskSpec disk;
  /// Whether the kernel supports LVM. If it does not, Layout::Automatic means layout `plain`.
  bool device_mapper = false;
};

/// Refuses if there is not exactly one usable disk, or if the claimed disk holds foreign data.
/// Fails with Reason::ClaimedDiskMissing, which is retried, if the claimed disk is not attached.
Result<Decision> decide(const Facts& facts, const Desired& desired);

}  // namespace skep::agent::partition
