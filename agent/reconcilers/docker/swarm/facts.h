// Observes this node's swarm membership and the swarm's node list.

#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "agent/clients/docker.h"
#include "agent/effects/effect.h"
#include "agent/reconcilers/docker/swarm/credentials.h"
#include "agent/reconcilers/shared/quorum_recovery.h"
#include "agent/reconcilers/shared/routes.h"
#include "common/result.h"
#include "common/secret.h"

namespace skep::agent::swarm {

/// The file that records which swarm Skep joined. It is created empty before joining, and given the
/// swarm's ID once the node is ready. It distinguishes a member without quorum, an incomplete join,
/// and a swarm that is not Skep's.
constexpr std::string_view kMemberPath = "/var/lib/skep/swarm";
/// Records the progress of rebuilding the swarm after it lost the majority of its managers.
constexpr std::string_view kQuorumRecoveryPath = "/var/lib/skep/swarm.quorum-recovery";
constexpr std::uint16_t kManagerPort = 2377;

/// A node list entry that is down, and whose host has rejoined under a new ID or was removed from
/// the cluster. Its containers' overlay addresses stay allocated until the entry is removed.
struct StaleEntry {
  std::string id;
  /// The entry's version number, which Docker requires in an update.
  std::uint64_t version = 0;
  bool own = false;      // It has this node's host name.
  bool manager = false;  // Its desired role is manager.
  bool votes = false;    // It is still a Raft member.

  bool keeps_vote() const { return manager && votes; }
};

/// Another node in the swarm's node list.
struct PeerNode {
  std::string id;
  std::uint64_t version = 0;
  std::string address;
  bool manager = false;
  std::string availability;  // "active", "drain"
  bool reachable = false;    // Its manager port is open. Probed only before a demotion.
};

struct Facts {
  docker::Info info;
  std::optional<std::string> member_of;  // The ID in kMemberPath; "" while joining.
  bool has_leader = false;               // Always false on a worker.
  std::string cluster;                   // The swarm's ID. A worker takes it from `member_of`.
  /// The swarm's join tokens for managers and for workers.
  Secret join_manager;
  Secret join_worker;
  std::string node_state;    // This node's state in the list, such as "ready".
  std::string reachability;  // Such as "reachable". Empty for a worker.
  std::size_t managers = 0;  // The number of managers in the list.
  /// The other nodes that are ready.
  std::vector<PeerNode> others;
  std::vector<PeerNode> down_managers;  // Down, and unreachable in Raft.
  std::optional<StaleEntry> stale_entry;
  QuorumRecovery quorum_recovery;
  /// This node's MariaDB container. It is inspected only if the next step might stop it.
  std::optional<docker::Container> member;
  std::vector<HostRoute> routes;
  Credentials credentials{};
  /// The file at start_state_path(), if it is readable and the swarm has failed or is inactive.
  std::string start_state{};

  bool is_member() const { return member_of && !member_of->empty(); }
};

/// Returns the JSON file from which Docker starts its swarm component.
std::string start_state_path(const docker::Info& info);

std::vector<Effect> probes();
/// Inspects the container `member` if the next step might stop it. Otherwise, if `managers` calls
/// for a demotion, connects to the other managers, because the node list shows failures 15 s late.
std::vector<Effect> follow_up_probes(std::span<const EffectResult> results,
                                     const protocol::QuorumRecoverySpec& recovery,
                                     const std::string& member,
                                     const std::map<std::string, bool>& managers);
/// Parses the results of both sets of probes. A swarm without a leader is not an error.
/// `removed` has the names of the machines that were removed from the cluster.
Result<Facts> read(std::span<const EffectResult> results,
                   const protocol::QuorumRecoverySpec& recovery,
                   const std::vector<std::string>& removed = {});

}  // namespace skep::agent::swarm
