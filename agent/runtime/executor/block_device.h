// Reads the properties of a block device from /dev and sysfs.

#pragma once

#include <sys/types.h>

#include <optional>
#include <string>
#include <vector>

#include "common/result.h"
#include "common/units.h"

namespace skep::agent::executor {

struct BlockDevice {
  std::string path;  // "/dev/vdb"
  dev_t number = 0;
  std::string sysfs;  // "/sys/devices/.../block/vdb"
  std::string name;   // The kernel's name: "vdb", or "loop3" for a bind-mounted loop device.

  std::string major_minor() const;  // "254:16"
  /// Returns true if another device's node is mounted on `path`, as for a disk in a container.
  bool is_bind_mounted() const;
  bool is_whole_disk() const;  // False for a partition.
};

/// Returns nullopt if `path` is not a block device that sysfs knows.
std::optional<BlockDevice> find_block_device(const std::string& path);

/// Returns the trimmed content of a file in the device's sysfs directory, or "" if it is missing.
std::string sysfs_attribute(const BlockDevice& device, const std::string& name);

Bytes device_size(const BlockDevice& device);
/// Returns the logical sector size.
Bytes sector_size(const BlockDevice& device);
/// Returns the serial number from sysfs or /dev/disk/by-id, or "" if there is none.
std::string serial_number(const BlockDevice& device);
/// Returns a stable name for the port or slot that the disk is attached to.
std::string bus_address(const BlockDevice& device);
/// Returns the sorted paths of the partitions, such as "/dev/vdb1".
std::vector<std::string> list_partitions(const BlockDevice& device);
/// Returns the devices that are stacked on the disk or its partitions, such as "dm-0".
std::vector<std::string> list_holders(const BlockDevice& device);

}  // namespace skep::agent::executor
