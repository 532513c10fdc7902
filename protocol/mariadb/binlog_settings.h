// The binary log that every member writes while backups archive it. The measurements behind these
// settings are in agent/reconcilers/galera/member/binlog.md.

#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

namespace skep::protocol {

/// The files are mysql-bin.NNNNNN and mysql-bin.index, in the data directory.
inline constexpr std::string_view kBinlogName = "mysql-bin";

/// Tells apart the clusters that replicate from each other. It is 0 unless the cluster was seeded
/// as a replica. A former primary is seeded with a new number, so that it reuses none of its GTIDs.
using SiteNumber = std::uint32_t;
inline constexpr SiteNumber kMaxSiteNumber = 999;

/// These numbers are the same on all members, and unlike those of a typical import source. A
/// rolling restart cannot change them.
struct BinlogIdentity {
  std::uint32_t server_id = 0;
  std::uint32_t domain = 0;  // The GTID domain of the transactions that Galera replicates.
  /// The GTID domain of statements that ran on one member only. They are not archived.
  std::uint32_t local_domain = 0;
};

constexpr BinlogIdentity binlog_identity(SiteNumber site) {
  return {.server_id = 7000 + site, .domain = 700 + 2 * site, .local_domain = 701 + 2 * site};
}

/// Returns the site that has `domain` as its BinlogIdentity::domain, if any can.
constexpr std::optional<SiteNumber> site_of_domain(std::uint32_t domain) {
  const std::uint32_t first = binlog_identity(0).domain;
  if (domain < first || domain > binlog_identity(kMaxSiteNumber).domain || domain % 2 != first % 2)
    return std::nullopt;
  return (domain - first) / 2;
}

}  // namespace skep::protocol
