// Injects the timed faults. The models inject those that are tied to a particular operation.

#pragma once

#include <functional>
#include <map>
#include <memory>
#include <set>

#include "tests/sim/agent_process.h"
#include "tests/sim/coordinator_process.h"
#include "tests/sim/sim_machine.h"

namespace skep::sim {

class FaultInjector {
 public:
  /// All targets must outlive the injector.
  struct Targets {
    Network& network;
    Cluster& cluster;
    std::map<NodeId, std::unique_ptr<SimMachine>>& machines;
    std::map<NodeId, std::unique_ptr<AgentProcess>>& agents;
    CoordinatorProcess& coordinator;
    std::function<void(const NodeId&)> cut_power;
    std::function<void(const NodeId&)> switch_on;
  };

  FaultInjector(Environment& env, Targets targets) : env_(env), targets_(std::move(targets)) {}

  /// Schedules every enabled fault. Each repeats until the profile's faults end.
  void start();
  /// Returns the machines that are running but unreachable for a long time.
  const std::set<NodeId>& cut_off() const { return cut_off_; }

 private:
  void schedule(Fault fault, std::function<void()> callback);
  NodeId random_node();
  SimMachine& random_machine() { return *targets_.machines.at(random_node()); }
  void partition_members();
  void leave_behind();
  void lose_machines();
  void cut_machines_off(std::size_t count);
  void jump_clock();
  void fill_disk(SimMachine& machine);
  void slow_disk(SimMachine& machine);
  void send_foreign_spec(const NodeId& node);

  Environment& env_;
  Targets targets_;
  std::set<NodeId> cut_off_;
};

}  // namespace skep::sim
