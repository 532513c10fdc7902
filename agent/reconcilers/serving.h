// The state of the member (the node's MariaDB server), as far as it restricts disruptive changes
// such as restarts. A permit is the coordinator's permission for them, given to one node at a time.

#pragma once

#include <cstdint>

namespace skep::agent {

/// Determined by the health monitor and used by the reconcile loop.
enum class Serving : std::uint8_t {
  Unknown,  // The member has not been probed yet. Disruptive changes wait for the first probe.
  No,       // Disruptive changes need no permit.
  /// The member is starting or joining and must not be disturbed. A clean stop deletes its saved
  /// view, and a cluster that waits for all members of that view would then wait forever.
  Starting,
  Frozen,  // Like Starting, but the operator has paused the container.
  Yes,     // Disruptive changes need a permit.
};

}  // namespace skep::agent
