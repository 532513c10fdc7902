// Pins Docker's version, so that a node that is added later gets what the others have.

#pragma once

#include <optional>

#include "coordinator/policy/plan.h"

namespace skep::coordinator {

/// Records a version for each operating system in the cluster: first the one that any node reports,
/// and later a different one if all nodes with that system have it.
std::optional<Decision> pin_engine_version(const PolicyInput& input);

}  // namespace skep::coordinator
