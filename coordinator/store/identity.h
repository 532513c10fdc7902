// The identity that a coordinator presents to agents.

#pragma once

#include "common/ids.h"
#include "common/random.h"
#include "common/result.h"
#include "coordinator/model/ledger.h"

namespace skep::coordinator {

struct Identity {
  ClusterId cluster;  // 16 hex digits
  Term term = 0;
  InstanceId instance;  // 16 hex digits
};

/// Returns the ledger's identity, creating it first if there is none (as in a memory ledger).
/// Fails with Code::Corrupt if it is incomplete.
Result<Identity> load_or_create_identity(Ledger& ledger, Random& random);

}  // namespace skep::coordinator
