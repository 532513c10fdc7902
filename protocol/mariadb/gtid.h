// MariaDB's global transaction IDs.

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace skep::protocol {

struct Gtid {
  std::uint32_t domain = 0;
  std::uint32_t server_id = 0;
  std::uint64_t sequence = 0;  // Counts within the domain. It is not Galera's seqno.
  bool operator==(const Gtid&) const = default;
};

/// Returns "DOMAIN-SERVER-SEQUENCE".
std::string to_string(const Gtid& gtid);

/// Parses "DOMAIN-SERVER-SEQUENCE". Returns nullopt for anything else, including a list.
std::optional<Gtid> parse_gtid(std::string_view text);

}  // namespace skep::protocol
