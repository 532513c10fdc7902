// What the coordinator and an agent exchange when the agent is installed.

#pragma once

#include <string>

#include "common/ids.h"
#include "protocol/messages.h"

namespace skep::coordinator {

/// What an agent needs in order to connect to the coordinator.
struct AgentEnrollment {
  ClusterId cluster;
  std::string endpoint;         // "tcp://10.77.0.1:7411", or "ipc:///run/skep/relay.sock"
  std::string coordinator_key;  // The CURVE public key, in Z85.
  std::string private_address;  // The node's address, for its certificate.
};

struct EnrollmentResult {
  std::string agent_key;            // The CURVE public key to pin, in Z85.
  protocol::PersistentState state;  // Shows whether the host already belongs to a cluster.
  std::string host_key;             // The SSH host key to pin.
};

}  // namespace skep::coordinator
