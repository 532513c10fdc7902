// Opens a snapshot of the same transactions on the source and on every member.

#pragma once

#include <vector>

#include "coordinator/import/live/follow.h"

namespace skep::coordinator::live_import {

/// The source or a member.
struct Snapshot {
  NodeId server;
  Session reader;             // It has the savepoint of protocol::kReleaseTables.
  protocol::Tables tables{};  // Their checksums are comparable between all servers.
};

/// The source is the first.
using Snapshots = std::vector<Snapshot>;

/// For a source that is no longer written, and that the cluster has caught up with.
Result<Snapshots> open_final_snapshots(const Members& members, const Source& source,
                                       const ServerFacts& facts);

/// For a source that is in use. It waits for the follower to catch up, and then holds it for a
/// moment at the position of the source's snapshot, as agent/tasks/checksums/README.md describes.
/// Fails with Reason::ImportSourceBusy if that does not succeed in several attempts, and like
/// catch_up().
Result<Snapshots> open_aligned_snapshots(const Members& members, const Source& source,
                                         const ServerFacts& facts, const Agents& agents,
                                         const OnProgress& on_progress);

}  // namespace skep::coordinator::live_import
