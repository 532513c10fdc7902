// The SQL with which the agent observes and changes the scheduled events of its own member.

#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "agent/effects/effect.h"
#include "protocol/spec/node_spec.h"

namespace skep::agent::routing {

/// What an event needs on this member.
enum class EventNeed : std::uint8_t {
  Record,   // This member knows its status, and skep.event_status does not.
  Enable,   // The table says so.
  Disable,  // Likewise.
  Nothing,  // It is listed because it is overdue.
  Held,     // See protocol::is_held_event().
};

struct ScheduledEvent {
  EventNeed need{};
  std::string database;
  std::string name;
  std::string definer;        // "app@%", or "role@".
  std::int64_t modified = 0;  // In seconds since 1970. The same on all members.
  std::string character_set;
  std::string collation;
  bool overdue = false;  // It is or will be enabled, is to run once, and its time has passed.
};

/// Selects up to 100 events that need something, those that are held last.
RunSql select_events(const protocol::NodeSpec& spec);
std::vector<ScheduledEvent> parse_events(const Rows& rows);

/// Stores the statuses of all events that need EventNeed::Record, and forgets dropped events.
RunSql record_events(const protocol::NodeSpec& spec);

/// Returns statements for a session that changes only this member.
RunSql change_locally(std::vector<std::string> statements);

/// Returns a statement for change_locally() that changes nothing but the event's status. It has no
/// effect if the event has been altered since, or, with `only_while_off`, if the scheduler is on.
std::string set_event_status(const ScheduledEvent& event, bool enabled, bool only_while_off);

/// Starts the scheduler, unless the cluster has a later writer record than `version`.
RunSql start_scheduler(const protocol::NodeSpec& spec, std::uint64_t version);

/// Also works outside the Primary component. With `kill`, it ends the runs that are in progress.
RunSql stop_scheduler(bool kill);

}  // namespace skep::agent::routing
