// How members rejoin during an upgrade, while the cluster has two release series of MariaDB.
//
// A donor refuses an SST to another series, and a member of the old series cannot join at all once
// only the new one is serving (galera.md 11).

#pragma once

#include <optional>
#include <vector>

#include "coordinator/policy/plan.h"

namespace skep::coordinator {

/// Returns the other data nodes of the node's series. Empty if all of them have that series.
std::vector<NodeId> preferred_donors(const PolicyInput& input, const NodeId& node);

/// Moves a stopped member to the series of the serving members, if none of them has its own. It
/// moves to an older series only if it has no database.
std::optional<Decision> follow_serving_series(const PolicyInput& input);

/// Returns what the operator must do if the node keeps failing to start, and only members of an
/// older series are serving.
std::optional<Error> check_donor_series(const PolicyInput& input, const NodeState& node);

}  // namespace skep::coordinator
