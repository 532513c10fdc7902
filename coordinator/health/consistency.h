// Agreement: what the members say of one history, held against one another and the record.  Pure.
//
// The usual words (Primary, Synced, size 3, the right UUID) can all be said by members that differ
// in silence (galera.md 10.6), or by one that came back without committed rows (10.5).  So
// positions are compared after a causal wait, and the sentinel's rows by their digest.

#pragma once

#include <deque>
#include <map>
#include <string>

#include "common/time.h"
#include "coordinator/health/member.h"
#include "coordinator/model/condition.h"
#include "coordinator/model/fleet.h"

namespace skep::coordinator {

/// The sentinel is read every 10 s: older readings are not compared, and what two of them say
/// holds.
inline constexpr Duration kMaxSentinelAge{25'000};
inline constexpr Duration kCausalCriticalAfter{12'000};

class ConsistencyChecker {
 public:
  /// `at`: when it was looked at, by our clock.  Samples come in the order in which they were
  /// heard. `record`: the highest position of the pinned history on record before this sample.
  void add_sample(const NodeState& node, Tick at, std::int64_t high_water_mark, const std::string& state_uuid);

  /// Conditions of the cluster.
  void evaluate(const Fleet& fleet, const ExpectedMembers& expected, Conditions& conditions);

 private:
  /// What a member had after a causal wait, and when that was.
  struct CausalRead {
    Tick at;
    std::int64_t committed = -1;
  };
  struct Commit {
    Tick at;
    std::int64_t seqno = -1;
    NodeId node;
  };
  /// A member's first Synced look after it was seen otherwise: with what it came back.
  struct Rejoin {
    bool synced = false;  // as of its last sample
    std::int64_t seqno = -1;
    std::int64_t high_water_mark = -1;  // at that moment
    Tick received_at{};              // then
    bool stale = false;  // that look was before, and the record may be of rows that came since
  };

  void check_causal_reads(const Fleet& fleet, Conditions& conditions) const;
  static void check_sentinels(const Fleet& fleet, Conditions& conditions);
  void check_for_lost_rows(const Fleet& fleet, const ExpectedMembers& expected, Conditions& conditions);

  std::deque<Commit> commits_;  // rising in time and position
  std::map<NodeId, CausalRead> causal_reads_;
  std::map<NodeId, Rejoin> rejoins_;
};

}  // namespace skep::coordinator
