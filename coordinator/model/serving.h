// Serving: when a member may be called so (galera.md 0.7).  Pure.

#pragma once

#include <cstdint>
#include <string>

#include "coordinator/model/fleet.h"

namespace skep::coordinator {

/// What the members of one view have in common now.
struct Membership {
  std::uint32_t primary_count = 0;  // members whose container runs, of nodes that are not lost
  std::int64_t highest_seqno = -1;     // highest last_committed of a Primary with the pinned UUID
};

Membership membership(const Fleet& fleet, const std::string& state_uuid);

/// Synced, Primary and of the pinned history, at this one look.
bool is_synced(const NodeState& node, const std::string& state_uuid);

/// It answers from within a Primary of the pinned history, Synced or a donor: the data is here.
bool holds_data(const NodeState& node, const std::string& state_uuid);

/// In the Primary of the pinned history and ready for statements: a donor is, a joiner is not yet.
bool accepts_queries(const NodeState& node, const std::string& state_uuid);

/// Empty: it serves.  Otherwise what is missing: "size 2 of 3", "47 write sets behind".
std::string describe_not_serving(const NodeState& node, const Membership& members,
                        const std::string& state_uuid);

}  // namespace skep::coordinator
