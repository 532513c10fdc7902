// The identity that a coordinator sends to agents with every spec (a node's desired state). Agents
// use it to reject a coordinator that belongs to another cluster or has been superseded. It is
// stored in the ledger, the coordinator's database.

#pragma once

#include "common/ids.h"
#include "common/random.h"
#include "common/result.h"
#include "coordinator/model/ledger/ledger.h"

namespace skep::coordinator {

struct Identity {
  /// Identifies the cluster for its whole life. It consists of 16 random hex digits.
  ClusterId cluster;
  /// Orders the coordinators that have managed the cluster. It starts at 1 and rises when another
  /// one takes over (`skep state import`, `skep state adopt`). Agents reject an older term.
  Term term = 0;
  /// Identifies this copy of the ledger, so that agents can tell apart two coordinators that
  /// imported the same state and have the same term. It consists of 16 random hex digits.
  InstanceId instance;
};

/// Returns the identity stored in `ledger`. If there is none, as in a new in-memory ledger,
/// generates and stores one. Fails with Code::Corrupt if only some of its three parts are stored.
Result<Identity> load_or_create_identity(Ledger& ledger, Random& random);

}  // namespace skep::coordinator
