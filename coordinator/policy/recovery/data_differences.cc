// Which members are known to hold different rows?
//
// For each table that differs, the ledger divides the members into numbered groups that agree with
// each other. Group 0 agreed with the majority when the table was compared. Two members are in the
// same overall group only if they agree about every table. The record keeps possibly unique rows
// from being destroyed, so an acknowledgement silences the alert but does not erase the groups.

#include "coordinator/policy/recovery/data_differences.h"

#include <algorithm>
#include <map>
#include <utility>

#include "common/reasons/health.h"
#include "common/strings.h"

namespace skep::coordinator {
namespace {

constexpr std::size_t kMaxTableDifferences = 100;
constexpr std::size_t kMaxNamedDifferences = 5;

bool is_resolved(const TableDifference& difference) {
  return odd_members(difference.groups).empty();
}

/// Leaves two members in one of `groups` only if they are in one of `by` as well. A member keeps
/// the number 0 only if it has it in both. One that is not listed counts as 0.
void split_groups(const DataGroups& by, DataGroups& groups) {
  std::map<std::pair<std::uint64_t, std::uint64_t>, std::uint64_t> numbers{{{0, 0}, 0}};
  for (const auto& [node, group] : by) groups.try_emplace(node, 0);
  for (auto& [node, group] : groups) {
    const std::uint64_t other = by.contains(node) ? by.at(node) : 0;
    group = numbers.try_emplace({group, other}, numbers.size()).first->second;
  }
}

std::string list_tables(const TableDifferences& differences) {
  std::vector<std::string> names;
  for (const TableDifference& difference : differences) {
    if (names.size() == kMaxNamedDifferences)
      return join(names, ", ") + " and " + std::to_string(differences.size() - names.size()) +
             " more";
    names.push_back(difference.table.table.empty() ? "some tables"
                                                   : printable_name(difference.table));
  }
  return join(names, ", ");
}

}  // namespace

std::vector<NodeId> odd_members(const DataGroups& groups) {
  std::map<std::uint64_t, std::size_t> sizes;
  std::uint64_t reference = 0;
  for (const auto& [node, group] : groups) {
    if (2 * ++sizes[group] > groups.size()) reference = group;
  }
  std::vector<NodeId> odd;
  for (const auto& [node, group] : groups) {
    if (group != reference) odd.push_back(node);
  }
  return odd;
}

DataGroups recorded_data_groups(const ClusterState& state) {
  DataGroups groups;
  for (const NodeId& node : state.facts.nodes_with(fact::kDataGroup))
    groups[node] = state.get(fact::kDataGroup.of(node));
  return groups;
}

bool has_odd_data(const ClusterState& state, const NodeId& node) {
  return std::ranges::count(odd_members(recorded_data_groups(state)), node) > 0;
}

bool has_unique_rows(const ClusterState& state, const NodeId& node) {
  const auto own = state.find(fact::kDataGroup.of(node));
  if (!own) return false;
  const DataGroups groups = recorded_data_groups(state);
  // Even a member that is not odd can have the only copy, as when one of two members differs.
  const bool is_alone = std::ranges::count(groups, *own, &DataGroups::value_type::second) == 1;
  return has_odd_data(state, node) || (is_alone && groups.size() > 1);
}

TableDifferences recorded_differences(const ClusterState& state) {
  const DataGroups members = recorded_data_groups(state);
  TableDifferences differences = state.get(fact::kTableDifferences);
  // A ledger of Skep 1.0 has only the overall groups. Treat them as one table without a name.
  if (differences.empty()) differences.push_back({.groups = members});
  for (TableDifference& difference : differences)
    std::erase_if(difference.groups,
                  [&](const auto& entry) { return !members.contains(entry.first); });
  std::erase_if(differences, is_resolved);
  return differences;
}

void add_difference(TableDifference difference, TableDifferences& differences) {
  const auto find = [&] {
    return std::ranges::find(differences, difference.table, &TableDifference::table);
  };
  if (find() == differences.end() && differences.size() >= kMaxTableDifferences) {
    // Beyond the limit, forget the table's name, but not which members differ.
    difference.table = {};
    if (find() != differences.end()) split_groups(find()->groups, difference.groups);
  }
  if (find() == differences.end()) return differences.push_back(std::move(difference));
  *find() = std::move(difference);
}

FactUpdates record_differences(const ClusterState& state, TableDifferences differences,
                               bool raise) {
  std::erase_if(differences, is_resolved);
  DataGroups groups;
  for (const TableDifference& difference : differences) split_groups(difference.groups, groups);
  const bool raised = raise || state.has(fact::kDifferingTables);
  FactUpdates updates{{fact::kDifferingTables, raised ? list_tables(differences) : ""},
                      {fact::kTableDifferences, differences}};
  for (const NodeId& node : state.facts.nodes_with(fact::kDataGroup))
    updates.unset(fact::kDataGroup.of(node));
  for (const auto& [node, group] : groups) {
    // The machine may have been removed during the verification.
    if (state.has(fact::kAgentKey.of(node))) updates.set(fact::kDataGroup.of(node), group);
  }
  return updates;
}

FactUpdates record_resync(const ClusterState& state, const NodeId& node, const NodeId& donor) {
  TableDifferences differences = recorded_differences(state);
  for (auto& [table, groups] : differences) {
    groups.erase(node);
    if (groups.contains(donor)) groups[node] = groups.at(donor);
  }
  FactUpdates updates = record_differences(state, std::move(differences));
  updates.unset(fact::kCorruptTable.of(node));
  // The sentinel check raises this again if members still differ.
  updates.unset(fact::kLatchedCondition.of(to_string(Reason::DataInconsistent)));
  return updates;
}

bool share_a_seqno(const protocol::CatalogDigest& a, const protocol::CatalogDigest& b) {
  return std::ranges::any_of(a.valid, [&](const protocol::SeqnoRange& x) {
    return std::ranges::any_of(b.valid, [&](const protocol::SeqnoRange& y) {
      return std::max(x.first, y.first) <= std::min(x.last, y.last);
    });
  });
}

FactUpdates record_acknowledgement(const ClusterState& state) {
  FactUpdates updates{{fact::kDifferingTables, kUnset}};
  for (const auto& [reason, message] : state.facts.all(fact::kLatchedCondition))
    updates.unset(fact::kLatchedCondition.of(reason));
  return updates;
}

}  // namespace skep::coordinator
