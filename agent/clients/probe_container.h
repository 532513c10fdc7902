// The probe container: a small HTTP server that every node runs on the overlay network.

#pragma once

#include <cstdint>
#include <string>

#include "common/ids.h"

namespace skep::agent::network {

constexpr std::uint16_t kProbePort = 7000;

/// Returns "skep-probe-sw1". In a classic swarm, a name can be on the overlay only once.
std::string probe_container_name(const NodeId& node);

/// Returns the address of the container that tests the overlay: MariaDB's `overlay_address` plus
/// 100 ("10.78.0.11" -> "10.78.0.111"). Returns "" if the address is invalid.
std::string probe_address(const std::string& overlay_address);

}  // namespace skep::agent::network
