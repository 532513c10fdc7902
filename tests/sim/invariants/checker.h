// Checker: something that must never be, looked for after every deed, in the models and not in what
// was said.

#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "tests/sim/agent_process.h"
#include "tests/sim/coordinator_process.h"
#include "tests/sim/sim_machine.h"

namespace skep::sim {

struct WorldState {
  Tick now;
  Tick faults_end;  // the last fault is over by then
  const GaleraModel& galera;
  const ConsulModel& consul;
  const fakes::FakeSwarm& swarm;
  const std::map<NodeId, std::unique_ptr<SimMachine>>& machines;
  const std::map<NodeId, std::unique_ptr<AgentProcess>>& agents;
  const CoordinatorProcess& coordinator;
  const Recorder& recorder;
};

class Checker {
 public:
  virtual ~Checker() = default;
  /// A stable identifier, which the mutants refer to.
  virtual std::string_view name() const = 0;
  /// Whether a hundred runs may pass without giving this invariant anything to check.
  virtual bool is_rarely_exercised() const { return false; }
  /// Words where the rule is broken; empty: it holds.
  virtual std::string check(const WorldState& world) = 0;
  /// How often there was something to look at.  Zero over a whole run: it proves nothing.
  std::uint64_t check_count() const { return check_count_; }

 protected:
  std::uint64_t check_count_ = 0;
};

std::unique_ptr<Checker> check_single_bootstrap();      // at most one seed an epoch
std::unique_ptr<Checker> check_single_primary();    // one Primary at a time
std::unique_ptr<Checker> check_quorum_recovery();     // a raft goes on from one
std::unique_ptr<Checker> check_single_uuid();       // one UUID among Primaries
std::unique_ptr<Checker> check_no_lost_commits();       // what a client was told; one program on the data
std::unique_ptr<Checker> check_disk_safety();      // what a disk held is there
std::unique_ptr<Checker> check_clean_teardown();       // a host is put back by `down`
std::unique_ptr<Checker> check_foreign_resources();     // what is somebody else's stays
std::unique_ptr<Checker> check_explained_waits();      // every wait has words
std::unique_ptr<Checker> check_bounded_waits();     // and a limit
std::unique_ptr<Checker> check_no_secret_leaks();    // secrets never outside
std::unique_ptr<Checker> check_bounded_resources();     // queues and memory are bounded
std::unique_ptr<Checker> check_accurate_reports();     // reported never ahead of proved
std::unique_ptr<Checker> check_disruption_permits();    // one permit at a time, and none begun without
std::unique_ptr<Checker> check_rolling_changes();      // no other image or setting before its node's turn
std::unique_ptr<Checker> check_pause_respected();      // a paused node is not touched
std::unique_ptr<Checker> check_quorum_preserved();   // no majority given up by our own action
std::unique_ptr<Checker> check_gate_order();      // no room before its gate
std::unique_ptr<Checker> check_ledger_durability();     // what was acknowledged is there
std::unique_ptr<Checker> check_accurate_health();   // of health, once the faults are healed
std::unique_ptr<Checker> check_term_fencing();  // no lower term, no other instance

std::vector<std::unique_ptr<Checker>> all_checkers();

}  // namespace skep::sim
