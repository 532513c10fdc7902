// The ledger entries of a bootstrap: a new epoch, its single attempt, and the result.

#pragma once

#include <optional>

#include "common/time.h"
#include "coordinator/model/limits.h"
#include "coordinator/policy/gate_bootstrap.h"
#include "coordinator/policy/plan.h"

namespace skep::coordinator {

/// How long the bootstrap node has to start MariaDB. It normally takes seconds.
inline constexpr Duration kBootstrapStartTimeout{20'000};
/// How long its reconciler must also have been idle before the attempt fails. This tolerates a few
/// quick retries, and leaves time for a sample from a member that has just started.
inline constexpr Duration kBootstrapIdleTimeout{2 * kHeartbeatInterval + kHeartbeatInterval / 2};

/// Returns the positions of all nodes, except those that the open recovery excludes.
std::vector<RecoveredPosition> recovered_positions(const PolicyInput& input);

/// Applies choose_bootstrap_node() to the fleet. Also refuses, with Reason::NodeNotInConfig, if a
/// node that may have newer data is missing from skep.yaml.
BootstrapDecision decide_bootstrap(const PolicyInput& input);

/// Starts a new epoch if a bootstrap is needed and the current epoch has used its attempt.
std::optional<Decision> raise_epoch(const PolicyInput& input);

/// Opens the epoch's bootstrap intent, or opens the gate if a Primary Component already exists.
std::optional<Decision> begin_bootstrap(const PolicyInput& input);

/// Closes the intent. On success this pins the state UUID. A failed attempt is never repeated.
std::optional<Decision> end_bootstrap(const PolicyInput& input);

}  // namespace skep::coordinator
