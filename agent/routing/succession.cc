#include "agent/routing/succession.h"

#include <algorithm>
#include <vector>

#include "agent/routing/writer_choice.h"
#include "common/strings.h"

namespace skep::agent::routing {
namespace {

/// The limit for a member that is in the view but gives no answer, while a proxy is silent too. By
/// then, its own agent and every proxy that works have closed its connections.
constexpr Duration kUnknownRoleTimeout{10'000};

/// Returns another member than the recorded writer that may have the writer's role, or null. One
/// that is down can neither commit nor answer a causal read, so a failover does not wait.
const Member* find_predecessor(const Snapshot& snapshot) {
  const auto found = std::ranges::find_if(snapshot.members, [&](const Member& member) {
    const bool is_cleared = member.role_is_current && member.role != MemberRole::Writer;
    return member.peer.node != snapshot.record.writer && member.usability != Usability::Down &&
           !is_cleared;
  });
  return found == snapshot.members.end() ? nullptr : &*found;
}

}  // namespace

// A report names the record's version, so one from an earlier handover does not count.
bool have_all_proxies_followed(const protocol::NodeSpec& spec, const Snapshot& snapshot) {
  if (!snapshot.tables || !snapshot.tables->handovers) return false;
  const auto& handovers = *snapshot.tables->handovers;
  return std::ranges::all_of(spec.peers, [&](const protocol::Peer& peer) {
    if (peer.excluded) return true;
    const auto row = handovers.find(peer.node);
    // A node without a row has not run a proxy yet, or the table has been emptied. Single-writer
    // mode need not guess, because the old writer can give the proof instead.
    if (row == handovers.end()) return !spec.endpoint.single_writer;
    return row->second.version == snapshot.record.version;
  });
}

// A proxy without an agent keeps its last route. Its clients would get read-only sessions with old
// rows and locks of their own. If they are refused instead, they try another node.
std::string proxies_of_reader(const protocol::NodeSpec& spec, const Snapshot& snapshot,
                              std::uint64_t last_as_writer) {
  const auto is_left_behind = [&](const NodeId& node) {
    const HandoverRecord* handover = snapshot.find_handover(node);
    // Without a version, the proxy has no route yet, or is already draining the old one.
    return handover != nullptr && handover->version > 0 && handover->version <= last_as_writer;
  };
  std::vector<std::string> addresses;
  for (const protocol::Peer& peer : spec.peers) {
    if (!is_left_behind(peer.node)) addresses.push_back(peer.private_address);
  }
  return join(addresses, ",");
}

// Either side can give the proof, so one dead agent delays nothing for long.
bool is_writer_port_vacated(const protocol::NodeSpec& spec, const Snapshot& snapshot) {
  // A member that the spec lacks is not probed, and may be the predecessor.
  const bool has_no_predecessor = find_predecessor(snapshot) == nullptr && !snapshot.spec_outdated;
  return has_no_predecessor || have_all_proxies_followed(spec, snapshot) ||
         snapshot.record_age >= kUnknownRoleTimeout;
}

std::string describe_handover_obstacle(const protocol::NodeSpec& spec, const Snapshot& snapshot) {
  if (!is_writer_port_vacated(spec, snapshot)) return "the previous writer may still have clients";
  const Member* writer = snapshot.find(snapshot.record.writer);
  if (writer != nullptr && writer->role_is_current && writer->role == MemberRole::Writer) return "";
  return snapshot.record.writer.value + " has not taken over as the writer";
}

bool is_move_planned(const protocol::NodeSpec& spec, const Snapshot& snapshot) {
  const Member* writer = snapshot.find(snapshot.record.writer);
  const bool works =
      writer != nullptr && writer->role == MemberRole::Writer &&
      (writer->usability == Usability::Usable || writer->usability == Usability::Desynced);
  if (!spec.endpoint.single_writer || !works) return false;
  const auto proposal = propose_writer(snapshot, spec.endpoint.switchover);
  return proposal && proposal->writer != snapshot.record.writer;
}

}  // namespace skep::agent::routing
