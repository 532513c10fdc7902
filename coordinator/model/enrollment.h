// What the coordinator and an agent exchange when the agent is installed.

#pragma once

#include <string>

#include "common/ids.h"
#include "protocol/messages.h"

namespace skep::coordinator {

/// What an agent must know to dial home.
struct AgentEnrollment {
  ClusterId cluster;
  std::string endpoint;         // "tcp://10.77.0.1:7411", or "ipc:///run/skep/relay.sock"
  std::string coordinator_key;  // Z85
  std::string private_address;  // of this node, for its certificate
};

struct EnrollmentResult {
  std::string agent_key;  // Z85, pinned from here on
  protocol::PersistentState state;    // to whom the host belonged before
  std::string host_key;   // pinned at the first use, or as it was
};

}  // namespace skep::coordinator
