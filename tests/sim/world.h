// Everything that one simulation run consists of, except for the operator and the faults. The world
// advances simulated time and checks the invariants as it does.

#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "tests/sim/config_file.h"
#include "tests/sim/coordinator_process.h"
#include "tests/sim/datacenter.h"
#include "tests/sim/invariants/checker.h"
#include "tests/sim/provider.h"
#include "tests/sim/simulation.h"

namespace skep::sim {

class World {
 public:
  explicit World(const Options& options);

  /// Sets up the nodes of skep.yaml. Call it once, before the first command.
  void add_machines(const Hardware& hardware);
  /// Advances until `done` holds. Returns false if `limit` or a violation comes first.
  bool run_until(const std::function<bool()>& done, Tick limit);
  /// Records a violation, unless there already is one or checks are disabled.
  void fail(std::string invariant, std::string message);
  /// Returns the result. `outcome` is counted if there was no violation.
  RunResult finish(const std::string& outcome);

  /// Creates the coordinator of the second site, with a ledger that no node knows.
  CoordinatorProcess& add_second_coordinator();
  /// Returns the coordinator with the highest term, unless its takeover is incomplete.
  const CoordinatorProcess& leader() const;

  bool has_failed() const { return violation_.has_value(); }
  bool has_primary() const { return !datacenter.cluster.galera.primaries().empty(); }
  /// Whether exactly the coordinator's nodes form a Primary Component, and all are Synced.
  bool is_serving() const;
  /// Returns what the current or last command reports, to append to a failure message.
  std::string describe_coordinator() const;

  Environment env;
  Network network;
  ConfigFile config;
  Datacenter datacenter;
  SimProvider provider;
  CoordinatorProcess coordinator;
  bool requires_primary = false;  ///< Whether an outage is a violation.

 private:
  /// Whether anything that the checkers inspect has changed since the last call.
  bool has_changed();
  /// Tells the Galera model when the ledger has switched to a restored copy.
  void follow_restore();
  void check();
  void count_outage();

  std::unique_ptr<CoordinatorProcess> second_;
  std::vector<std::unique_ptr<Checker>> checkers_;
  std::optional<Violation> violation_;
  std::uint64_t checked_changes_ = ~0ULL;
  bool was_running_ = false;  ///< The coordinator's state at the last check.
  bool had_primary_ = false;
  Epoch restore_epoch_ = 0;
};

}  // namespace skep::sim
