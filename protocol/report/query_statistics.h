// Which kinds of statement have cost a member the most, from its performance_schema.

#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "common/time.h"

namespace skep::protocol {

/// The length of the ranking by each measure.
inline constexpr std::size_t kRankedDigests = 15;
inline constexpr std::size_t kMaxDigestBytes = 500;

/// The totals of all statements that differ only in their literals.
struct QueryDigest {
  std::string id{};        // Equal on members of the same MariaDB version.
  std::string database{};  // The default database. Empty if there is none, or it is unknown.
  std::string text{};      // With "?" for each literal. A long one lacks its middle.
  std::uint64_t calls = 0;
  std::uint64_t time_us = 0;
  std::uint64_t rows_examined = 0;
  bool operator==(const QueryDigest&) const = default;
};

struct QueryStatistics {
  Duration period{0};  // About five minutes, or less after a start.
  std::uint64_t total_time_us = 0;
  std::vector<QueryDigest> digests{};  // The result of top_digests().
  /// The number of applications' statements in about the last ten seconds, and that time.
  std::uint64_t recent_calls = 0;
  Duration recent_period{0};
  bool operator==(const QueryStatistics&) const = default;
};

/// Returns those that are among the first kRankedDigests by any measure, ordered by time.
inline std::vector<QueryDigest> top_digests(std::vector<QueryDigest> all) {
  std::vector<QueryDigest> top;
  for (const auto measure :
       {&QueryDigest::calls, &QueryDigest::rows_examined, &QueryDigest::time_us}) {
    std::ranges::stable_sort(all, std::greater{}, measure);
    for (std::size_t i = 0; i < std::min(all.size(), kRankedDigests); ++i) {
      if (std::ranges::count(top, all[i]) == 0) top.push_back(all[i]);
    }
  }
  std::ranges::stable_sort(top, std::greater{}, &QueryDigest::time_us);
  return top;
}

}  // namespace skep::protocol
