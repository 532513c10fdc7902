// A host that takes part in the host checks (preflight/README.md).

#pragma once

#include "coordinator/model/nodes/machine.h"
#include "protocol/spec/node_spec.h"

namespace skep::coordinator {

struct CheckTarget {
  Machine machine;
  protocol::NodeSpec spec;           // What the node is going to be asked for.
  std::uint32_t configured_mtu = 0;  // network.mtu, or 0 if it is not set.
  /// The host is not checked itself. It only serves as the other end of network tests.
  bool network_only = false;
};

}  // namespace skep::coordinator
