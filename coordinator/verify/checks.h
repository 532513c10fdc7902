// Evaluates the observations of `skep verify`. Pure.

#pragma once

#include <string>
#include <vector>

#include "coordinator/render/verify.h"
#include "coordinator/verify/probes.h"

namespace skep::coordinator::verify {

/// Returns the result of each check. `observations` has every node of `config`, in the same order.
std::vector<VerifyCheck> run_checks(const Config& config,
                                    const std::vector<Observation>& observations);

}  // namespace skep::coordinator::verify
