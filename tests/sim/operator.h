// Operator: who runs `skep up`, `down`, `pause` and `recover`, again where it died or failed.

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
  struct Hooks {
    std::function<void()> switch_on;  // all machines that are off: `down` does not start any
    std::function<bool()> needs_bootstrap;   // no member can find the others again
    std::function<bool()> has_primary;     // a Primary stands somewhere
    std::function<std::vector<NodeId>()> powered_off;          // machines without power
    std::function<const std::set<NodeId>&()> cut_off;  // these run, and are not heard
    std::function<void(const NodeId&)> switch_off;     // until somebody reaches it again
    /// The data folder of a node is put elsewhere, as words asked for.
    std::function<void(const NodeId&)> set_aside;
    /// Moves the node's data directory away if it holds another cluster's database.
    std::function<void(const NodeId&)> set_foreign_aside;
    /// Moves the node's data directory away if it has a position but no client has ever committed.
    std::function<void(const NodeId&)> set_unused_aside;
    /// Its member stops in order, by a signal: its engine hangs.
    std::function<void(const NodeId&)> shut_down;
    std::function<void(const NodeId&)> kill_frozen;
    /// Another member has applied all that its member has, as the command waits for before the end.
    std::function<bool(const NodeId&)> is_replicated;
    /// Hosts on which something stands that somebody must clear away; he does so as words say.
    std::function<bool()> has_quirks;
    std::function<void(const NodeId&, Reason)> fix_quirk;
    /// Disks that he has made up his mind to give.
    std::function<void()> give_disks;
    /// Its machine ends, and the next one that is ordered is another.
    std::function<void(const NodeId&)> destroy_machine;
  };

  Operator(Environment& env, CoordinatorProcess& coordinator, Hooks hooks)
      : env_(env), coordinator_(coordinator), hooks_(std::move(hooks)) {}

  /// The first `up`; then a look now and then, for as long as the history lasts.
  void start();
  /// Everything planned is done, and the last `up`, which began after the healing, has ended.
  bool is_done() const;
  /// How a group that had lost its last view was seeded anew, "by recover"; empty: none had.
  const std::string& recovery_method() const { return recovery_method_; }

 private:
  void schedule_turn();
  /// Reads what the command says of hosts that stand still.
  void fix_reported_quirks();
  void take_turn();
  void run(coordinator::OperationKind operation, bool wipe_data = false);
  /// What the words of a command that was refused ask of a person.
  void apply_suggested_fix(const coordinator::View& view);
  void lose_newest_rows();
  void pause();
  void recover();
  void add_silent(std::vector<NodeId>& nodes) const;
  /// `skep replace`: a look, then the end of the machine where the others go on without it.
  void replace();
  void finish_replace();
  bool may_destroy(const coordinator::View& view, const NodeId& node, bool is_off);
  /// As `status` shows them.
  std::vector<NodeId> paused_nodes() const;
  bool last_succeeded() const;

  Environment& env_;
  CoordinatorProcess& coordinator_;
  Hooks hooks_;
  UnattendedPeriod unattended_{env_, coordinator_};
  bool wants_down_ = false;  // until a `down` ends well, or another mind is made up
  bool down_is_repair_ = false;
  bool wants_recover_ = false;
  bool wants_wipe_ = false;                      // likewise, with the data
  bool has_wiped_ = false;                      // some time
  std::optional<NodeId> replacing_;          // where the look says that it may
  std::optional<NodeId> destroyed_;             // whose machine the ledger has still to forget
  std::optional<std::int64_t> lose_after_;  // for the next `up`
  std::string recovery_method_;
  int downs_done_ = 0;  // since the healing
  Tick started_at_{};        // of the last command
};

}  // namespace skep::sim
