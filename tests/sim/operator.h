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
  struct Eyes {
    std::function<void()> switch_on;  // all machines that are off: `down` does not start any
    std::function<bool()> stranded;   // no member can find the others again
    std::function<bool()> serves;     // a Primary stands somewhere
    std::function<std::vector<NodeId>()> off;          // machines without power
    std::function<const std::set<NodeId>&()> cut_off;  // these run, and are not heard
    std::function<void(const NodeId&)> switch_off;     // until somebody reaches it again
    /// The data folder of a node is put elsewhere, as words asked for.
    std::function<void(const NodeId&)> set_aside;
    /// Moves the node's data directory away if it holds another cluster's database.
    std::function<void(const NodeId&)> set_another_aside;
    /// Moves the node's data directory away if it has a position but no client has ever committed.
    std::function<void(const NodeId&)> set_unused_aside;
    /// Its member stops in order, by a signal: its engine hangs.
    std::function<void(const NodeId&)> shut_down;
    std::function<void(const NodeId&)> kill_frozen;
    /// Another member has applied all that its member has, as the command waits for before the end.
    std::function<bool(const NodeId&)> spared;
    /// Hosts on which something stands that somebody must clear away; he does so as words say.
    std::function<bool()> burdened;
    std::function<void(const NodeId&, Reason)> clear_away;
    /// Disks that he has made up his mind to give.
    std::function<void()> give_disks;
    /// Its machine ends, and the next one that is ordered is another.
    std::function<void(const NodeId&)> end_machine;
  };

  Operator(Setting& setting, CoordinatorLife& coordinator, Eyes eyes)
      : setting_(setting), coordinator_(coordinator), eyes_(std::move(eyes)) {}

  /// The first `up`; then a look now and then, for as long as the history lasts.
  void begin();
  /// Everything planned is done, and the last `up`, which began after the healing, has ended.
  bool is_through() const;
  /// How a group that had lost its last view was seeded anew, "by recover"; empty: none had.
  const std::string& rescued() const { return rescued_; }

 private:
  void watch();
  /// Reads what the command says of hosts that stand still.
  void look_at_screen();
  void turn();
  void run(coordinator::Aim aim, bool wipes = false);
  /// What the words of a command that was refused ask of a person.
  void do_as_told(const coordinator::View& ended);
  void lose_newest_rows();
  void pause();
  void recover();
  void add_silent(std::vector<NodeId>& nodes) const;
  /// `skep replace`: a look, then the end of the machine where the others go on without it.
  void replace();
  void end_replaced();
  bool may_end(const coordinator::View& seen, const NodeId& node, bool apart);
  /// As `status` shows them.
  std::vector<NodeId> paused() const;
  bool ended_well() const;

  Setting& setting_;
  CoordinatorLife& coordinator_;
  Eyes eyes_;
  Night night_{setting_, coordinator_};
  bool takes_down_ = false;  // until a `down` ends well, or another mind is made up
  bool rescues_ = false;
  bool recovers_ = false;
  bool wipes_ = false;                      // likewise, with the data
  bool wiped_ = false;                      // some time
  std::optional<NodeId> replaces_;          // where the look says that it may
  std::optional<NodeId> ended_;             // whose machine the ledger has still to forget
  std::optional<std::int64_t> lose_after_;  // for the next `up`
  std::string rescued_;
  int downs_done_ = 0;  // since the healing
  Tick began_{};        // of the last command
};

}  // namespace skep::sim
