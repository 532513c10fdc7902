// What the engine and the managers say of this node's place in the swarm.

#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "agent/clients/docker.h"
#include "agent/effects/effect.h"
#include "agent/reconcilers/shared/quorum_recovery.h"
#include "common/result.h"
#include "common/secret.h"

namespace skep::agent::swarm {

/// Stands from before this node enters a swarm, and names that once it has been Ready: it tells a
/// member that lost its majority from one that never came in, and both from somebody else's.
constexpr std::string_view kMemberPath = "/var/lib/skep/swarm";
constexpr std::string_view kQuorumRecoveryPath = "/var/lib/skep/swarm.quorum-recovery";
constexpr std::uint16_t kManagerPort = 2377;

/// An entry of the managers' list that is down, and whose host came in again under another.  What
/// ran there holds its overlay addresses for as long as it is on the list.
struct StaleEntry {
  std::string id;
  std::uint64_t version = 0;  // of the entry, for a change of it
  bool own = false;           // of this node's former machine, or its former life in the swarm
  bool manager = false;       // it is still to be one
  bool votes = false;         // and the other managers count with it

  bool keeps_vote() const { return manager && votes; }
};

/// Another node of the managers' list, which is there.
struct PeerNode {
  std::string id;
  std::uint64_t version = 0;
  std::string address;
  bool manager = false;
  std::string availability;  // "active", "drain"
  bool reachable = false;      // a manager, on its port just now; asked where one is to lose its vote
};

struct Facts {
  docker::Info info;
  std::optional<std::string> member_of;  // swarm's id, from kMemberPath; empty: on its way in
  bool has_leader = false;          // a leader is there, and we are a manager
  std::string cluster;                   // from /swarm; of a worker: the one that it remembers
  Secret join_manager;
  Secret join_worker;
  std::string node_state;    // of this node in the managers' list: "ready"
  std::string reachability;  // "reachable"; empty for a worker
  std::size_t managers = 0;  // in that list
  std::vector<PeerNode> others;
  std::vector<PeerNode> down_managers;  // managers that are down, and vote no more
  std::optional<StaleEntry> stale_entry;
  QuorumRecovery quorum_recovery;
  std::optional<docker::Container> member;

  bool is_member() const { return member_of && !member_of->empty(); }
};

std::vector<Effect> probes();
/// Who may have to leave, or whose swarm has failed, looks at the member, whose container has this
/// name.  Where a manager is to be none by `managers` (Wanted), all are dialled: the list tells of
/// a loss 15 s late.
std::vector<Effect> follow_up_probes(std::span<const EffectResult> results, const protocol::QuorumRecoverySpec& recovery,
                                  const std::string& member,
                                  const std::map<std::string, bool>& managers);
Result<Facts> read(std::span<const EffectResult> results, const protocol::QuorumRecoverySpec& recovery);

}  // namespace skep::agent::swarm
