// A position in a binary log, as in @@gtid_binlog_pos. Pure.

#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

#include "common/result.h"

namespace skep::protocol {

struct GtidPosition {
  struct Last {
    std::uint32_t server = 0;
    std::uint64_t sequence = 0;
    bool operator==(const Last&) const = default;
  };
  std::map<std::uint32_t, Last> domains;

  /// Parses "0-1-5,2-1-9", or "" for an empty log. Of several GTIDs in one domain, the highest
  /// counts. Fails with Code::Corrupt.
  static Result<GtidPosition> parse(std::string_view list);
  std::string text() const;

  /// Returns how many transactions of `target` come after this position.
  std::uint64_t distance_to(const GtidPosition& target) const;
  /// Moves each domain forward to its GTID in `other`, if that is higher.
  void advance_to(const GtidPosition& other);
  bool operator==(const GtidPosition&) const = default;
};

}  // namespace skep::protocol
