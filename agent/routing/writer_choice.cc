#include "agent/routing/writer_choice.h"

#include <algorithm>
#include <cstdint>
#include <limits>

#include "common/strings.h"

namespace skep::agent::routing {
namespace {

/// Another node may have chosen the writer under a newer spec, in which it is no longer drained.
constexpr Duration kSpecDeliveryTime{2'000};

/// The best first.
enum class WriterClass : std::uint8_t { Usable, Desynced, Differs, Drained, Unfit };

WriterClass writer_class(const Member& member) {
  const bool usable = member.usability == Usability::Usable;
  if (!usable && member.usability != Usability::Desynced) return WriterClass::Unfit;
  if (member.peer.drained) return WriterClass::Drained;
  return usable ? WriterClass::Usable : WriterClass::Desynced;
}

/// A difference does not remove the current writer: only the operator can tell which copy is right.
WriterClass candidate_class(const Member& member) {
  return std::max(writer_class(member),
                  member.differs ? WriterClass::Differs : WriterClass::Usable);
}

/// The coordinator counts on from the recorded number, so after the highest one it starts again.
bool is_new_request(const protocol::Switchover& request, std::uint64_t last) {
  return last == std::numeric_limits<std::uint64_t>::max() ? request.number != last
                                                           : request.number > last;
}

/// In doubt, the current writer counts as usable.
WriterClass current_class(const Snapshot& snapshot) {
  const Member* writer = snapshot.find(snapshot.record.writer);
  if (writer == nullptr) return snapshot.spec_outdated ? WriterClass::Usable : WriterClass::Unfit;
  if (!writer->certain) return WriterClass::Usable;
  const WriterClass found = writer_class(*writer);
  const bool too_soon = found == WriterClass::Drained && snapshot.record_age < kSpecDeliveryTime;
  return too_soon ? WriterClass::Usable : found;
}

}  // namespace

std::optional<WriterRecord> propose_writer(const Snapshot& snapshot,
                                           const protocol::Switchover& request) {
  const WriterRecord& current = snapshot.record;
  const Member* requested = snapshot.find(request.node);
  if (is_new_request(request, current.switchover) && requested != nullptr && requested->responds &&
      writer_class(*requested) == WriterClass::Usable) {
    return WriterRecord{current.version + 1, request.node, request.number};
  }
  std::optional<WriterRecord> proposal;
  WriterClass best = current_class(snapshot);
  for (const Member& member : snapshot.members) {
    if (!member.responds || candidate_class(member) >= best) continue;
    best = candidate_class(member);
    proposal = WriterRecord{current.version + 1, member.peer.node, current.switchover};
  }
  return proposal;
}

const Member* likely_successor(const Snapshot& snapshot, const NodeId& self) {
  const Member* writer = snapshot.find(snapshot.record.writer);
  if (writer == nullptr || !snapshot.tables) return nullptr;
  const bool is_down = writer->usability == Usability::Down && writer->certain;
  if (!is_down && writer->usability != Usability::Unreachable) return nullptr;
  // The other nodes have seen this node's vote, and disagree.
  const auto vote = snapshot.tables->unreachable.find(self);
  if (writer->unreachable_only_here && vote != snapshot.tables->unreachable.end() &&
      contains(vote->second, writer->peer.node.value)) {
    return nullptr;
  }
  const auto successor = std::ranges::find_if(snapshot.members, [](const Member& member) {
    return member.responds && candidate_class(member) == WriterClass::Usable;
  });
  return successor == snapshot.members.end() ? nullptr : &*successor;
}

}  // namespace skep::agent::routing
