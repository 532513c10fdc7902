// Decides whether applications can connect, which a command waits for before it reports success.

#pragma once

#include "coordinator/model/policy_input.h"

namespace skep::coordinator {

/// Opens when the proxy of every serving node leads to a usable writer, and the usable members are
/// in DNS. Nodes that are paused or in maintenance do not count.
Gate gate_endpoint(const PolicyInput& input);

}  // namespace skep::coordinator
