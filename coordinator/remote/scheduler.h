// Lists the scheduled events, and releases those that are held. The agents do the rest
// (agent/routing/README.md).

#pragma once

#include <string>
#include <vector>

#include "coordinator/remote/sql_session.h"
#include "coordinator/render/scheduler.h"

namespace skep::coordinator {

/// Returns the events in the order of their names.
Result<std::vector<ListedEvent>> list_events(const InContainer& member);

/// Has the agents enable or disable those events that are held and have one of `keys`. Each is a
/// value of protocol::kEventKey.
Result<void> release_events(const InContainer& member, const std::vector<std::string>& keys,
                            bool enabled);

/// Enables those of `events` that are held and have one of `names` (DATABASE or DATABASE.EVENT), or
/// any name if there is none. Returns their number. Fails with Code::Invalid for an unknown name.
Result<std::size_t> enable_held_events(const InContainer& member,
                                       const std::vector<ListedEvent>& events,
                                       const std::vector<std::string>& names);

}  // namespace skep::coordinator
