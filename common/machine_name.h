// Machine names. A node's first machine has the node's name, such as "sw2". A replacement that
// runs beside its predecessor needs a name of its own: "sw2-gen2", then "sw2-gen3".
//
// The NodeId in specs, in the ledger and at the provider is always the machine name. Operators may
// use either name. skep.yaml rejects node names that end like the name of a replacement.

#pragma once

#include <cstdint>

#include "common/ids.h"

namespace skep {

/// Returns the name in skep.yaml: "sw2" for both "sw2" and "sw2-gen3".
NodeId configured_name(const NodeId& machine);

/// Returns 1 for "sw2", and 3 for "sw2-gen3".
std::uint32_t machine_generation(const NodeId& machine);

/// Returns the name of the machine that replaces `machine`.
NodeId successor_name(const NodeId& machine);

}  // namespace skep
