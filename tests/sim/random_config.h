// DrawnConfig: the skep.yaml of one history, as one person or another writes it.

#pragma once

#include <string>
#include <vector>

#include "coordinator/config/config.h"
#include "tests/sim/rng.h"

namespace skep::sim {

/// Of the playground, where it has one.
inline constexpr const char* kRegistry = "10.77.0.1:5000";

/// Of another database, which a person knows again by it.
inline constexpr const char* kForeignUuid = "5a0b0000-0000-4000-8000-00000000beef";

std::string machine_address(std::size_t index);

coordinator::Config random_config(Rng& rng, const std::vector<NodeId>& nodes);

}  // namespace skep::sim
