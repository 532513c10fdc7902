// Records the steps of a Galera bootstrap in the ledger, the coordinator's database. Each attempt
// gets a new number, its epoch. An intent record is opened before the attempt starts and closed
// with its result. The functions that return a Decision return nullopt if their step is not due.

#pragma once

#include <optional>

#include "common/time.h"
#include "coordinator/model/limits.h"
#include "coordinator/policy/bringup/gate_bootstrap.h"
#include "coordinator/policy/plan.h"

namespace skep::coordinator {

/// How long the bootstrap node has to start MariaDB. It normally takes seconds.
inline constexpr Duration kBootstrapStartTimeout{20'000};
/// After kBootstrapStartTimeout, the attempt fails only once the node's galera reconciler has also
/// been idle for this long. This tolerates a few quick retries, and leaves time for a health sample
/// from a member that has just started.
inline constexpr Duration kBootstrapIdleTimeout{2 * kHeartbeatInterval + kHeartbeatInterval / 2};

/// Returns the state of each node's data, omitting nodes that a recovery in progress leaves out.
std::vector<RecoveredPosition> recovered_positions(const PolicyInput& input);

/// Applies choose_bootstrap_node() to the fleet. Also refuses, with Reason::NodeNotInConfig, if a
/// node that may have newer data is missing from skep.yaml.
BootstrapDecision decide_bootstrap(const PolicyInput& input);

/// Starts a new epoch if a bootstrap is needed and the current epoch has used its attempt.
std::optional<Decision> raise_epoch(const PolicyInput& input);

/// Opens the epoch's bootstrap intent. If a Primary Component already exists, records instead that
/// the other nodes may join it.
std::optional<Decision> begin_bootstrap(const PolicyInput& input);

/// Closes the bootstrap intent. On success, records the cluster's state UUID, which all members
/// must have from then on. After a failure, another attempt needs a new epoch.
std::optional<Decision> end_bootstrap(const PolicyInput& input);

}  // namespace skep::coordinator
