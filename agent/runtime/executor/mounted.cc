#include "agent/runtime/executor/mounted.h"

#include <algorithm>
#include <array>

#include "common/mountinfo.h"
#include "common/strings.h"

namespace skep::agent::executor {

MountedDevices parse_mounted_devices(std::string_view mountinfo) {
  MountedDevices out;
  for (const MountEntry& mount : parse_mountinfo(mountinfo)) {
    out.numbers.insert(mount.device_number);
    if (mount.source.starts_with('/')) out.sources.push_back(mount.source);
  }
  return out;
}

std::vector<std::string> parse_swaps(std::string_view swaps) {
  std::vector<std::string> out;
  for (const std::string& line : split_lines(swaps)) {
    if (!line.starts_with('/')) continue;
    out.push_back(unescape_kernel_path(line.substr(0, line.find_first_of(" \t"))));
  }
  return out;
}

bool is_ignored_device(std::string_view name) {
  constexpr std::array<std::string_view, 8> kPrefixes{"loop", "ram", "zram", "dm-",
                                                      "sr",   "fd",  "nbd",  "md"};
  return std::ranges::any_of(kPrefixes, [&](std::string_view prefix) {
    return name.starts_with(prefix) && is_digits(name.substr(prefix.size()));
  });
}

}  // namespace skep::agent::executor
