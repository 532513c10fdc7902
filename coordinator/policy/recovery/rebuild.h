// `skep rebuild`: a `skep down` that also erases the state of Docker and Consul on every node,
// followed by a `skep up`.
//
// Once it is recorded, any command that finishes the teardown also finishes the erasure. Otherwise
// some Consul servers would start with the old Raft state, and others without it.

#pragma once

#include <optional>

#include "coordinator/model/view/view.h"
#include "coordinator/policy/plan.h"

namespace skep::coordinator {

/// Returns why the ledger and skep.yaml allow no rebuild, or nullopt if they do.
std::optional<Error> find_rebuild_conflict(const PolicyInput& input);

/// Like find_rebuild_conflict(), but also returns Reason::NodeUnreachable unless all nodes are
/// online. Docker, Consul and MariaDB may be in any state.
std::optional<Error> find_rebuild_obstacle(const PolicyInput& input);

/// Returns the facts that turn a teardown into the requested rebuild. All nodes must be online.
FactUpdates begin_erasure(const PolicyInput& input);

/// Returns the changes that forget the erased state, and that put into force those settings of
/// skep.yaml that need an erasure.
FactUpdates facts_after_erasure(const Config& config, const Facts& facts);

/// Returns the facts to record when a teardown is complete, with or without an erasure.
FactUpdates end_erasure(const PolicyInput& input);

/// Records the end of a rebuild once the nodes are serving again.
std::optional<Decision> end_rebuild(const PolicyInput& input);

RebuildView build_rebuild_view(const PolicyInput& input);

}  // namespace skep::coordinator
