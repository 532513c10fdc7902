// The binary log that every member writes while backups archive it. The measurements behind these
// settings are in agent/reconcilers/galera/member/binlog.md.

#pragma once

#include <cstdint>
#include <string_view>

namespace skep::protocol {

/// The files are mysql-bin.NNNNNN and mysql-bin.index, in the data directory.
inline constexpr std::string_view kBinlogName = "mysql-bin";

// These numbers are the same on all members, and unlike those of a typical import source.

inline constexpr std::uint32_t kClusterServerId = 7000;
/// The GTID domain of the transactions that Galera replicates.
inline constexpr std::uint32_t kClusterGtidDomain = 700;
/// The GTID domain of statements that ran on one member only. They are not archived.
inline constexpr std::uint32_t kLocalGtidDomain = 701;

}  // namespace skep::protocol
