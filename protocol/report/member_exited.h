// The message behind fast failover (agent/failover/README.md).

#pragma once

#include <string>

#include "common/ids.h"
#include "protocol/mariadb/position.h"

namespace skep::protocol {

/// Reports that a MariaDB process has exited without leaving its Primary Component. Its own agent
/// sends this to the coordinator, which relays it to the other members. It is never queued.
struct MemberExited {
  NodeId node;          // Set by the coordinator to the authenticated sender.
  std::string process;  // wsrep_gcomm_uuid, which is different after every start.
  SavedView view;       // The last Primary view of that process.

  /// Returns whether the other members are a majority of the view.
  bool leaves_majority() const { return view.members > 2; }
  bool operator==(const MemberExited&) const = default;
};

}  // namespace skep::protocol
