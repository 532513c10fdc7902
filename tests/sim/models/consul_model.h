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
  ConsulModel(Setting& setting, const Links& links, std::size_t expect)
      : setting_(setting), links_(links), expect_(expect) {}

  void add(const NodeId& node, const std::string& address, Files& files, bool server);
  void start(const NodeId& node);
  void kill(const NodeId& node);
  /// Its own id is not on the disk for half a minute after its first start.
  void lose_power(const NodeId& node);
  /// What keeps it from starting; empty: nothing.
  std::string refuses(const NodeId& node) const;
  void freeze(const NodeId& node, bool frozen);
  void links_changed() { settle(); }
  bool runs(const NodeId& node) const { return servers_.at(node).runs; }
  /// The others count with its vote, whether it runs or not.
  bool votes(const NodeId& node) const { return voters_.contains(servers_.at(node).address); }
  /// It would say that it votes: it runs, and hears the leader.
  bool takes_part(const NodeId& node) const {
    return runs(node) && votes(node) && hears_leader(node);
  }
  const NodeId& leader() const { return leader_; }  // empty: none
  /// When it last did; now, where it does.
  Tick last_ran(const NodeId& node) const;

  agent::Answer call(const NodeId& node, const agent::CallConsul& call);

 private:
  struct Server {
    std::string address;
    Files* files = nullptr;
    bool server = true;
    bool runs = false;
    Tick ran{};   // until when it last did
    Tick made{};  // its files
    std::uint64_t life = 0;
    std::set<std::string> services;
  };

  /// A server that runs, and hears enough of the others.
  bool may_lead(const NodeId& node) const;
  const NodeId* candidate() const;
  /// A leader that may not lead any more steps down; where there is none one is elected.
  void settle();
  /// What asks the leader is answered there.
  bool hears_leader(const NodeId& node) const;
  void read_state(const NodeId& node);

  Setting& setting_;
  const Links& links_;
  std::size_t expect_;
  std::map<NodeId, Server> servers_;
  std::set<std::string> voters_;             // addresses; empty: never bootstrapped
  NodeId leader_;                            // empty: none
  std::map<std::string, std::string> kept_;  // path -> value
};

}  // namespace skep::sim
