// Galera replication positions and view identifiers.

#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace skep::protocol {

/// The state UUID that Galera reports for a node without a replication history.
inline constexpr std::string_view kZeroUuid = "00000000-0000-0000-0000-000000000000";

/// A point in a Galera replication history.
struct Position {
  std::string uuid;         // Identifies the history.
  std::int64_t seqno = -1;  // The last committed write set, or -1 if it is unknown.

  /// Returns true if a cluster can be bootstrapped from this position.
  bool usable() const { return uuid != kZeroUuid && seqno >= 0; }
  bool operator==(const Position&) const = default;
};

/// Returns true for a UUID in canonical form: 36 characters, lower-case hexadecimal.
bool is_uuid(std::string_view text);

/// Returns "UUID:SEQNO".
std::string to_string(const Position& position);

/// Parses "UUID:SEQNO". Returns nullopt for anything else, including surrounding white space.
std::optional<Position> parse_position(std::string_view text);

/// Returns the first "UUID:SEQNO" that `mariadbd --wsrep-recover` reports in `log`, or "". The GTID
/// that may follow is left out, because it is not reliable (binlog.md).
std::string recovered_position_text(std::string_view log);

/// The last Primary view (membership with a quorum) that a member saved in its gvwstate.dat.
struct SavedView {
  std::uint64_t number = 0;
  std::string uuid;  // Together with `number`, identifies the view.
  std::size_t members = 0;
  auto operator<=>(const SavedView&) const = default;
};

}  // namespace skep::protocol
