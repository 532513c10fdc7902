// Enrollment is the exchange of keys, over SSH, when an agent is installed. The coordinator pins
// the node's keys: it stores them and accepts no others later. CURVE is ZeroMQ's encryption, and
// Z85 is its text encoding for keys.

#pragma once

#include <string>

#include "common/ids.h"
#include "coordinator/model/ledger/facts.h"
#include "protocol/messages.h"

namespace skep::coordinator {

/// What an agent needs in order to connect to the coordinator.
struct AgentEnrollment {
  ClusterId cluster;
  std::string endpoint;         // "tcp://10.77.0.1:7411", or "ipc:///run/skep/relay.sock"
  std::string coordinator_key;  // The CURVE public key, in Z85.
  /// An agent with higher values follows a newer ledger, and is left alone.
  Term term = 0;
  std::uint64_t credential_revision = 0;
};

/// What the coordinator learns about the node by installing its agent.
struct EnrollmentResult {
  std::string agent_key;            // The CURVE public key to pin, in Z85.
  protocol::PersistentState state;  // Shows whether the host already belongs to a cluster.
  std::string host_key;             // The SSH host key to pin.
};

/// Returns a number that rises with each recorded phase of any rotation.
std::uint64_t credential_revision(const Facts& facts);

/// Fails with Reason::LedgerOutdated if `agent` has seen a later takeover or rotation than a ledger
/// with this `term` and credential `revision`. Such a ledger would bring back retired credentials.
Result<void> check_ledger_is_current(const protocol::PersistentState& agent, Term term,
                                     std::uint64_t revision);

inline constexpr const char* kOutdatedLedgerAdvice =
    "this ledger is an old copy of Skep's record of the cluster. Use the newest "
    "copy. If that is lost, move .skep/ledger.db* elsewhere and run `skep state adopt`";

}  // namespace skep::coordinator
