// Enrollment is the exchange of keys, over SSH, when an agent is installed. The coordinator pins
// the node's keys: it stores them and accepts no others later. CURVE is ZeroMQ's encryption, and
// Z85 is its text encoding for keys.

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

/// What the coordinator learns about the node by installing its agent.
struct EnrollmentResult {
  std::string agent_key;            // The CURVE public key to pin, in Z85.
  protocol::PersistentState state;  // Shows whether the host already belongs to a cluster.
  std::string host_key;             // The SSH host key to pin.
};

}  // namespace skep::coordinator
