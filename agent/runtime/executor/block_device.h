// BlockNode: a block device as /dev and sysfs show it.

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
  std::string
      name;  // as sysfs calls it: "vdb", or "loop3" where a loop device is bound to the path

  std::string major_minor() const;  // "254:16"
  /// Another device's node stands under this name: a disk of a container.
  bool is_bind_mounted() const;
  bool is_whole_disk() const;  // no partition
};

/// Nothing where the path is no block device, or one that sysfs does not know.
std::optional<BlockDevice> find_block_device(const std::string& path);

/// A file of the device's folder in sysfs, without blanks at both ends; empty where there is none.
std::string sysfs_attribute(const BlockDevice& node, const std::string& name);

Bytes device_size(const BlockDevice& node);
/// Its logical sector.
Bytes sector_size(const BlockDevice& node);
std::string serial_number(const BlockDevice& node);
/// What identifies the place where the disk is plugged in.
std::string bus_address(const BlockDevice& node);
/// Device nodes, sorted: "/dev/vdb1".
std::vector<std::string> list_partitions(const BlockDevice& node);
/// Names of the devices that stand upon it or upon a partition: "dm-0".
std::vector<std::string> list_holders(const BlockDevice& node);

}  // namespace skep::agent::executor
