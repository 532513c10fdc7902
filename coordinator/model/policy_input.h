// The input of every policy (a pure decision function in coordinator/policy), and the result of a
// gate (a policy that holds back a step until the rest of the cluster is ready for it).

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "common/reason.h"
#include "common/time.h"
#include "coordinator/config/config.h"
#include "coordinator/model/ledger/cluster_state.h"
#include "coordinator/model/nodes/fleet.h"
#include "coordinator/model/request.h"

namespace skep::coordinator {

/// Everything that a decision may depend on: skep.yaml, the requested operation, the coordinator's
/// persistent state, what the nodes have reported, and the time.
struct PolicyInput {
  const Config& config;
  const Request& request;
  const ClusterState& state;
  const Fleet& fleet;
  Now now;
};

/// Whether a step may proceed. A closed gate is either waiting, or refused until the operator acts.
struct Gate {
  bool open = false;
  bool refused = false;
  ReasonCode reason = Reason::None;  // Set whenever the gate is closed.
  std::string message;               // May be printed after "NODE: ".
  NodeId node;                       // The node that needs the operator, if there is exactly one.
  /// Set if the best available data lacks transactions that were once seen committed
  /// (Reason::BelowHighWaterMark). It is the value of --lose-after that accepts their loss.
  std::optional<std::int64_t> lose_after;

  static Gate pass() { return {.open = true}; }
  static Gate wait(ReasonCode reason, std::string message) {
    return {.reason = reason, .message = std::move(message)};
  }
  static Gate refuse(ReasonCode reason, std::string message, NodeId node = {}) {
    return {
        .refused = true, .reason = reason, .message = std::move(message), .node = std::move(node)};
  }

  /// Returns the error to report if the operation ends while this gate is still closed.
  Error error() const { return {refused ? Code::Refused : Code::TimedOut, message, reason}; }
};

/// Returns whether the request asks for a rebuild that the ledger has not recorded yet.
bool is_rebuild_pending(const PolicyInput& input);

/// Returns whether a teardown was requested, or an interrupted one must be finished first.
bool is_tearing_down(const PolicyInput& input);

/// Returns whether the request or the current operation destroys all machines of the cluster.
bool is_discarding_cluster(const PolicyInput& input);

}  // namespace skep::coordinator
