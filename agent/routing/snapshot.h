// What one node knows about all members at one moment: the input of every routing decision.

#pragma once

#include <algorithm>
#include <optional>
#include <string>
#include <vector>

#include "agent/routing/member_tracker.h"

namespace skep::agent::routing {

/// What the rest of the agent knows about this node and its member.
struct LocalMember {
  bool stopped = false;
  bool synced = false;
  std::int64_t highest_seqno = -1;  // The node's own high-water mark.
  /// The coordinator that sent the spec is still connected, and has sent no other since.
  bool spec_is_current = false;
  std::optional<CatalogRecord> catalog{};  // Unset until the running server has been scanned.
  bool site_is_closed = false;  // The cluster is paired, and the member is not known to be open.
};

struct Member {
  protocol::Peer peer;
  /// This node's verdict, unless Galera's view or a majority of the nodes overrules it.
  Usability usability = Usability::Unknown;
  std::string evidence{};
  /// The verdict justifies moving the writer away: it is newer than the writer record, is not about
  /// to change, and is not `unreachable_only_here`.
  bool certain = false;
  bool responds = false;               // The latest probe worked and agrees with the verdict.
  bool unreachable_only_here = false;  // It is Unreachable, but not for a majority of the nodes.
  bool accepts_our_proxy = true;       // It accepts PROXY headers from this node.
  std::optional<Error> access_error{};
  Duration response_time{0};  // See protocol::MemberVerdict.
  Duration round_trip{0};     // The same.
  bool differs = false;       // Its accounts, schemas or rows are known to differ from the others'.
  std::int64_t cached_write_sets = 0;  // In Galera's cache, as of the latest probe.
  bool has_short_binlog = false;       // See mark_short_binlogs().
  std::optional<Utc> clock{};          // As of the latest probe, if that has worked.
  bool has_wrong_clock = false;        // See mark_wrong_clocks().
  /// Whether its event scheduler is on. Unset unless a probe that is newer than the writer record
  /// has succeeded.
  std::optional<bool> runs_events{};
  std::optional<MemberRole> role{};  // Unset if it has not answered for a while.
  bool role_is_current = false;  // The role is from a probe that is newer than the writer record.
  std::uint32_t sync_wait = 0;   // Its global wsrep_sync_wait, from the same probe as the role.
  std::string proxies{};         // Its proxy_protocol_networks, likewise.
};

/// Which writer record this node may propose. See role_keeper.h.
enum class ProposalRule : std::uint8_t {
  Usual,      // That of propose_writer().
  NotYet,     // None, because the writer's long transactions may finish first.
  OwnMember,  // Its own member, because the recorded writer has no agent to give it the role.
};

struct Snapshot {
  std::vector<Member> members;   // The data members, in the order of the spec.
  bool site_is_closed = false;   // As in LocalMember.
  bool sees_primary = false;     // A member of the Primary component responds.
  bool spec_outdated = false;    // Its view has a member that this node's spec lacks.
  WriterRecord record;           // The newest that this node has seen, even if the table lost it.
  Duration record_age{0};        // The time since this node first saw `record`.
  bool record_disputed = false;  // A member has another record with the same version.
  NodeId stand_in{};             // Gets the writer's clients while no successor can be recorded.
  ProposalRule proposal = ProposalRule::Usual;
  std::optional<Tables> tables;          // From the most advanced member that could read them.
  std::vector<std::string> unreachable;  // The members of the view that this node cannot reach.
  /// The lowest AccountRecord::revision among the members that could read it.
  std::optional<std::uint64_t> account_revision;

  /// Returns null if `node` is not a data member.
  const Member* find(const NodeId& node) const {
    const auto found = std::ranges::find_if(
        members, [&node](const Member& member) { return member.peer.node == node; });
    return found == members.end() ? nullptr : &*found;
  }

  /// Returns null if `node` has no handover row, or if the table could not be read.
  const HandoverRecord* find_handover(const NodeId& node) const {
    if (!tables || !tables->handovers) return nullptr;
    const auto row = tables->handovers->find(node);
    return row == tables->handovers->end() ? nullptr : &row->second;
  }
};

}  // namespace skep::agent::routing
