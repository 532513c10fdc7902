// The simulated machines and their agents. Machines are created and destroyed during a run.
//
// The SimMachine of a name outlives its machines, because pending events refer to it. While no
// machine of that name exists, it is blank and cannot be switched on.

#pragma once

#include <map>
#include <memory>
#include <set>
#include <vector>

#include "tests/sim/agent_process.h"
#include "tests/sim/sim_machine.h"

namespace skep::sim {

/// What is unusual about new machines.
struct Hardware {
  NodeId node_with_used_disk;  ///< Skep must refuse this node's disk. Empty in most runs.
  SpareDisk used_disk = SpareDisk::HoldsFileSystem;
  std::uint64_t quirk_percent = 0;
  std::string debian_release = "12";
};

class Datacenter {
 public:
  /// If `always_restarts`, machines come back after a power cut without the provider.
  Datacenter(Environment& env, Network& network, bool always_restarts);

  /// Returns the SimMachine of this name. A new name gets the next address.
  SimMachine& machine(const NodeId& node);
  /// Makes the machine exist, unless it already does, and switches it on.
  void create(const NodeId& node);
  void destroy(const NodeId& node);

  /// Does nothing if the machine does not exist, is unavailable, or must stay off.
  void switch_on(const NodeId& node);
  void switch_all_on();
  void cut_power(const NodeId& node);
  void reboot(const NodeId& node);

  const std::set<NodeId>& existing() const { return existing_; }
  const std::map<NodeId, std::unique_ptr<SimMachine>>& machines() const { return machines_; }
  const std::map<NodeId, std::unique_ptr<AgentProcess>>& agents() const { return agents_; }
  /// Whether any machine has a quirk that only the operator can fix.
  bool needs_operator() const;

  Cluster cluster;
  Hardware hardware;

 private:
  void switch_on_later(const NodeId& node);

  Environment& env_;
  Network& network_;
  bool always_restarts_;
  HostKind kind_;
  std::set<NodeId> existing_;
  std::map<NodeId, std::unique_ptr<SimMachine>> machines_;
  std::map<NodeId, std::unique_ptr<AgentProcess>> agents_;
};

}  // namespace skep::sim
