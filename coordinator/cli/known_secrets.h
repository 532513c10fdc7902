// Collects the secrets that `skep logs` and `skep diagnose` remove from their output.

#pragma once

#include <vector>

#include "common/secret.h"
#include "coordinator/cluster/cluster_context.h"

namespace skep::coordinator {

/// Returns the secrets in skep.yaml, every stored version of every secret in the state directory,
/// and those derived from them. Skips what this user cannot read.
std::vector<Secret> known_secrets(const ClusterContext& context);

}  // namespace skep::coordinator
