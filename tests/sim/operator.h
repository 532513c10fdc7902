// The simulated operator, who runs Skep commands, retries them and follows their suggested fixes.

#pragma once

#include <functional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "common/time.h"
#include "tests/sim/coordinator_process.h"
#include "tests/sim/environment.h"
#include "tests/sim/unattended_period.h"

namespace skep::sim {

class Operator {
 public:
  /// What the operator can see and do without Skep.
  struct Hooks {
    std::function<void()> switch_on;        ///< Powers on all machines, which `down` does not do.
    std::function<bool()> needs_bootstrap;  ///< Galera cannot restore itself.
    std::function<bool()> has_primary;
    std::function<std::vector<NodeId>()> powered_off;
    std::function<const std::set<NodeId>&()> cut_off;  ///< Running but unreachable.
    std::function<void(const NodeId&)> switch_off;     ///< Lasts until the isolation ends.
    /// Moves the node's data directory away.
    std::function<void(const NodeId&)> set_aside;
    /// Moves the node's data directory away if it holds another cluster's database.
    std::function<void(const NodeId&)> set_foreign_aside;
    /// Moves the node's data directory away if it has a position but no client has ever committed.
    std::function<void(const NodeId&)> set_unused_aside;
    /// Stops the member with a signal, for when Docker hangs.
    std::function<void(const NodeId&)> shut_down;
    std::function<void(const NodeId&)> kill_frozen;
    /// Whether another member has applied all of this member's commits, which `skep replace`
    /// awaits.
    std::function<bool(const NodeId&)> is_replicated;
    /// Whether any host has a quirk that only the operator can fix.
    std::function<bool()> has_quirks;
    std::function<void(const NodeId&, Reason)> fix_quirk;
    /// Runs `skep disk give` for each disk that a fix has offered.
    std::function<void()> give_disks;
    /// Destroys the machine. The next order for the node gets a new one.
    std::function<void(const NodeId&)> destroy_machine;
  };

  Operator(Environment& env, CoordinatorProcess& coordinator, Hooks hooks)
      : env_(env), coordinator_(coordinator), hooks_(std::move(hooks)) {}

  /// Runs the first `up`, and then acts every few seconds until the run ends.
  void start();
  /// Whether all planned commands have finished, including an `up` started after the faults ended.
  bool is_done() const;
  /// Returns the commands that repaired a failed cluster, such as "recover", or "" if none did.
  const std::string& recovery_method() const { return recovery_method_; }

 private:
  void schedule_turn();
  void fix_reported_quirks();
  void take_turn();
  void run(coordinator::RunKind operation, bool wipe_data = false);
  /// Applies the fix for the reason with which a command was refused.
  void apply_suggested_fix(const coordinator::View& view);
  void lose_newest_rows();
  void pause();
  void recover();
  void add_silent(std::vector<NodeId>& nodes) const;
  /// Starts a `skep replace` by fetching the status. finish_replace() destroys the machine if it is
  /// safe.
  void replace();
  void finish_replace();
  bool may_destroy(const coordinator::View& view, const NodeId& node, bool is_off);
  std::vector<NodeId> paused_nodes() const;
  bool last_succeeded() const;

  Environment& env_;
  CoordinatorProcess& coordinator_;
  Hooks hooks_;
  UnattendedPeriod unattended_{env_, coordinator_};
  bool wants_down_ = false;  ///< Until a `down` succeeds or is abandoned.
  bool down_is_repair_ = false;
  bool wants_recover_ = false;
  bool wants_wipe_ = false;
  bool has_wiped_ = false;                  ///< Whether data was ever deleted on purpose.
  std::optional<NodeId> replacing_;         ///< Waiting for the status.
  std::optional<NodeId> destroyed_;         ///< Not yet removed from the ledger.
  std::optional<std::int64_t> lose_after_;  ///< For the next `up`.
  std::string recovery_method_;
  int downs_done_ = 0;  ///< Since the faults ended.
  Tick started_at_{};   ///< When the last command started.
};

}  // namespace skep::sim
