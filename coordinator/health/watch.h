// Watch: the health of the cluster over time: takes every sample, keeps since when what holds,
// gives verdicts.  Pure: it is given the time.

#pragma once

#include <array>
#include <map>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "coordinator/health/agreement.h"
#include "coordinator/health/quorum.h"
#include "coordinator/health/trend.h"
#include "coordinator/model/condition.h"
#include "coordinator/model/fleet.h"
#include "coordinator/model/situation.h"
#include "coordinator/model/verdict.h"

namespace skep::coordinator {

/// The conditions that latch (Condition::stays). They are stored in the ledger until a command that
/// changes the cluster succeeds, because a later observer may no longer see any sign of them.
inline constexpr std::array kLatchedReasons{Reason::DataInconsistent, Reason::CommittedRowsLost};

class Watch {
 public:
  /// A sample of this node was heard and is in the fleet.
  void take(const NodeState& node, const Record& record, Now now);

  /// What holds now; gives what has turned critical, or stays from now on.  To be called every
  /// kJudgeEvery and when something turned: a condition that is not seen then has ended.
  std::vector<Condition> look(const Situation& situation);

  Verdict of(const NodeState& node, Tick now) const;
  Verdict of_cluster(const Fleet& fleet, Tick now) const;

 private:
  struct Held {
    Condition condition;
    Tick since;
    bool critical = false;  // it was once; counts where it stays
  };
  using Key = std::tuple<NodeId, Reason, std::string>;  // Node, reason, subject.

  void recall(const Record& record, Tick now);
  std::vector<Remark> remarks(const NodeId& about, Tick now) const;

  std::map<NodeId, Trend> trends_;
  Agreement agreement_;
  Quorum quorum_;
  std::map<Key, Held> held_;
};

}  // namespace skep::coordinator
