// Chooses and records the one node that creates something for all: the swarm, or the overlay.

#pragma once

#include <string>
#include <string_view>

#include "coordinator/policy/plan.h"

namespace skep::coordinator {

/// Returns the first online server (model/nodes/servers.h) that has reached `stage`, or null.
const NodeState* first_server_at(const PolicyInput& input, protocol::Stage stage);

/// Returns whether every server is online, has run `reconciler` for its current spec, and satisfies
/// `finding`.
bool all_servers_report(const Fleet& fleet, std::string_view reconciler,
                        bool (*finding)(const NodeState&));

/// Returns whether `creation` is null, or its node was removed before it finished.
bool needs_new_intent(const PolicyInput& input, const Intent* creation);

/// Opens the intent `params` for `node`, and closes that of any earlier creator.
Decision begin_creation(const PolicyInput& input, const IntentParams& params, EventKind event,
                        const NodeState& node, std::string message);

}  // namespace skep::coordinator
