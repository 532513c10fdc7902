// Checksums of a member's accounts and schemas, which the coordinator compares (agent/catalog).

#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "common/time.h"

namespace skep::protocol {

/// Limits the size of a health sample. Further objects are compared, but cannot be named.
inline constexpr std::size_t kMaxCatalogObjects = 500;

/// The seqnos from `first` to `last`, inclusive. Empty if `last` is lower.
struct SeqnoRange {
  std::int64_t first = 0;
  std::int64_t last = -1;
  bool operator==(const SeqnoRange&) const = default;
};

/// Describes either all accounts or all schemas.
struct CatalogDigest {
  std::uint64_t checksum = 0;  // Of all objects.
  /// Checksums of the first kMaxCatalogObjects by name: "account app@%", "table shop.orders".
  std::map<std::string, std::uint64_t> objects{};
  /// Recent positions at which the member had exactly these objects, oldest first.
  std::vector<SeqnoRange> valid{};
  bool operator==(const CatalogDigest&) const = default;
};

struct TableList {
  std::uint32_t count = 0;
  std::vector<std::string> names{};  // The first few, such as "shop.orders".
  bool operator==(const TableList&) const = default;
};

struct Catalog {
  std::string series;  // The release series and the revision of the queries, such as "11.8/2".
  CatalogDigest accounts{};
  CatalogDigest schemas{};
  TableList not_innodb{};
  TableList without_primary_key{};
  Duration age{0};               // The time since all of this was last known to be current.
  std::string server_version{};  // "11.8.10-MariaDB-log"
  bool operator==(const Catalog&) const = default;
};

}  // namespace skep::protocol
