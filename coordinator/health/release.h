// Knows which releases of MariaDB have a critical security flaw, or get no more fixes.

#pragma once

#include <string_view>
#include <vector>

#include "coordinator/model/nodes/fleet.h"
#include "coordinator/model/view/condition.h"

namespace skep::coordinator {

/// Returns errors with Reason::ServerVulnerable or Reason::ServerEndOfLife. `version` is a release,
/// such as "11.4.5-MariaDB", or only a series, which can have no known flaw. Any other text, and a
/// series that is newer than this table, gives nothing.
std::vector<Error> find_release_problems(std::string_view version, Utc now);

/// Judges the configured image by its tag, or else by the configured series.
std::vector<Error> find_image_problems(const protocol::GaleraSpec& galera, Utc now);

/// Judges the server that the node runs.
void check_server_release(const NodeState& node, Utc now, Conditions& conditions);

}  // namespace skep::coordinator
