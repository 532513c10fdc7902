// What a node's MariaDB server is doing now. packaging/docs/monitoring.md explains the figures.

#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "common/time.h"
#include "protocol/report/workload.h"

namespace skep::coordinator {

/// Rates and ratios cover about the last ten seconds. An unset figure is unknown, for example
/// because the server has only just started.
struct DatabaseView {
  std::optional<double> queries_per_second;
  /// Write transactions that originated on this member.
  std::optional<double> commits_per_second;
  std::uint32_t connections = 0;
  std::optional<std::uint32_t> max_connections;
  std::uint32_t running_threads = 0;
  /// The fraction of the time (0 to 1) in which any member's flow control held back writes.
  std::optional<double> flow_control_paused;
  /// This is the slow member that the others are waiting for (Reason::MemberSlow).
  bool slow = false;
  std::uint32_t receive_queue = 0;  // In write sets.
  std::uint32_t send_queue = 0;
  std::optional<double> conflicts_per_second;
  std::optional<double> buffer_pool_used;       // From 0 to 1.
  std::optional<double> buffer_pool_hit_ratio;  // From 0 to 1. Unset if no page was requested.
  std::optional<Duration> longest_transaction;  // Zero if no client has one open.
  /// How long another member could be away, at the recent write rate, and still get an incremental
  /// state transfer (IST) from this one. At most kMaxIstWindow.
  std::optional<Duration> ist_window;
  /// The longest-running client statements, longest first. Their text is untrusted.
  std::vector<protocol::RunningStatement> statements;
};

/// The IST window of a cluster with few writes. It means "at least this long".
inline constexpr Duration kMaxIstWindow{std::chrono::hours(24)};

}  // namespace skep::coordinator
