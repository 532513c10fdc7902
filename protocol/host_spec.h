// The parts of a node spec that configure the host: packages, data disk and DNS resolver.

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/units.h"
#include "protocol/enum_names.h"

namespace skep::protocol {

struct PackagesSpec {
  std::vector<std::string>
      install;  // names of the node's own distribution, resolved by the room's backend
  std::vector<std::string> hold;  // never upgraded unattended: the engine's
  bool operator==(const PackagesSpec&) const = default;
};

/// Automatic selects LVM if the kernel has device-mapper, and Plain otherwise.
enum class Layout : std::uint8_t { Automatic, Lvm, Plain };

constexpr EnumNames<3> enum_names(Layout) {
  return {"automatic", "lvm", "plain"};
}

enum class FileSystem : std::uint8_t { Xfs, Btrfs };

constexpr EnumNames<2> enum_names(FileSystem) {
  return {"xfs", "btrfs"};
}

struct DiskSpec {
  std::string device;  // empty: the one empty disk that is there; two are refused
  Layout layout = Layout::Automatic;
  FileSystem file_system = FileSystem::Btrfs;
  std::uint8_t docker_percent = 60;  // of the disk where docker and mysql name no size
  Bytes docker;                      // 0: docker_percent
  Bytes mysql;                       // 0: what remains
  std::string docker_path = "/var/lib/docker";
  std::string mysql_path = "/opt/mysql";  // the data directory is <mysql_path>/data
  std::optional<std::string> approved_disk;  // a disk that a person gave: its serial, or else its place
  bool operator==(const DiskSpec&) const = default;
};

struct ResolvSpec {
  std::vector<std::string> search;
  std::vector<std::string> upstream;  // empty: those that the host had
  bool operator==(const ResolvSpec&) const = default;
};

}  // namespace skep::protocol
