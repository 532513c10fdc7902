// What is missing between the claimed partition and the two volumes on it.

#pragma once

#include <string>

#include "agent/reconcile/reconciler.h"
#include "agent/reconcilers/storage/lvm/facts.h"
#include "protocol/host_spec.h"

namespace skep::agent::lvm {

struct Desired {
  protocol::DiskSpec disk;
  std::string tag;  // "skep.cluster=<id>": the group is ours only if it carries this
};

/// Code::Refused when the partition or the group's name belongs to somebody else.
Result<Decision> decide(const Facts& facts, const Desired& desired);

}  // namespace skep::agent::lvm
