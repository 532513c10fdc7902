// What a node knows about its cluster's part in a pairing (protocol/spec/site.h).

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/ids.h"
#include "common/time.h"
#include "protocol/spec/site.h"

namespace skep::protocol {

/// Only a Primary accepts applications' writes.
enum class SiteRole : std::uint8_t {
  Unknown,  // The table skep.site cannot be read, or has no row yet.
  Primary,
  Unconfirmed,  // It was the primary before a full outage, and has yet to hear from its partner.
  Switching,    // It is the primary, and has closed in order to hand that role over.
  Replica,
  Promoting,   // It applies what it has received, and then becomes the primary.
  Superseded,  // Its partner was promoted by force. It may have transactions that the partner
               // lacks.
};

constexpr EnumNames<7> enum_names(SiteRole) {
  return {"unknown", "primary", "unconfirmed", "switching", "replica", "promoting", "superseded"};
}

/// How a replica follows. Of the nodes' states, the last in this list is the cluster's.
enum class FollowState : std::uint8_t {
  Waiting,  // The member is not the follower, or has yet to connect.
  Blocked,  // The agent's own statements fail.
  Following,
  Stopped,            // It has reached SiteSpec::stop_before.
  SourceUnreachable,  // It continues by itself when the source is back.
  CannotApply,        // A transaction has failed. Nobody follows until the operator resumes.
  // After these, the replica must be seeded again.
  PositionUnknown,  // The data is not the seed's, or no member can tell which transaction is next.
  BinlogsMissing,   // No member of the source has the next transaction any more.
  HistoryChanged,   // The source was restored, or has given up transactions.
};

constexpr EnumNames<9> enum_names(FollowState) {
  return {
      "waiting",      "blocked",          "following",       "stopped",        "source_unreachable",
      "cannot_apply", "position_unknown", "binlogs_missing", "history_changed"};
}

/// A replica's progress, as the replica itself sees it or as it has reported it to its source.
struct ReplicaProgress {
  FollowState state = FollowState::Waiting;
  std::string position{};         // The GTIDs that it has applied.
  std::optional<Duration> lag{};  // Includes the delay. It keeps growing without a link.
  Duration delay{0};
  bool differs = false;  // See SiteSpec::differs.
  bool operator==(const ReplicaProgress&) const = default;
};

void fields(Is<ReplicaProgress> auto& m, auto&& f) {
  f("state", m.state);
  f("position", m.position);
  f("lag_ms", m.lag);
  f("delay_ms", m.delay);
  f("differs", m.differs);
}

/// The last report of a paired site that follows this one.
struct ReplicaReport {
  SiteNumber number = 0;
  std::optional<Duration> age{};  // Unset if it has never reported.
  ReplicaProgress progress{};
  std::string series{};  // Of MariaDB, such as "11.8".
  bool operator==(const ReplicaReport&) const = default;
};

void fields(Is<ReplicaReport> auto& m, auto&& f) {
  f("number", m.number);
  f("age_ms", m.age);
  f("progress", m.progress);
  f("series", m.series);
}

struct SiteStatus {
  SiteRole role = SiteRole::Unknown;
  bool writable = false;  // This node's member accepts applications' writes.
  Leadership leadership{};
  SiteNumber highest_number = 0;   // Of all sites that were ever paired with any of these.
  std::uint64_t last_request = 0;  // The ID of the last SiteRequest that was taken up.
  /// The GTIDs that the primary had when it took over, and the former primary's time at the last of
  /// them, to within a second. They are empty in the first epoch.
  std::string inherited{};
  Utc inherited_at{};
  Utc data_as_of{};  // The primary's time at its last heartbeat that this member has.

  /// Set unless the site is the primary.
  std::optional<ReplicaProgress> progress{};
  NodeId follower{};              // For display. Empty while there is none.
  std::string source_series{};    // Empty unless this node is in contact with the source.
  std::string source_timeline{};  // Its state UUID. Empty in the same case.
  std::string error{};  // For display: why it does not follow, or cannot reach its partner.

  std::vector<ReplicaReport> replicas{};  // One for each paired site other than its source.
  std::vector<std::string> sequences{};   // A few of the site's, as DATABASE.NAME.
  /// The same for the procedures whose definer may write on a closed member.
  std::vector<std::string> privileged_procedures{};
  bool operator==(const SiteStatus&) const = default;
};

void fields(Is<SiteStatus> auto& m, auto&& f) {
  f("role", m.role);
  f("writable", m.writable);
  f("leadership", m.leadership);
  f("highest_number", m.highest_number);
  f("last_request", m.last_request);
  f("inherited", m.inherited);
  f("inherited_at", m.inherited_at);
  f("data_as_of", m.data_as_of);
  f("progress", m.progress);
  f("follower", m.follower);
  f("source_series", m.source_series);
  f("source_timeline", m.source_timeline);
  f("error", m.error);
  f("replicas", m.replicas);
  f("sequences", m.sequences);
  f("privileged_procedures", m.privileged_procedures);
}

}  // namespace skep::protocol
