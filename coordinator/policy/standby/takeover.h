// Decides when a standby takes over, and when a coordinator steps down. See README.md.

#pragma once

#include <map>
#include <optional>
#include <string>

#include "coordinator/model/ledger/cluster_state.h"
#include "coordinator/model/policy_input.h"
#include "coordinator/model/view/view.h"
#include "coordinator/policy/plan.h"
#include "protocol/report/witness.h"

namespace skep::coordinator {

/// How long most nodes must have been without a coordinator. A restart of the service takes less.
inline constexpr Duration kServiceGoneAfter{10'000};
inline constexpr Duration kTakeoverAfter{30'000};

/// What a standby makes of the nodes' reports.
struct StandbyAssessment {
  /// Most nodes have had no coordinator for kServiceGoneAfter, or none that answers has one.
  bool is_service_gone = false;
  /// Why the standby may do no more than alert, or "".
  std::string obstacle{};
  bool takes_over = false;
};

/// The latest report of each node's witness. A report counts for a few seconds.
class Witnesses {
 public:
  void add(const NodeId& node, const protocol::WitnessReport& report, Tick now);

  /// `copy` is the newest state that the standby has.
  StandbyAssessment assess(const ClusterState& copy, Tick now) const;

  /// Returns why `copy` may lack a change that the nodes have seen, or "".
  std::string describe_doubt(const ClusterState& copy, Tick now) const;

  /// Returns whether the coordinator of `state` must step down: most nodes follow a later term, or
  /// its takeover can no longer get a majority.
  bool is_outvoted(const ClusterState& state, Tick now) const;

  /// Returns a term after that of `state`, and after those that the nodes have seen. It skips the
  /// next one, which a takeover may get at the same moment: neither of two equal terms yields.
  Term promotion_term(const ClusterState& state, Tick now) const;

  bool have_all_answered(const ClusterState& state, Tick now) const;
  bool has_coordinator(const ClusterState& state, Tick now) const;
  /// Returns whether nodes answer, but none of them to a standby.
  bool is_standby_missing(const ClusterState& state, Tick now) const;

 private:
  struct Witness {
    protocol::WitnessReport report;
    Tick heard_at;
    Tick attended_at;  // The last time that it may have had a coordinator.
  };
  std::map<NodeId, Witness> current(const ClusterState& state, Tick now) const;

  std::map<NodeId, Witness> witnesses_;
};

/// Returns whether to send the node a copy of the state. One that refuses this coordinator, or is
/// not connected to it, may have the copy of a newer one.
bool accepts_copy(const NodeView& node);

/// Returns what a standby adds to its copy when it takes over, besides a new term and instance.
FactUpdates takeover_facts(const Facts& copy);

/// Returns whether most nodes are online, and have not seen a change that rules out the takeover.
bool can_win_majority(const PolicyInput& input);

/// Ends the takeover once most nodes have accepted the new term. Until then, the standby must make
/// no other decision.
std::optional<Decision> confirm_takeover(const PolicyInput& input);

/// Returns whether this is a standby that leaves `operation` as it is. No term fences the provider,
/// so a standby neither orders nor destroys machines. It continues all other operations.
bool awaits_promotion(const ClusterState& state, const Operation& operation);

/// Returns whether the coordinator of `own` must step down, given an authentic copy from a node.
bool is_superseded(const Facts& own, const Facts& copy);

/// Returns what `skep promote` changes in an existing ledger.
FactUpdates promotion_facts(const Facts& facts, Term lowest_term);

/// Fails with Reason::NotPromoted if the ledger is a standby's, and the request is not for one.
Result<void> check_promoted(const PolicyInput& input);

}  // namespace skep::coordinator
