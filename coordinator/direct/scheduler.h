// Lists the scheduled events, and releases those that are held. The agents do the rest
// (agent/routing/README.md).

#pragma once

#include <string>
#include <vector>

#include "coordinator/direct/sql_session.h"
#include "coordinator/render/scheduler.h"

namespace skep::coordinator {

/// Returns the events in the order of their names.
Result<std::vector<ListedEvent>> list_events(const InContainer& member);

/// Has the agents enable or disable those events that are held and have one of `keys`. Each is a
/// value of protocol::kEventKey.
Result<void> release_events(const InContainer& member, const std::vector<std::string>& keys,
                            bool enabled);

}  // namespace skep::coordinator
