// Recovers the credentials that a cluster is using from its nodes' specs, so that an adoption can
// replace them with an ordinary rotation and without an outage.

#pragma once

#include <vector>

#include "coordinator/state/node_snapshot.h"
#include "coordinator/state/state_file.h"

namespace skep::coordinator {

/// Adds the secrets and CA certificates of `agreed`, and each node's certificates, to `state`.
///
/// No node has the key of a CA, so these CAs cannot sign. A CA that no running cluster can be using
/// is left out, and is then generated like that of a new cluster. Fails with
/// Reason::NoStoredSpec if a node lacks a certificate of one of the others.
Result<void> adopt_credentials(const protocol::NodeSpec& agreed,
                               const std::vector<NodeSnapshot>& snapshots, StateFile& state);

/// Applications trust the client CA, so it is kept if its key has survived in `directory`.
void keep_client_authority(const std::string& directory, StateFile& state);

}  // namespace skep::coordinator
