// Parses the kernel's lists of mounted devices and swap areas.

#pragma once

#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace skep::agent::executor {

struct MountedDevices {
  std::set<std::string> numbers;     // "254:16". btrfs reports a virtual device, not its disk.
  std::vector<std::string> sources;  // "/dev/vdb"
};

/// Parses the text of /proc/self/mountinfo. Source: proc(5).
MountedDevices parse_mounted_devices(std::string_view mountinfo);

/// Returns the paths of the swap areas in the text of /proc/swaps.
std::vector<std::string> parse_swaps(std::string_view swaps);

/// Returns true for names in /dev that cannot be a data disk: loop, ram, zram, dm-, sr, fd, nbd or
/// md, followed by a number.
bool is_ignored_device(std::string_view name);

}  // namespace skep::agent::executor
