// The rows through which sites learn about each other. See README.md.

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "protocol/mariadb/gtid_position.h"
#include "protocol/report/site_status.h"

namespace skep::agent::site {

using protocol::GtidPosition;
using protocol::Leadership;
using protocol::SiteNumber;

enum class Phase : std::uint8_t {
  Serving,
  Closing,     // A switch has begun.
  Closed,      // No application's write comes after this.
  HandedOver,  // The record names the new primary, which has yet to take over.
  Superseded,  // Only on a former primary, which has not handed over.
};

constexpr protocol::EnumNames<5> enum_names(Phase) {
  return {"serving", "closing", "closed", "handed_over", "superseded"};
}

/// The row of skep.site.
struct Record {
  std::uint64_t version = 0;  // Rises with each write, and is 0 only before the first.
  Leadership leadership{};
  Phase phase = Phase::Serving;
  std::uint64_t request = 0;  // The ID of the last SiteRequest that was taken up.
  SiteNumber highest_number = 0;
  std::string history{};         // Of the primary. Empty while it has yet to take over.
  std::string former_history{};  // Of its predecessor.
  /// The last GTID of each site at the moment when the primary took over. Its own is left out once
  /// its history has changed.
  GtidPosition inherited{};
  Utc inherited_at{};  // The predecessor's last heartbeat.
  Utc heartbeat{};
  bool operator==(const Record&) const = default;
};

/// The row of a skep.site_report_N: what site N last said about itself.
struct Report {
  Leadership leadership{};
  std::uint64_t closed_for = 0;  // The ID of the switch whose phase Closed it has applied.
  /// The position of a site that was promoted is what it has inherited.
  protocol::ReplicaProgress progress{};
  std::string series{};
  std::vector<std::string> addresses{};  // Of its members, as "10.0.8.11:3306".
  std::optional<Duration> age{};         // Unset if the site has never written it.
};

}  // namespace skep::agent::site
