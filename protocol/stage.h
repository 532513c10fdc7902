// The stages of bringing up a node, in order.

#pragma once

#include <cstdint>

#include "protocol/encoding/enum_names.h"

namespace skep::protocol {

enum class Stage : std::uint8_t {
  Ordered,       // The machine has been requested from the provider.
  Reachable,     // It accepts SSH connections.
  Enrolled,      // Its agent is installed and connected.
  Prepared,      // Packages, storage and Docker are set up.
  Quorate,       // Consul has a quorum.
  Swarmed,       // The node is in the Docker swarm.
  Networked,     // The overlay network works.
  Bootstrapped,  // MariaDB has bootstrapped or joined the cluster, and is Synced.
  Serving,       // The member has passed its health checks and accepts clients.
};

constexpr EnumNames<9> enum_names(Stage) {
  return {"ordered", "reachable", "enrolled",     "prepared", "quorate",
          "swarmed", "networked", "bootstrapped", "serving"};
}

}  // namespace skep::protocol
