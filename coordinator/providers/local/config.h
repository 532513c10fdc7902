// The `local` section of skep.yaml.

#pragma once

#include <cstdint>
#include <string>

#include "common/units.h"
#include "coordinator/config/settings/setting.h"
#include "coordinator/providers/local/system.h"

namespace skep::coordinator {

/// What the local provider runs each node in.
enum class MachineKind : std::uint8_t { Automatic, Vm, Container };

struct LocalConfig {
  MachineKind machines = MachineKind::Automatic;
  /// What new machines run: one of local::kBuiltSystems, or the path of a root file system.
  std::string system{local::kDefaultSystem};
  Bytes memory = mib(1536);  // VMs only.
  std::uint32_t cores = 2;   // VMs only.
  Bytes disk = gib(8);       // The size of the data disk.
  std::string subnet;        // If empty, a free subnet is chosen.
};

namespace config {

Settings local_settings(LocalConfig& settings);

}  // namespace config
}  // namespace skep::coordinator
