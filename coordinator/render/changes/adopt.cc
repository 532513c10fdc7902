#include "coordinator/render/changes/adopt.h"

namespace skep::coordinator {
namespace {

TableRow snapshot_row(const NodeSnapshot& snapshot) {
  const protocol::PersistentState& state = snapshot.state;
  if (state.cluster.empty()) return {snapshot.node.value, "none"};
  return {snapshot.node.value,
          sanitize(state.cluster.value),
          std::to_string(state.term),
          std::to_string(state.epoch),
          state.state_uuid.empty() ? "-" : short_uuid(sanitize(state.state_uuid)),
          state.highest_seqno < 0 ? "-" : std::to_string(state.highest_seqno)};
}

}  // namespace

std::string adopt_text(const std::string& cluster, const std::vector<NodeSnapshot>& snapshots,
                       const std::vector<NodeId>& unlisted, const Style& style) {
  std::vector<TableRow> rows{{"NODE", "CLUSTER", "TERM", "EPOCH", "STATE UUID", "SEQNO"}};
  for (const NodeSnapshot& snapshot : snapshots) rows.push_back(snapshot_row(snapshot));
  std::string text =
      "State of cluster " + cluster + ", as stored on its nodes:\n\n" + table_text(rows) + "\n";
  text += hanging_text("",
                       "Adoption creates a new ledger and replaces the cluster's credentials. That "
                       "ends with a restart of one node at a time.",
                       style);
  for (const NodeId& node : unlisted) {
    text += hanging_text("Warning: ",
                         node.value +
                             " belongs to the cluster but is not in skep.yaml. Skep will not "
                             "manage it, and the other nodes will stop accepting its certificates.",
                         style);
  }
  return text + "\n";
}

}  // namespace skep::coordinator
