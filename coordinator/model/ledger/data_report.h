// Which members a comparison of their rows has found to differ.

#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include "common/ids.h"
#include "protocol/encoding/fields.h"
#include "protocol/spec/checksums.h"

namespace skep::coordinator {

/// Members with the same number hold the same data. Those in group 0, which may be empty, agree
/// with the majority about every table.
using DataGroups = std::map<NodeId, std::uint64_t>;

struct TableDifference {
  /// Empty for the tables that exceed the ledger's limit, or that Skep 1.0 has found.
  protocol::TableName table{};
  DataGroups groups{};
  bool operator==(const TableDifference&) const = default;
};

void fields(protocol::Is<TableDifference> auto& m, auto&& f) {
  f("table", m.table);
  f("groups", m.groups);
}

using TableDifferences = std::vector<TableDifference>;

}  // namespace skep::coordinator
