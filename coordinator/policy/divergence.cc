#include "coordinator/policy/divergence.h"

#include <algorithm>

namespace skep::coordinator {
namespace {

Parting after_reversal(const Census& seeder, std::span<const Census> nodes) {
  Parting parted;
  if (!seeder.ahead_of) return parted;
  parted.last_common = *seeder.ahead_of;
  for (const Census& node : nodes) {
    if (node.node == seeder.node || node.data != DataState::HasState || node.left_out) continue;
    const bool same_branch = node.ahead_of == seeder.ahead_of;
    // The group's own next number is its new view, which holds no rows.
    const std::int64_t rows = node.position.seqno - parted.last_common - 1;
    if (!same_branch && (node.ahead_of || rows > 0)) {
      parted.held = seeder.node.value + " stands at " + std::to_string(seeder.position.seqno) +
                    " and " + node.node.value + " at " + std::to_string(node.position.seqno) +
                    ", and only up to " + std::to_string(parted.last_common) +
                    " do they hold the same: Galera let the group go on without what " +
                    seeder.node.value + " had committed. A person must say which is right: save " +
                    "what is wanted of the other, and take its data folder away";
      return parted;
    }
    if (node.ahead_of || rows == 0) parted.anew.push_back(node.node);
  }
  return parted;
}

}  // namespace

Parting parting(const Census& seeder, std::span<const Census> nodes) {
  Parting parted = after_reversal(seeder, nodes);
  // Where the seeder itself was to join anew, those who were not are of the other branch.
  parted.missing_anew = seeder.unsure || seeder.anew;
  for (const Census& node : nodes) {
    if (node.node == seeder.node || node.data != DataState::HasState) continue;
    const bool differs = parted.missing_anew || node.unsure;
    if (differs && std::ranges::count(parted.anew, node.node) == 0) {
      parted.anew.push_back(node.node);
    }
  }
  return parted;
}

bool joins_anew(const Record& record, const NodeId& node) {
  return record.has(fact::kForceSstEpoch.of(node)) && !record.has(fact::kMember.of(node));
}

}  // namespace skep::coordinator
