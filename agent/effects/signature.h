// A signature that libblkid found on a block device.

#pragma once

#include <string>

namespace skep::agent {

/// A file system, a RAID or LVM member, or a partition table.
struct Signature {
  std::string type{};  // libblkid's TYPE or PTTYPE, such as "ext4", "LVM2_member" or "gpt".
  std::string label{};
  std::string uuid{};
  bool partition_table = false;
  bool unfinished = false;  // mkfs was interrupted. Only XFS records this.
  bool bad_checksum = false;
  /// Why the device could not be probed. Such a device gets one signature with only this member
  /// set, so that it is never mistaken for an empty one.
  std::string probe_error{};

  bool operator==(const Signature&) const = default;
};

/// Returns a description for display, such as `ext4 "backup" UUID 7d0c` or `gpt partition table`.
std::string describe(const Signature& signature);

}  // namespace skep::agent
