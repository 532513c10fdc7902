// Parser for /proc/self/mountinfo. Source: proc(5).

#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace skep {

struct MountEntry {
  std::string device_number;  ///< "major:minor". btrfs reports a virtual device, not its disk.
  std::string root;           ///< The directory of the file system that is mounted: "/", "/docker".
  std::string target;         ///< The mount point.
  std::string type;           ///< The file system type: "xfs".
  std::string source;         ///< A device path, or arbitrary text such as "tmpfs". May be empty.
};

/// Returns the mounts in file order, with paths unescaped. Malformed lines are skipped.
std::vector<MountEntry> parse_mountinfo(std::string_view text);

/// Decodes the octal escapes ("\040") that the kernel uses in mountinfo and /proc/swaps.
std::string unescape_kernel_path(std::string_view path);

}  // namespace skep
