// Should the writer move, and to which member?
//
// The *writer* is the member that gets the clients of the writer port. The *writer record*, a
// replicated row with a version, names it. Every node runs these rules on its own Snapshot, and may
// propose the next version. The first proposal to commit wins (store_record() in tables.cc).
//
// Galera certifies the writes of all members, so a wrong choice loses no commit. But every move
// closes clients' connections. So, unless the operator asks for a *switchover*, the writer moves
// only to a member of a strictly better class, and only on evidence that is certain. Otherwise, a
// member that keeps crashing would take the clients back each time, and two nodes with different
// observations would move the writer back and forth.

#include "agent/routing/writer_choice.h"

#include <algorithm>
#include <cstdint>
#include <limits>

#include "common/strings.h"
#include "protocol/mariadb/server_settings.h"

namespace skep::agent::routing {
namespace {

/// Another node may have chosen the writer under a newer spec, in which it is no longer drained.
constexpr Duration kSpecDeliveryTime{2'000};
/// Far more than the time between the probes of two members.
constexpr Duration kMaxClockDifference = std::chrono::minutes(2);

/// How well a member would do as the writer. The best is first, so `<` means "better than".
enum class WriterClass : std::uint8_t {
  Usable,
  ShortBinlog,  // Consumers of the binlog that are behind could not continue on it.
  Desynced,     // It is exempt from flow control, as a donor is, and may lag.
  WrongClock,   // It would store wrong times, and run events early or late.
  Differs,      // Its accounts, schemas or rows are not those of the other members.
  Drained,      // Planned work is about to stop it.
  Unfit,
};

WriterClass writer_class(const Member& member) {
  const bool usable = member.usability == Usability::Usable;
  if (!usable && member.usability != Usability::Desynced) return WriterClass::Unfit;
  if (member.peer.drained) return WriterClass::Drained;
  if (member.has_wrong_clock) return WriterClass::WrongClock;
  return usable ? WriterClass::Usable : WriterClass::Desynced;
}

/// Returns the class of a member that would become the writer. A difference counts only here. It
/// does not remove the current writer, because only the operator can tell which copy is right.
/// Nor does a short binlog, which has done its harm by then.
WriterClass candidate_class(const Member& member) {
  return std::max({writer_class(member),
                   member.has_short_binlog ? WriterClass::ShortBinlog : WriterClass::Usable,
                   member.differs ? WriterClass::Differs : WriterClass::Usable});
}

/// A request stays in the spec after it has been carried out. The record keeps its number, `last`,
/// so that the request does not move the writer back after a later failover.
///
/// The coordinator counts on from the recorded number, so after the highest one it starts again.
bool is_new_request(const protocol::Switchover& request, std::uint64_t last) {
  return last == std::numeric_limits<std::uint64_t>::max() ? request.number != last
                                                           : request.number > last;
}

/// Returns the class that a member has to beat. In doubt, the current writer counts as usable,
/// which no member can beat.
WriterClass current_class(const Snapshot& snapshot) {
  const Member* writer = snapshot.find(snapshot.record.writer);
  // The record names no member of this node's spec: there has been no writer yet, or it has been
  // removed. But if the spec lacks a member of Galera's view, that new member may be the writer.
  if (writer == nullptr) return snapshot.spec_outdated ? WriterClass::Usable : WriterClass::Unfit;
  if (!writer->certain) return WriterClass::Usable;
  const WriterClass found = writer_class(*writer);
  const bool drain_may_be_over =
      found == WriterClass::Drained && snapshot.record_age < kSpecDeliveryTime;
  return drain_may_be_over ? WriterClass::Usable : found;
}

/// Returns whether skep.reachability already says that `voter` cannot reach `member`.
bool is_vote_stored(const Tables& tables, const NodeId& voter, const Member& member) {
  const auto vote = tables.unreachable.find(voter);
  return vote != tables.unreachable.end() && contains(vote->second, member.peer.node.value);
}

}  // namespace

// An SST empties the binlog and Galera's write-set cache, a restart keeps both, and both then get
// every transaction. So the cache, whose extent each probe reads anyway, stands for the binlog.
// Listing that would need a privilege that also shows its contents.
//
// The members' caches are never quite equal, and are probed at different times. Only a factor of
// two counts, so that the nodes usually agree.
void mark_short_binlogs(const protocol::NodeSpec& spec, Snapshot& snapshot) {
  if (!protocol::option_value(spec.galera.settings, "log_bin")) return;
  std::int64_t longest = 0;
  for (const Member& member : snapshot.members) {
    const bool could_succeed = member.peer.node != snapshot.record.writer && member.responds &&
                               candidate_class(member) == WriterClass::Usable;
    if (could_succeed) longest = std::max(longest, member.cached_write_sets);
  }
  for (Member& member : snapshot.members)
    member.has_short_binlog = member.cached_write_sets < longest / 2;
}

void mark_wrong_clocks(Snapshot& snapshot) {
  const auto count_agreeing = [&](const Member& member) -> std::size_t {
    return static_cast<std::size_t>(
        std::ranges::count_if(snapshot.members, [&](const Member& other) {
          return member.clock && other.clock &&
                 abs(*member.clock - *other.clock) <= kMaxClockDifference;
        }));
  };
  const auto has_majority = [&](const Member& member) {
    return 2 * count_agreeing(member) > snapshot.members.size();
  };
  if (std::ranges::none_of(snapshot.members, has_majority)) return;
  for (Member& member : snapshot.members)
    member.has_wrong_clock = member.clock && !has_majority(member);
}

std::optional<WriterRecord> propose_writer(const Snapshot& snapshot,
                                           const protocol::Switchover& request) {
  const WriterRecord& current = snapshot.record;
  const Member* requested = snapshot.find(request.node);
  // A switchover waits until its member is fully usable. The rule below could otherwise move the
  // writer away again, and the request would be used up.
  const bool can_take_over = requested != nullptr && requested->responds &&
                             writer_class(*requested) == WriterClass::Usable;
  if (is_new_request(request, current.switchover) && can_take_over)
    return WriterRecord{current.version + 1, request.node, request.number};

  // Among equals, the first in the spec wins, so the nodes usually propose the same member.
  std::optional<WriterRecord> proposal;
  WriterClass best = current_class(snapshot);
  for (const Member& member : snapshot.members) {
    if (!member.responds || candidate_class(member) >= best) continue;
    best = candidate_class(member);
    proposal = WriterRecord{current.version + 1, member.peer.node, current.switchover};
  }
  return proposal;
}

std::optional<WriterRecord> propose_substitute(const Snapshot& snapshot, const NodeId& node) {
  const Member* member = snapshot.find(node);
  const bool can_take_over =
      member != nullptr && member->responds && candidate_class(*member) <= WriterClass::Desynced;
  if (!can_take_over || node == snapshot.record.writer) return std::nullopt;
  return WriterRecord{snapshot.record.version + 1, node, snapshot.record.switchover};
}

const Member* likely_successor(const Snapshot& snapshot, const NodeId& self) {
  const Member* writer = snapshot.find(snapshot.record.writer);
  if (writer == nullptr || !snapshot.tables) return nullptr;
  const bool is_down = writer->usability == Usability::Down && writer->certain;
  // Unreachable counts even without a majority. While commits are blocked, no vote can be stored,
  // and SQL does not show the view that has dropped a crashed writer.
  if (!is_down && writer->usability != Usability::Unreachable) return nullptr;
  // This node's vote has been committed and has found no majority. So the fault is probably in this
  // node's own path to the writer, and no successor is coming.
  const bool is_outvoted =
      writer->unreachable_only_here && is_vote_stored(*snapshot.tables, self, *writer);
  if (is_outvoted) return nullptr;
  const auto successor = std::ranges::find_if(snapshot.members, [](const Member& member) {
    return member.responds && candidate_class(member) == WriterClass::Usable;
  });
  return successor == snapshot.members.end() ? nullptr : &*successor;
}

}  // namespace skep::agent::routing
