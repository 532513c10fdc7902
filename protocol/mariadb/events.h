// What the coordinator and the agents must agree on about scheduled events.
// agent/routing/README.md explains how they come to run on one member.

#pragma once

#include <string>
#include <vector>

namespace skep::protocol {

/// Returns whether GaleraSpec::settings turn event_scheduler on.
bool wants_event_scheduler(const std::vector<std::string>& settings);

/// The key of the event `e` in the table skep.event_status.
inline constexpr const char* kEventKey = "MD5(CONCAT(HEX(e.db), '.', HEX(e.name)))";

/// Returns a FROM clause with each event as `e`, and its row in skep.event_status, if any, as `s`.
std::string events_with_status();

/// Returns the condition that `e` is *held*: it is off, but neither has a user disabled it, nor are
/// the agents about to enable it. `cluster` is an SQL expression for the cluster's state UUID.
std::string is_held_event(const std::string& cluster);

/// Returns a statement that records the present definitions of the events that meet `condition` as
/// `enabled` or not. Both are SQL expressions about `e` and `s`. The agents then give these events
/// that status on all members.
std::string record_event_status(const std::string& cluster, const std::string& enabled,
                                const std::string& condition);

}  // namespace skep::protocol
