// The machine of one of two coordinators. It stands in for the loops of `skep serve` that carry out
// the decisions of coordinator/policy/standby: it reads the witnesses, copies the state to and from
// the nodes, takes over and steps down.

#pragma once

#include <map>
#include <optional>
#include <string>

#include "coordinator/policy/standby/takeover.h"
#include "tests/sim/world.h"

namespace skep::sim {

/// The copies of the state that the nodes have.
struct StateCopies {
  std::map<std::string, coordinator::ClusterState> by_machine_id;
  Tick failing_until;  ///< No copy arrives before this time.
};

class ServiceMachine {
 public:
  /// Starts as the service, or as a standby if it is given a `copy`.
  ServiceMachine(World& world, CoordinatorProcess& process, StateCopies& copies,
                 std::optional<coordinator::ClusterState> copy);

  /// Switches the machine off, and on again after `time`.
  void cut_power(Duration time);
  /// Runs `request` instead of monitoring, if this machine believes that it manages the cluster.
  void submit(coordinator::Request request);
  /// `skep promote`. Returns false if it refuses.
  bool promote(bool force);
  /// Ends the service for good, so that commands can run without it.
  void stop();

  bool is_waiting() const { return copy_.has_value(); }
  CoordinatorProcess& process() const { return process_; }

 private:
  void tick();
  void read_witnesses();
  void wait_as_standby();
  void serve();
  void step_down(coordinator::ClusterState copy);
  void send_copies(const coordinator::ClusterState& state);
  bool is_on() const { return now() >= off_until_; }
  Tick now() const { return world_.env.queue.now(); }
  void note(const std::string& event);

  World& world_;
  CoordinatorProcess& process_;
  StateCopies& copies_;
  std::optional<coordinator::ClusterState> copy_;  ///< Set while it has no ledger.
  coordinator::ClusterState taken_over_;           ///< The copy that its last takeover began with.
  std::optional<coordinator::ClusterState> fetched_;  ///< The newest that a node has had.
  coordinator::Witnesses witnesses_;
  Tick off_until_;
};

}  // namespace skep::sim
