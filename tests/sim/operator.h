// The simulated operator, who runs Skep commands, retries them and follows their suggested fixes.

#pragma once

#include <set>
#include <string>
#include <vector>

#include "common/time.h"
#include "tests/sim/unattended_period.h"
#include "tests/sim/world.h"

namespace skep::sim {

class Operator {
 public:
  /// `cut_off` holds the machines that are running but unreachable. It must outlive the operator.
  Operator(World& world, const std::set<NodeId>& cut_off) : world_(world), cut_off_(cut_off) {}

  /// Runs the first `up`, and then acts every few seconds until the run ends.
  void start();
  /// Whether all planned commands have finished, including an `up` started after the faults ended.
  bool is_done() const;
  /// Returns the commands that repaired a failed cluster, such as "recover", or "" if none did.
  const std::string& recovery_method() const { return recovery_method_; }

 private:
  void schedule_turn();
  void take_turn();
  void take_turn_during_faults();
  void take_turn_after_faults();
  bool give_disk();
  /// Starts one of the enabled changes of changes.h. Returns false if it has chosen none.
  bool make_change();
  void abort_operation();
  void run(coordinator::RunKind kind, bool wipe_data = false);
  /// Plans the command that a refusal suggests.
  void apply_suggested_fix(const coordinator::View& view);
  void lose_newest_rows();
  void pause();
  void recover();
  void add_silent(std::vector<NodeId>& nodes) const;
  std::vector<NodeId> powered_off() const;
  /// Whether Galera cannot restore itself, and a new bootstrap would help.
  bool needs_bootstrap() const;
  std::vector<NodeId> paused_nodes() const;
  bool last_succeeded() const { return coordinator_.has_succeeded(); }

  World& world_;
  const std::set<NodeId>& cut_off_;
  Environment& env_ = world_.env;
  CoordinatorProcess& coordinator_ = world_.coordinator;
  Datacenter& datacenter_ = world_.datacenter;
  UnattendedPeriod unattended_{env_, coordinator_};
  bool wants_down_ = false;  ///< Until a `down` succeeds or is abandoned.
  bool down_is_repair_ = false;
  bool wants_recover_ = false;
  bool wants_wipe_ = false;
  bool has_wiped_ = false;                  ///< Whether data was ever deleted on purpose.
  std::optional<std::int64_t> lose_after_;  ///< For the next `up`.
  std::string recovery_method_;
  int downs_done_ = 0;  ///< Since the faults ended.
  Tick started_at_{};   ///< When the last command started.
};

}  // namespace skep::sim
