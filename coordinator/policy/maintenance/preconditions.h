// Keeps a planned restart from stopping a member that could not come back.

#pragma once

#include <cstdint>
#include <optional>

#include "coordinator/model/policy_input.h"

namespace skep::coordinator {

enum class RestartKind : std::uint8_t {
  Member,
  Host,     // A reboot, or a restart of Docker.
  Overlay,  // A restart of Docker that repairs the node's place in the swarm and its overlay.
  Changed,  // The member returns with another image or other settings.
  Resync,   // The member returns with the data of a donor.
};

struct RestartObstacle {
  Error error;             // A refusal with the precondition's reason and explanation.
  bool repairing = false;  // The agent is likely to remove it within seconds.
};

/// Returns an unmet precondition of the node, a bad certificate on any node, or a precondition that
/// leaves the node without any donor. Returns nullopt if there is none, or if the node's member is
/// not running and has nothing to lose.
std::optional<RestartObstacle> find_restart_obstacle(const PolicyInput& input,
                                                     const NodeState& node, RestartKind kind);

}  // namespace skep::coordinator
