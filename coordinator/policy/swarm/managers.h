// Decides which nodes of a classic swarm run a manager, and what they need for that.

#pragma once

#include "coordinator/model/policy_input.h"

namespace skep::coordinator {

/// Returns whether the cluster is a classic swarm whose servers run managers.
bool runs_managers(const Config& config, const Facts& facts);

/// Sets `spec.manager`, and adds the archive or the login for its image to `spec.image_sources`.
void add_manager_spec(const Config& config, const NodeState& node, protocol::NodeSpec& spec);

/// Returns whether the node's Engine certificate must also authenticate a client. Such a
/// certificate gives root on every node, and changing it restarts Docker.
bool is_engine_client(const PolicyInput& input, const NodeState& node);

/// Returns whether a manager is about to start, and has not failed. `skep up` waits for a limited
/// time, because it may still have to deliver the image.
bool is_manager_starting(const NodeState& node);

}  // namespace skep::coordinator
