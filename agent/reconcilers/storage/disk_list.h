// Formats the output of `skep-agent disks`, which `skep disk give` reads over SSH.

#pragma once

#include <string>
#include <vector>

#include "agent/effects/effect.h"

namespace skep::agent {

/// Returns a JSON array on one line. Each object has the keys device, serial, bus_path, size_bytes,
/// eligible, description and aliases.
std::string disks_to_json(const std::vector<Disk>& disks);

}  // namespace skep::agent
