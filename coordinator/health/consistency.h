// Compares the members' data with each other and with the ledger's high-water mark.
//
// Members can report Primary, Synced and the right UUID although their data differs (galera.md
// 10.6) or committed rows are gone (galera.md 10.5). These checks therefore compare seqnos after a
// causal wait, and digests of the sentinel table.

#pragma once

#include <deque>
#include <map>
#include <string>

#include "common/time.h"
#include "coordinator/health/member.h"
#include "coordinator/model/condition.h"
#include "coordinator/model/fleet.h"

namespace skep::coordinator {

/// Agents read the sentinel table every 10 s. Older readings than this are ignored.
inline constexpr Duration kMaxSentinelAge{25'000};
/// Long enough for a second reading to confirm the first.
inline constexpr Duration kCausalCriticalAfter{12'000};

class ConsistencyChecker {
 public:
  /// Records `node.health`, which was observed at `at` on the coordinator's clock. Call in order of
  /// arrival. `high_water_mark` is the ledger's value for `state_uuid` before this sample.
  void add_sample(const NodeState& node, Tick at, std::int64_t high_water_mark,
                  const std::string& state_uuid);

  /// Adds the cluster-wide conditions that currently apply.
  void evaluate(const Fleet& fleet, const ExpectedMembers& expected, Conditions& conditions);

 private:
  /// A member's seqno after a causal wait.
  struct CausalRead {
    Tick at;
    std::int64_t committed = -1;
  };
  struct Commit {
    Tick at;
    std::int64_t seqno = -1;
    NodeId node;
  };
  /// A member's position when it last became Synced.
  struct Rejoin {
    bool synced = false;  // In the latest sample.
    std::int64_t seqno = -1;
    std::int64_t high_water_mark = -1;  // When the first Synced sample arrived.
    Tick received_at{};
    bool stale = false;  // The sample may predate commits that the mark includes.
  };

  void check_causal_reads(const Fleet& fleet, Conditions& conditions) const;
  static void check_sentinels(const Fleet& fleet, Conditions& conditions);
  void check_for_lost_rows(const Fleet& fleet, const ExpectedMembers& expected,
                           Conditions& conditions);

  std::deque<Commit> commits_;  // Ascending in both time and seqno.
  std::map<NodeId, CausalRead> causal_reads_;
  std::map<NodeId, Rejoin> rejoins_;
};

}  // namespace skep::coordinator
