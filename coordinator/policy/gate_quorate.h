// Delays the start of Consul until enough servers exist to elect its first leader.

#pragma once

#include "coordinator/model/policy_input.h"

namespace skep::coordinator {

/// The gate before the `quorate` stage. Opens when all servers are prepared, and then stays open.
Gate gate_quorate(const PolicyInput& input);

}  // namespace skep::coordinator
