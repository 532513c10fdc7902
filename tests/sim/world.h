// One simulation run. Builds the machines, agents, coordinator and operator from a seed, injects
// faults, checks the invariants and requires convergence once the faults have ended.

#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "tests/sim/agent_process.h"
#include "tests/sim/coordinator_process.h"
#include "tests/sim/fault_injector.h"
#include "tests/sim/invariants/checker.h"
#include "tests/sim/operator.h"
#include "tests/sim/provider.h"

namespace skep::sim {

struct Options {
  std::uint64_t seed = 0;
  std::size_t min_nodes = 3;
  std::size_t max_nodes = 3;
  Tracing tracing = Tracing::Off;
  InjectedBug injected_bug = InjectedBug::None;
  FaultOptions faults;
  bool no_checks = false;
};

struct Violation {
  std::string invariant;  ///< The name of a checker, "convergence" or "no-livelock".
  std::string message;
};

struct RunResult {
  std::optional<Violation> violation;  ///< Empty if the run passed.
  Statistics stats;
  std::deque<std::string> trace_tail;  ///< Empty unless tracing is enabled.
};

class World {
 public:
  explicit World(const Options& options);
  ~World();
  /// Runs until convergence, the first violation or the time limit. Call it only once.
  RunResult run();

 private:
  void make_nodes(std::size_t count);
  void switch_on(const NodeId& node);
  void give_disks();
  void cut_power(const NodeId& node);
  /// Powers the machine on after a random delay, without the provider.
  void switch_on_later(const NodeId& node);
  std::optional<Violation> check();
  /// Whether anything that the checkers inspect has changed since the last call.
  bool has_changed();
  /// Returns the name of the outcome (see faults.md), or "" if the run has not converged yet.
  std::string outcome() const;
  std::string describe_timeout() const;

  Environment env_;
  Network network_;
  std::unique_ptr<Cluster> cluster_;
  std::map<NodeId, std::unique_ptr<SimMachine>> machines_;
  std::map<NodeId, std::unique_ptr<AgentProcess>> agents_;
  std::unique_ptr<SimProvider> provider_;
  std::unique_ptr<CoordinatorProcess> coordinator_;
  std::unique_ptr<FaultInjector> faults_;
  std::unique_ptr<Operator> operator_;
  std::vector<std::unique_ptr<Checker>> checkers_;
  std::uint64_t checked_changes_ = ~0ULL;
  bool was_running_ = false;    ///< The coordinator's state at the last check.
  NodeId node_with_used_disk_;  ///< Skep must refuse this node. Empty in most runs.
};

}  // namespace skep::sim
