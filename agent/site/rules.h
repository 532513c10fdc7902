// Decides the role of a site, the gate of a member and the next record. Pure. README.md explains
// why at most one site is writable, unless an operator forces it.

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "agent/clients/site_mark.h"
#include "agent/site/records.h"

namespace skep::agent::site {

/// A switch that has not been handed over by then is given up, and the primary opens again.
inline constexpr Duration kSwitchTimeout{30'000};

/// What one agent knows at one moment.
struct Knowledge {
  // From its own member.
  std::optional<Record> record{};
  SiteMark mark{};
  std::string history{};
  GtidPosition logged{};                   // @@gtid_binlog_pos
  std::optional<Report> partner_report{};  // Only the writer's agent reads it.

  std::size_t members = 1;                 // The number of data members in the spec.
  std::vector<SiteMark> other_marks{};     // Of the others in the Primary Component, a moment ago.
  std::optional<Record> partner_record{};  // As the partner has shown it a moment ago.
  bool partner_is_promoting = false;       // By the mark in that answer.
  /// What the site has applied for good, once its follower has stopped for a promotion.
  std::optional<GtidPosition> final_position{};

  std::uint64_t confirmed_epoch = 0;  // This agent has just stored a Decision that `confirms` it.
  bool spec_is_current = false;       // The coordinator that sent it is connected.
  Duration switching_for{0};          // Since this agent first saw the present switch.
};

/// Returns the leadership with the highest epoch that anything has shown.
Leadership newest_leadership(const protocol::SiteSpec& spec, const Knowledge& known);

protocol::SiteRole role_of(const protocol::SiteSpec& spec, const Knowledge& known);

/// Returns the mark that the agent's own member should have, or nullopt if it should stay as it is.
std::optional<SiteMark> wanted_mark(const protocol::SiteSpec& spec, const Knowledge& known);

struct Decision {
  Record record;          // To be stored unless the row has another version by now.
  bool confirms = false;  // Storing it confirms the site as the primary.
};

/// Returns what the writer's agent should store, apart from the heartbeat.
std::optional<Decision> next_record(const protocol::SiteSpec& spec, const Knowledge& known);

/// Returns the report with which a site shows its copy of the record to another.
Report report_of(const Record& record);

}  // namespace skep::agent::site
