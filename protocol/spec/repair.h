// The task that makes one table the same on all members (agent/tasks/repair/README.md).

#pragma once

#include <algorithm>
#include <cstdint>
#include <string>
#include <vector>

#include "common/ids.h"
#include "common/machine_name.h"
#include "common/result.h"
#include "common/units.h"
#include "protocol/spec/checksums.h"

namespace skep::protocol {

enum class RepairPhase : std::uint8_t {
  Block,    // Checks that the table can be repaired, and blocks writes to it.
  Save,     // Copies this member's rows to its saved_rows() table.
  Rewrite,  // Replaces the rows with those that the source has saved.
  Unblock,
  Undo,  // Before Rewrite: like Unblock, and drops the saved rows.
};

constexpr EnumNames<5> enum_names(RepairPhase) {
  return {"block", "save", "rewrite", "unblock", "undo"};
}

struct RepairRequest {
  std::uint64_t id = 0;  // Of the operation.
  RepairPhase phase = RepairPhase::Block;
  TableName table{};
  NodeId source{};
  std::vector<NodeId> members{};  // Including the source.
  Bytes free_space{};             // What the fullest member can spare.
  bool operator==(const RepairRequest&) const = default;
};

void fields(Is<RepairRequest> auto& m, auto&& f) {
  f("id", m.id);
  f("phase", m.phase);
  f("table", m.table);
  f("source", m.source);
  f("members", m.members);
  f("free_space", m.free_space);
}

inline constexpr const char* kRepairDatabase = "skep_repair";

/// Returns the replicated table that keeps what `node` had before a repair: skep_repair.r12_sw2.
inline TableName saved_rows(std::uint64_t id, const NodeId& node) {
  constexpr std::size_t kMaxTableName = 64;
  const std::string prefix = "r" + std::to_string(id) + "_";
  const std::string name = configured_name(node).value;
  const std::size_t excess = std::max(prefix.size() + name.size(), kMaxTableName) - kMaxTableName;
  return {kRepairDatabase, prefix + name.substr(excess)};
}

/// Returns a Reason::TableNotRepairable refusal that suggests a resync from `source` instead.
Error repair_refusal(const TableName& table, const NodeId& source, const std::string& obstacle);

}  // namespace skep::protocol
