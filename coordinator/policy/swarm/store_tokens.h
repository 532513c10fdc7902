// The Consul tokens with which the engines and managers of a classic swarm use the cluster store.
//
// Docker reads its token only when it starts, so these tokens take no part in the online rotation
// of the others. A node's token is derived from the material of Credential::NodeKeys, in the
// version of its Engine certificate's key. Token and certificate thus change in one restart.

#pragma once

#include "coordinator/model/keyring.h"
#include "coordinator/model/policy_input.h"
#include "protocol/spec/store.h"

namespace skep::coordinator {

/// Returns the store's part of the common spec, with the secrets that only servers may receive.
protocol::StoreSpec build_store_spec(const PolicyInput& input, const Keyring& keyring);

/// Derives the token of `node`, and removes those secrets unless it is a Consul server.
void restrict_store_spec(const ClusterState& state, const NodeState& node,
                         protocol::StoreSpec& store);

}  // namespace skep::coordinator
