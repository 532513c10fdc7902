// The kind of swarm that is in force. It can differ from skep.yaml until `skep rebuild` has run.

#pragma once

#include "coordinator/config/config.h"
#include "coordinator/model/ledger/facts.h"

namespace skep::coordinator {

/// Returns the kind that the nodes were set up for, or the one in skep.yaml for a new cluster.
inline protocol::SwarmKind swarm_kind(const Config& config, const Facts& facts) {
  return facts.find(fact::kSwarmKind).value_or(config.swarm);
}

}  // namespace skep::coordinator
