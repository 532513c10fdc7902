// The parts of a node spec that configure the host: data disk and DNS resolver.

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/units.h"
#include "protocol/encoding/enum_names.h"
#include "protocol/spec/encryption.h"

namespace skep::protocol {

/// Automatic selects LVM if the kernel has device-mapper, and Plain otherwise.
enum class Layout : std::uint8_t { Automatic, Lvm, Plain };

constexpr EnumNames<3> enum_names(Layout) {
  return {"automatic", "lvm", "plain"};
}

/// Automatic selects btrfs on Debian and Ubuntu, and XFS on other systems.
enum class FileSystem : std::uint8_t { Automatic, Xfs, Btrfs };

constexpr EnumNames<3> enum_names(FileSystem) {
  return {"automatic", "xfs", "btrfs"};
}

/// How Docker stores images and containers. Automatic keeps the driver of an existing disk. On a
/// new one it selects btrfs if that is the file system, and overlay2 otherwise.
enum class StorageDriver : std::uint8_t { Automatic, Btrfs, Overlay2, DeviceMapper };

constexpr EnumNames<4> enum_names(StorageDriver) {
  return {"automatic", "btrfs", "overlay2", "devicemapper"};
}

/// The last major version of Docker that has StorageDriver::DeviceMapper.
inline constexpr int kLastDeviceMapperVersion = 24;

struct DiskSpec {
  std::string device;  // If empty, the host must have exactly one empty disk.
  Layout layout = Layout::Automatic;
  FileSystem file_system = FileSystem::Automatic;
  std::uint8_t docker_percent = 60;  // Docker's share of the disk if no size is given.
  Bytes docker;                      // 0 uses docker_percent.
  Bytes mysql;                       // 0 uses the rest of the disk.
  std::string docker_path = "/var/lib/docker";
  std::string mysql_path = "/opt/mysql";  // The data directory is <mysql_path>/data.
  /// The serial number, or else bus address, of a disk that the operator approved with `skep disk
  /// give`.
  std::optional<std::string> approved_disk;
  bool autodefrag = false;  // A mount option for Docker's logical volume, if that has btrfs.
  /// Btrfs requires FileSystem::Btrfs, and DeviceMapper requires Layout::Lvm.
  StorageDriver storage_driver = StorageDriver::Automatic;
  /// A new disk counts as empty if it holds only random bytes, as a new encrypted volume does.
  bool erase_random = false;
  EncryptionSpec encryption{};  // It requires Layout::Lvm, which Automatic then selects.
  bool operator==(const DiskSpec&) const = default;
};

struct ResolvSpec {
  std::vector<std::string> search;
  std::vector<std::string> upstream;  // If empty, the host's original name servers are used.
  bool operator==(const ResolvSpec&) const = default;
};

}  // namespace skep::protocol
