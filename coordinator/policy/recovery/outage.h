// Detects a full outage that Galera cannot end by itself.

#pragma once

#include <optional>

#include "common/time.h"
#include "coordinator/model/policy_input.h"

namespace skep::coordinator {

/// How long Galera gets to restore its Primary Component: two attempts, each of which times out
/// after 34 s (galera.md 1.3).
inline constexpr Duration kPrimaryRestoreTimeout{70'000};
/// Replaces kPrimaryRestoreTimeout if the nodes have no saved membership (view) from which Galera
/// could restore the cluster. It only leaves time for a few health samples.
inline constexpr Duration kUnrestorableViewTimeout{10'000};

/// Returns a refusal if the cluster is in a full outage that only the operator can end.
std::optional<Error> check_outage(const PolicyInput& input);

/// Returns whether a recovery may start without `skep recover`. That needs `recover: auto`, unless
/// an operation restarts the only member, which has no cluster to rejoin.
bool may_recover_unasked(const PolicyInput& input);

/// Returns whether all nodes are online and Galera has failed to restore the Primary Component.
bool needs_automatic_recovery(const PolicyInput& input);

}  // namespace skep::coordinator
