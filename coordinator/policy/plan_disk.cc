#include "coordinator/policy/plan_disk.h"

namespace skep::coordinator {

Result<void> give_disk(Ledger& ledger, const NodeId& node, const std::string& disk, Utc now) {
  std::vector<Entry> entries;
  for (const Intent& one : ledger.intents(kDiskIntent)) {
    if (one.node != node || one.state != IntentState::Begun) continue;
    entries.emplace_back(End{kDiskIntent, node, one.detail, IntentState::Failed, "given anew"});
  }
  entries.emplace_back(Begin{{.kind = kDiskIntent, .node = node, .detail = disk, .at = now}});
  return write(ledger, entries);
}

std::optional<std::string> given_disk(const Record& record, const NodeId& node) {
  const Intent* gift = record.open(kDiskIntent, node);
  return gift == nullptr ? std::nullopt : std::optional(gift->detail);
}

std::optional<Planned> end_gift(const Situation& situation) {
  for (const NodeState& node : situation.fleet.nodes) {
    const auto serial = given_disk(situation.record, node.name);
    if (!serial) continue;
    // Given on a machine that had an agent, which told its disks: another one is to come.
    if (situation.record.fact(of_node(node.name, "agent_key")).empty()) {
      return Planned{.entries = {End{kDiskIntent, node.name, *serial, IntentState::Failed,
                                     "its machine is gone"}},
                     .node = node.name,
                     .event = "disk_not_taken",
                     .because = "the machine is gone on which it was given"};
    }
    if (!node.stands("partition")) continue;
    const std::string claimed = node.found("partition", "serial");
    const bool taken = claimed == *serial;
    return Planned{
        .entries = {End{kDiskIntent, node.name, *serial,
                        taken ? IntentState::Done : IntentState::Failed, "claimed: " + claimed}},
        .node = node.name,
        .event = taken ? "disk_taken" : "disk_not_taken",
        .because = "its claim is on disk " + claimed};
  }
  return std::nullopt;
}

}  // namespace skep::coordinator
