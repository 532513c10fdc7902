// Decides when the writer moves, and where to.

#pragma once

#include <optional>

#include "agent/routing/snapshot.h"

namespace skep::agent::routing {

/// Sets Member::has_short_binlog on the members whose binlog seems to reach back less than half as
/// far as that of a usable successor of the writer. The best such successor is thus never marked.
void mark_short_binlogs(const protocol::NodeSpec& spec, Snapshot& snapshot);

/// Sets Member::has_wrong_clock on the members whose clock is minutes away from one on which more
/// than half of all members agree. With two data members, neither can be blamed.
void mark_wrong_clocks(Snapshot& snapshot);

/// Returns the next version of the writer record, or nullopt if the current one should stay.
///
/// The writer moves on `request`, or to a member of a strictly better class: usable, then with a
/// short binlog, then desynced, then differing, then drained, then all others. It therefore never
/// fails back, and the last member stays the writer whatever its verdict. Nodes with the same
/// snapshot choose the same member.
std::optional<WriterRecord> propose_writer(const Snapshot& snapshot,
                                           const protocol::Switchover& request);

/// Returns the next version of the record with `node` as the writer, or nullopt if that member is
/// the writer already or cannot be. It is for a writer that is usable but does not take over.
std::optional<WriterRecord> propose_substitute(const Snapshot& snapshot, const NodeId& node);

/// Returns the member that will probably succeed a writer that is gone, if this node has something
/// to store about that. Otherwise returns null.
const Member* likely_successor(const Snapshot& snapshot, const NodeId& self);

}  // namespace skep::agent::routing
