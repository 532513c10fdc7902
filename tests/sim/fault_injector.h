// Injects the timed faults. The models inject those that are tied to a particular operation.

#pragma once

#include <functional>
#include <set>

#include "tests/sim/world.h"

namespace skep::sim {

class FaultInjector {
 public:
  explicit FaultInjector(World& world)
      : world_(world), env_(world.env), datacenter_(world.datacenter) {}

  /// Schedules every enabled fault. Each repeats until the profile's faults end.
  void start();
  /// Returns the machines that are running but unreachable for a long time.
  const std::set<NodeId>& cut_off() const { return cut_off_; }

 private:
  void schedule(Fault fault, std::function<void()> callback);
  NodeId random_node();
  SimMachine& random_machine() { return datacenter_.machine(random_node()); }
  void partition_members();
  void leave_behind();
  void lose_machines();
  void cut_machines_off(std::size_t count);
  void jump_clock();
  void fill_disk(SimMachine& machine);
  void slow_disk(SimMachine& machine);
  void make_read_only(const NodeId& node);
  void block_client_port(const NodeId& node);
  void slow_down_member(const NodeId& node);
  void damage_tables(const NodeId& node);
  void add_local_table(const NodeId& node);
  void damage_consul(const NodeId& node);
  void damage_agent_state(const NodeId& node);
  void corrupt_data(const NodeId& node);
  void make_link_flap(const NodeId& node);
  void send_foreign_spec(const NodeId& node);

  World& world_;
  Environment& env_;
  Datacenter& datacenter_;
  std::set<NodeId> cut_off_;
  bool has_local_table_ = false;
};

}  // namespace skep::sim
