#include "coordinator/policy/plan_disk.h"

namespace skep::coordinator {

Result<void> give_disk(Ledger& ledger, const NodeId& node, const std::string& disk, Utc now) {
  std::vector<Entry> entries;
  for (const Intent& one : ledger.intents(IntentKind::DiskGrant)) {
    if (one.node != node || one.state != IntentState::Open) continue;
    entries.emplace_back(End::failed(one, "superseded by a new grant"));
  }
  entries.emplace_back(Begin{{.node = node, .params = DiskGrantIntent{disk}, .at = now}});
  return write(ledger, entries);
}

std::optional<std::string> given_disk(const Record& record, const NodeId& node) {
  const Intent* grant = record.open(IntentKind::DiskGrant, node);
  return grant == nullptr ? std::nullopt : std::optional(grant->as<DiskGrantIntent>().disk);
}

std::optional<Planned> end_gift(const Situation& situation) {
  for (const NodeState& node : situation.fleet.nodes) {
    const Intent* grant = situation.record.open(IntentKind::DiskGrant, node.name);
    if (grant == nullptr) continue;
    // Given on a machine that had an agent, which told its disks: another one is to come.
    if (!situation.record.has(fact::kAgentKey.of(node.name))) {
      return Planned{.entries = {End::failed(*grant, "the machine no longer exists")},
                     .node = node.name,
                     .event = EventKind::DiskNotClaimed,
                     .because = "the machine is gone on which it was given"};
    }
    if (!node.stands(protocol::reconciler::kPartition)) continue;
    const std::string claimed = node.partition_findings().serial;
    const bool taken = claimed == grant->as<DiskGrantIntent>().disk;
    const std::string message = "the node claimed disk " + claimed;
    return Planned{.entries = {taken ? End::done(*grant, message) : End::failed(*grant, message)},
                   .node = node.name,
                   .event = taken ? EventKind::DiskClaimed : EventKind::DiskNotClaimed,
                   .because = "its claim is on disk " + claimed};
  }
  return std::nullopt;
}

}  // namespace skep::coordinator
