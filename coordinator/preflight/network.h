// Judges the network between the nodes from the probes that have arrived.

#pragma once

#include <span>

#include "coordinator/preflight/inspected_host.h"

namespace skep::coordinator::checks {

/// Returns what every host has to send, once `hosts` have started their inspection.
protocol::ProbeRequest plan_probes(std::span<const InspectedHost> hosts);

/// Returns the TCP, UDP and MTU results for the paths from `hosts` to `receiver`. Paths to or from
/// a host that could not be inspected are left out, as are those between two network_only hosts.
CheckResults check_paths_to(const InspectedHost& receiver, std::span<const InspectedHost> hosts);

}  // namespace skep::coordinator::checks
