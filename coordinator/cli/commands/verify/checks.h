// Judge: from what was seen on every node to the lines of `skep verify`.  Pure.

#pragma once

#include <string>
#include <vector>

#include "coordinator/cli/commands/verify/probes.h"
#include "coordinator/cli/render/verify.h"

namespace skep::coordinator::verify {

/// `seen` has every node of the YAML, in its order.
std::vector<VerifyCheck> run_checks(const Config& config, const std::vector<Observation>& observations);

}  // namespace skep::coordinator::verify
