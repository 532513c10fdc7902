// Reads a member's binlog files while the server writes, rotates and purges them. No file stays
// open between calls, so the reader never holds disk space or keeps the volume busy.

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "agent/backup/binlog/transactions.h"

namespace skep::backup {

/// The start of a binlog file, or the end of a transaction in it.
struct BinlogPosition {
  std::uint32_t file = 0;
  std::uint64_t offset = 0;
  std::string identity{};  // Tells the file from one that has the same name after an SST.
  bool operator==(const BinlogPosition&) const = default;
};

/// Convert between 12 and "mysql-bin.000012".
std::string binlog_name(std::uint32_t file);
std::optional<std::uint32_t> binlog_number(std::string_view name);

/// Returns the numbers of the binlog files in `directory`, newest first.
Result<std::vector<std::uint32_t>> list_binlogs(const std::string& directory);

/// Reads one file from `position`, which moves past each transaction before `visitor` gets it.
/// Fails like read_transactions(), and with Code::NotFound if the file is gone or was replaced.
Result<binlog::Ending> read_binlog(const std::string& directory, BinlogPosition& position,
                                   const binlog::Visitor& visitor);

/// Returns the fingerprint of the cluster's `transaction`, which was read from the start of `file`,
/// with the suffix that only earlier files may reveal. If they are gone, it is returned as it is.
std::string complete_fingerprint(const std::string& directory, std::uint32_t file,
                                 const binlog::Transaction& transaction);

}  // namespace skep::backup
