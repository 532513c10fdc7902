// What a node has to know about `skep restore`. See agent/reconcilers/galera/restore.

#pragma once

#include <string>

#include "common/ids.h"
#include "protocol/encoding/is.h"

namespace skep::protocol {

struct RestoreSpec {
  /// The epoch in which the cluster last switched to restored data, or 0. It never decreases.
  Epoch epoch = 0;
  /// A restore is preparing its copy on this node, and has not switched to it yet.
  bool staging = false;
  /// The restore will delete the old data, so that gets a name which it knows: replaced.EPOCH.
  bool discards = false;
  /// With `staging`: no job prepares the copy, because `skep import` has left one on the node.
  bool takes_received_copy = false;
  bool operator==(const RestoreSpec&) const = default;
};

void fields(Is<RestoreSpec> auto& m, auto&& f) {
  f("epoch", m.epoch);
  f("staging", m.staging);
  f("discards", m.discards);
  f("takes_received_copy", m.takes_received_copy);
}

struct RestoreFindings {
  std::string staged_uuid{};  // The state UUID of the staged copy. Empty if there is none.
  bool operator==(const RestoreFindings&) const = default;
};

void fields(Is<RestoreFindings> auto& m, auto&& f) {
  f("staged_uuid", m.staged_uuid);
}

}  // namespace skep::protocol
