// Delays the start of Consul until enough servers exist to elect its first leader.

#pragma once

#include "coordinator/model/policy_input.h"

namespace skep::coordinator {

/// Returns whether nodes may start Consul and so advance to the `quorate` stage, or why not. The
/// gate opens when all Consul server nodes have reached the `prepared` stage, and then stays open.
Gate gate_quorate(const PolicyInput& input);

}  // namespace skep::coordinator
