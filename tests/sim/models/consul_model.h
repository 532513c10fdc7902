// ConsulModel: the Consul servers of all machines as one raft.
//
// What it keeps to: the first leader needs as many servers as bootstrap_expect at one
// time; later ones a majority of the voters; an election takes seconds.  Of machines that are
// parted only those with a majority have a leader.  A server whose folder was made anew joins again
// under its old address.

#pragma once

#include <map>
#include <set>
#include <string>

#include "agent/effects/effect.h"
#include "common/ids.h"
#include "tests/sim/environment.h"
#include "tests/sim/files.h"
#include "tests/sim/links.h"

namespace skep::sim {

class ConsulModel {
 public:
  ConsulModel(Environment& env, const Links& links, std::size_t bootstrap_expect)
      : env_(env), links_(links), bootstrap_expect_(bootstrap_expect) {}

  void add(const NodeId& node, const std::string& address, Files& files, bool server);
  void start(const NodeId& node);
  void kill(const NodeId& node);
  /// Its own id is not on the disk for half a minute after its first start.
  void lose_power(const NodeId& node);
  /// What keeps it from starting; empty: nothing.
  std::string startup_error(const NodeId& node) const;
  void freeze(const NodeId& node, bool frozen);
  void links_changed() { update_leader(); }
  bool is_running(const NodeId& node) const { return servers_.at(node).running; }
  /// The others count with its vote, whether it runs or not.
  bool is_voter(const NodeId& node) const { return voters_.contains(servers_.at(node).address); }
  /// It would say that it votes: it runs, and hears the leader.
  bool is_active_voter(const NodeId& node) const {
    return is_running(node) && is_voter(node) && reaches_leader(node);
  }
  const NodeId& leader() const { return leader_; }  // empty: none
  /// When it last did; now, where it does.
  Tick last_ran(const NodeId& node) const;

  agent::EffectResult call(const NodeId& node, const agent::CallConsul& call);

 private:
  struct Server {
    std::string address;
    Files* files = nullptr;
    bool is_server = true;
    bool running = false;
    Tick stopped_at{};   // until when it last did
    Tick created_at{};  // its files
    std::uint64_t run_id = 0;
    std::set<std::string> services;
  };

  /// A server that runs, and hears enough of the others.
  bool can_lead(const NodeId& node) const;
  const NodeId* candidate() const;
  /// A leader that may not lead any more steps down; where there is none one is elected.
  void update_leader();
  /// What asks the leader is answered there.
  bool reaches_leader(const NodeId& node) const;
  void read_state(const NodeId& node);

  Environment& env_;
  const Links& links_;
  std::size_t bootstrap_expect_;
  std::map<NodeId, Server> servers_;
  std::set<std::string> voters_;             // addresses; empty: never bootstrapped
  NodeId leader_;                            // empty: none
  std::map<std::string, std::string> kv_store_;  // path -> value
};

}  // namespace skep::sim
