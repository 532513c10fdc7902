// Turns the inspection of several hosts into the results of `skep check`.

#pragma once

#include <span>

#include "coordinator/preflight/inspected_host.h"

namespace skep::coordinator::checks {

/// Returns the hosts' own results, and those that compare hosts: clocks and the network. A
/// network_only host that could not be inspected is ignored.
CheckResults evaluate(std::span<const InspectedHost> hosts);

/// Refuses with Reason::HostCheckFailed if any check has failed. The error names each failure, and
/// has their evidence and fixes.
Result<void> require_passed(const CheckResults& results);

}  // namespace skep::coordinator::checks
