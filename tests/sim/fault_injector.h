// Faults: what strikes by time; what strikes at a place is in the models themselves.

#pragma once

#include <functional>
#include <map>
#include <memory>
#include <set>

#include "tests/sim/agent_process.h"
#include "tests/sim/coordinator_process.h"
#include "tests/sim/node.h"

namespace skep::sim {

class Faults {
 public:
  /// Everything outlives it.
  struct World {
    Network& network;
    Cluster& cluster;
    std::map<NodeId, std::unique_ptr<Site>>& sites;
    std::map<NodeId, std::unique_ptr<AgentLife>>& agents;
    CoordinatorLife& coordinator;
    std::function<void(const NodeId&)> cut_power;
    std::function<void(const NodeId&)> switch_on;
  };

  Faults(Setting& setting, World world) : setting_(setting), world_(std::move(world)) {}

  void plan();
  /// Machines that run, and that nobody hears for a long time.
  const std::set<NodeId>& cut_off() const { return cut_off_; }

 private:
  void strike(Fault fault, std::function<void()> deed);
  NodeId any_node();
  Site& any_site() { return *world_.sites.at(any_node()); }
  void part_members();
  void leave_behind();
  void lose_machines();
  void cut_machines_off(std::size_t count);
  void jump_clock();
  void fill_disk(Site& site);
  void slow_disk(Site& site);
  void let_a_stranger_speak(const NodeId& node);

  Setting& setting_;
  World world_;
  std::set<NodeId> cut_off_;
};

}  // namespace skep::sim
