// What the health checks pass on from one run to the next. See coordinator/health/README.md.

#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "common/ids.h"
#include "common/reason.h"
#include "common/time.h"
#include "protocol/report/health.h"

namespace skep::coordinator {

struct ConditionAge {
  NodeId node;  // Empty if the condition is about the whole cluster.
  ReasonCode reason = Reason::None;
  std::string subject;
  Duration age{0};  // For how long runs had observed the condition by `seen_at`.
  Utc seen_at{};

  bool operator==(const ConditionAge&) const = default;
};

struct UsageRecord {
  Duration age{0};  // At TrendHistory::saved_at.
  Bytes used;

  bool operator==(const UsageRecord&) const = default;
};

struct VolumeHistory {
  std::string name;
  protocol::Volume latest;
  /// Oldest first: a record for each minute of the last hour, and for each hour of the last week.
  std::vector<UsageRecord> recent;
  std::vector<UsageRecord> hourly;

  bool operator==(const VolumeHistory&) const = default;
};

/// The part of a node's Trend that takes long to collect.
struct TrendHistory {
  Utc saved_at{};
  /// The member's Galera view if that had not changed recently, and otherwise 0.
  std::uint64_t settled_view = 0;
  std::vector<VolumeHistory> volumes;

  bool operator==(const TrendHistory&) const = default;
};

}  // namespace skep::coordinator
