// Which members a comparison of their rows has found to differ.

#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "common/ids.h"
#include "protocol/encoding/fields.h"

namespace skep::coordinator {

/// Members with the same number hold the same data. Those in group 0, which may be empty, agree
/// with the majority about every table.
using DataGroups = std::map<NodeId, std::uint64_t>;

/// Both fields are empty if all members hold the same data.
struct DataReport {
  DataGroups groups{};
  std::string tables{};  // For display: "shop.items, shop.orders and 3 more".
  bool operator==(const DataReport&) const = default;
};

void fields(protocol::Is<DataReport> auto& m, auto&& f) {
  f("groups", m.groups);
  f("tables", m.tables);
}

}  // namespace skep::coordinator
