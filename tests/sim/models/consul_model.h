// Models the Consul agents of all machines as one Raft cluster.
//
// The first election needs bootstrap_expect servers at the same time, and later ones need a
// majority of the voters. An election takes seconds. In a partition, only the majority side has a
// leader. A server with a new data directory rejoins under its old address. ACLs and gossip keys
// are enforced; certificates are not.

#pragma once

#include <map>
#include <set>
#include <string>

#include "agent/effects/effect.h"
#include "common/ids.h"
#include "tests/fakes/fake_cluster_store.h"
#include "tests/fakes/fake_consul_credentials.h"
#include "tests/sim/environment.h"
#include "tests/sim/files.h"
#include "tests/sim/links.h"

namespace skep::sim {

class ConsulModel {
 public:
  ConsulModel(Environment& env, const Links& links, std::size_t bootstrap_expect)
      : env_(env), links_(links), bootstrap_expect_(bootstrap_expect) {}

  void add(const NodeId& node, const std::string& address, Files& files, bool server);
  /// If the node is a voter, its new address takes the place of the old one.
  void set_address(const NodeId& node, const std::string& address);
  void start(const NodeId& node);
  void kill(const NodeId& node);
  /// May truncate the node-id file, which is not synced until 30 s after the first start.
  void lose_power(const NodeId& node);
  /// Overwrites the Raft log of a voter, unless the others could not rebuild it. Returns whether
  /// it has.
  bool damage(const NodeId& node);
  /// Discards the replicated state if no voter has it on disk any more.
  void forget_erased_state();
  /// Returns the error with which Consul would fail to start, or "" if it can start.
  std::string startup_error(const NodeId& node) const;
  void freeze(const NodeId& node, bool frozen);
  void links_changed() { update_leader(); }
  bool is_running(const NodeId& node) const { return servers_.at(node).running; }
  /// Whether the node is in the Raft configuration, even if it is not running.
  bool is_voter(const NodeId& node) const { return voters_.contains(servers_.at(node).address); }
  /// Whether the node is a running voter that can reach the leader.
  bool is_active_voter(const NodeId& node) const {
    return is_running(node) && is_voter(node) && reaches_leader(node);
  }
  bool has_leader(const NodeId& node) const { return is_running(node) && reaches_leader(node); }
  fakes::FakeClusterStore& cluster_store() { return cluster_store_; }
  const NodeId& leader() const { return leader_; }  ///< Empty if there is none.
  /// Returns when Consul last ran on the node, or now if it is running.
  Tick last_ran(const NodeId& node) const;

  /// Handles an HTTP API request. Fails with Code::Unavailable if Consul is not running.
  agent::EffectResult call(const NodeId& node, const agent::CallConsul& call);

 private:
  struct Server {
    std::string address;
    Files* files = nullptr;
    bool is_server = true;
    bool running = false;
    Tick stopped_at{};
    Tick created_at{};  ///< When the data directory was created.
    std::uint64_t run_id = 0;
    std::map<std::string, std::string> services;  ///< Registrations by ID.
    fakes::FakeConsulCredentials credentials;
  };

  /// Whether the network and the gossip keys let the two nodes communicate.
  bool connected(const NodeId& from, const NodeId& to) const;
  agent::EffectResult change_keys(const NodeId& node, const agent::CallConsul& call);
  /// Whether the node is a running server that can reach a quorum.
  bool can_lead(const NodeId& node) const;
  const NodeId* candidate() const;
  /// Deposes a leader that has lost its quorum, and schedules an election if one can succeed.
  void update_leader();
  bool reaches_leader(const NodeId& node) const;
  void read_state(const NodeId& node);
  /// Handles the requests that concern membership and need no leader. Returns nullopt for others.
  std::optional<agent::EffectResult> call_membership(const NodeId& node, std::string_view path);

  Environment& env_;
  const Links& links_;
  std::size_t bootstrap_expect_;
  std::map<NodeId, Server> servers_;
  std::set<std::string> voters_;  ///< Addresses. Empty before the first election.
  NodeId leader_;
  fakes::FakeConsulAcl acl_;
  fakes::FakeClusterStore cluster_store_;
  std::map<std::string, std::string> kv_store_;  ///< Keyed by request path.
};

}  // namespace skep::sim
