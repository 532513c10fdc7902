// The rows of the routing tables (tables.h).

#pragma once

#include <cstdint>
#include <set>
#include <string>

#include "common/ids.h"

namespace skep::agent::routing {

/// The row of skep.writer.
struct WriterRecord {
  std::uint64_t version = 0;  // 0 if no writer has been chosen yet.
  NodeId writer{};
  std::uint64_t switchover = 0;  // The number of the last switchover request that was carried out.
  bool operator==(const WriterRecord&) const = default;
};

/// The row of skep.monitor_account: which protocol::MonitorLogin the account was last given.
struct AccountRecord {
  std::uint64_t revision = 0;  // 0 if there is no row.
  bool requires_tls = false;
  bool operator==(const AccountRecord&) const = default;
};

/// A row of skep.catalog: the checksums that a node has computed for its member (agent/catalog).
struct CatalogRecord {
  std::string series{};  // "11.8". The checksums of schemas are comparable only within a series.
  std::uint64_t accounts = 0;
  std::uint64_t schemas = 0;
  bool operator==(const CatalogRecord&) const = default;
};

/// A row of skep.handover: what one node's proxy is still waiting for.
struct HandoverRecord {
  /// With an exclusive handover, the last WriterRecord::version for which the writer port has had
  /// no connections to any other member.
  std::uint64_t version = 0;
  /// The addresses of clients that their member should disconnect: "10.77.0.1:40312".
  std::set<std::string> clients{};
  bool forced = false;  // Even in the middle of a transaction.
  bool operator==(const HandoverRecord&) const = default;
};

}  // namespace skep::agent::routing
