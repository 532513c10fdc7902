// The files that mariadb-backup adds to a copy of the data directory.

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "protocol/mariadb/position.h"

namespace skep::backup {

/// Returns the possible names of a file such as "galera_info". MariaDB 11.1 changed their prefix.
std::vector<std::string> info_file_names(std::string_view kind);

/// Parses galera_info, which is "UUID:SEQNO DOMAIN". Returns nullopt unless the position is usable.
std::optional<protocol::Position> parse_galera_info(std::string_view text);

struct BinlogCoordinates {
  std::string file;
  std::uint64_t offset = 0;
  std::string gtids{};
};

/// Parses binlog_info, which is "FILE OFFSET GTIDS".
std::optional<BinlogCoordinates> parse_binlog_info(std::string_view text);

/// Returns whether a file at the top of a restored data directory describes the backup, or the
/// state of the server that had the data before. The next server must not find such a file.
bool is_leftover_file(std::string_view name);

}  // namespace skep::backup
