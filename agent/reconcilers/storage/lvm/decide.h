// Decides the next step in creating the volume group and its two logical volumes.

#pragma once

#include <string>

#include "agent/reconcile/reconciler.h"
#include "agent/reconcilers/storage/lvm/facts.h"
#include "protocol/spec/host.h"

namespace skep::agent::lvm {

struct Desired {
  protocol::DiskSpec disk;
  std::string tag;  // "skep.cluster=<id>". Only a group with this tag belongs to the cluster.
};

/// Refuses if the partition holds foreign data, another group has the name, or the cluster's group
/// was renamed or lost.
Result<Decision> decide(const Facts& facts, const Desired& desired);

}  // namespace skep::agent::lvm
