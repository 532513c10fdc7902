#include "coordinator/policy/recovery/data_differences.h"

#include <algorithm>
#include <map>

#include "common/reasons/health.h"

namespace skep::coordinator {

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
  const bool is_alone = std::ranges::count(groups, *own, &DataGroups::value_type::second) == 1;
  return has_odd_data(state, node) || (is_alone && groups.size() > 1);
}

FactUpdates record_data_report(const ClusterState& state, const DataReport& report) {
  FactUpdates updates{{fact::kDifferingTables, report.tables}};
  for (const NodeId& node : state.facts.nodes_with(fact::kDataGroup))
    updates.unset(fact::kDataGroup.of(node));
  for (const auto& [node, group] : report.groups) {
    // The machine may have been removed during the verification.
    if (state.has(fact::kAgentKey.of(node))) updates.set(fact::kDataGroup.of(node), group);
  }
  return updates;
}

FactUpdates record_resync(const ClusterState& state, const NodeId& node, const NodeId& donor) {
  DataReport report{recorded_data_groups(state), state.get(fact::kDifferingTables)};
  report.groups.erase(node);
  if (const auto group = state.find(fact::kDataGroup.of(donor))) report.groups[node] = *group;
  if (odd_members(report.groups).empty()) report = {};
  FactUpdates updates = record_data_report(state, report);
  // The sentinel check raises this again if members still differ.
  updates.unset(fact::kLatchedCondition.of(to_string(Reason::DataInconsistent)));
  return updates;
}

FactUpdates record_acknowledgement(const ClusterState& state) {
  FactUpdates updates{{fact::kDifferingTables, kUnset}};
  for (const auto& [reason, message] : state.facts.all(fact::kLatchedCondition))
    updates.unset(fact::kLatchedCondition.of(reason));
  return updates;
}

}  // namespace skep::coordinator
