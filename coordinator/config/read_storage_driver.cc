// Checks engine.storage_driver, which also settles what the section `disks` leaves automatic.

#include "common/strings.h"
#include "coordinator/config/provider_schema.h"
#include "coordinator/config/readers.h"

namespace skep::coordinator::config {

void apply_storage_driver(Section& engine, const ProviderSchema& provider, Config& config) {
  using protocol::FileSystem;
  using protocol::StorageDriver;
  const std::string key = "storage_driver";
  protocol::DiskSpec& disk = config.disk;
  const auto reject = [&](std::string message) {
    engine.add_error(*engine.find(key), key, std::move(message));
  };
  switch (disk.storage_driver) {
    case StorageDriver::Automatic:
      break;
    case StorageDriver::Btrfs:
      if (const std::string os = provider.os_without_btrfs(config); !os.empty()) {
        reject("Docker does not support btrfs on " + os + "; use overlay2");
      } else if (disk.file_system == FileSystem::Xfs) {
        reject("btrfs does not work on xfs; remove disks.file_system, or use overlay2");
      }
      disk.file_system = FileSystem::Btrfs;
      break;
    case StorageDriver::Overlay2:
      if (disk.file_system == FileSystem::Automatic) disk.file_system = FileSystem::Xfs;
      break;
    case StorageDriver::DeviceMapper:
      if (disk.layout == protocol::Layout::Plain)
        reject("devicemapper needs LVM; remove disks.layout, or use overlay2");
      disk.layout = protocol::Layout::Lvm;
      for (const auto& [system, version] : config.packages.engine_versions) {
        if (parse_leading_integer<int>(version) <= protocol::kLastDeviceMapperVersion) continue;
        reject("Docker " + version +
               " has no devicemapper; set engine.version to 24 or older, or use overlay2");
      }
      break;
  }
}

}  // namespace skep::coordinator::config
