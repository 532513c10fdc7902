// The tools of FakeDisks that measure and extend partitions, volumes and file systems. They are
// atomic, so an interrupted one has taken effect.

#include <algorithm>

#include "agent/reconcilers/shared/partition_table.h"
#include "common/strings.h"
#include "tests/fakes/fake_disks.h"

namespace skep::fakes {

Bytes FakeDisks::partition_size(const FakeDisk& disk) {
  const auto table = agent::partition::parse_table(disk.table);
  return {table.partitions.empty() ? 0 : table.partitions.front().size * 512};
}

Bytes FakeDisks::unallocated(const std::string& group) {
  std::uint64_t left = content(groups.at(group).device)->formatted.count;
  for (const auto& [name, size] : groups.at(group).volumes)
    left -= std::min(left, parts["/dev/" + group + "/" + name].size.count);
  return {left};
}

std::optional<agent::ToolResult> FakeDisks::resize(const agent::RunTool& tool) {
  using agent::ToolResult;
  const auto& argv = tool.argv;
  const std::string& device = argv.back();
  const bool on_disk = (argv[0] == "sfdisk" && contains(argv, "-N1")) ||
                       (argv[0] == "partx" && contains(argv, "--update"));
  const bool on_physical = argv[0] == "pvresize" || argv[0] == "lvextend" ||
                           (argv[0] == "pvs" && contains(argv, "pv_size,pv_free"));
  if (!on_disk && !on_physical) return resize_file_system(argv);
  FakeContent* data = content(device);
  if (data == nullptr || (on_physical && !groups.contains(agent::kVolumeGroup)))
    return ToolResult{.status = 5, .err = device + " not found"};
  if (argv[0] == "pvs") {
    return ToolResult{.out = "  " + std::to_string(data->formatted.count) + "B " +
                             std::to_string(unallocated(agent::kVolumeGroup).count) + "B\n"};
  }
  count_write(device);
  if (argv[0] == "sfdisk") {
    std::string& table = disks.at(device).table;
    const std::size_t at = table.find("size=");
    table.replace(at, table.find(',', at) - at, "size= " + text_between(tool.input, ",", "\n"));
  } else if (argv[0] == "partx") {
    parts.at(agent::first_partition(device)).size = partition_size(disks.at(device));
  } else if (argv[0] == "pvresize") {
    data->formatted = data->size;
  } else {
    Bytes& size = parts.at(resolve_link(argv[3])).size;
    const Bytes target = mib(parse_leading_integer<std::uint64_t>(argv[2]).value_or(0));
    if (target <= size || target.count - size.count > unallocated(agent::kVolumeGroup).count)
      return ToolResult{.status = 5, .err = "Insufficient free space"};
    size = target;
  }
  return ToolResult{};
}

std::optional<agent::ToolResult> FakeDisks::resize_file_system(
    const std::vector<std::string>& argv) {
  using agent::ToolResult;
  const bool grows = argv[0] == "xfs_growfs" || (argv[0] == "btrfs" && contains(argv, "resize"));
  if (!grows && argv[0] != "xfs_info" && !contains(argv, "--format=%S %b")) return std::nullopt;
  const FakeFiles::Mount* mounted = files_.mounted_at(argv.back());
  std::string device = mounted == nullptr ? "" : mounted->source;
  if (device.starts_with("/dev/mapper/")) device = "/dev/skep/" + split(device, '-').back();
  FakeContent* data = content(device);
  if (data == nullptr) return ToolResult{.status = 1, .err = argv.back() + " is not mounted"};
  if (grows) data->formatted = data->size;
  const std::string blocks = std::to_string(data->formatted.count / 4096);
  if (argv[0] == "stat") return ToolResult{.out = "4096 " + blocks + "\n"};
  return ToolResult{.out = "meta-data=" + device +
                           " isize=512\ndata     = bsize=4096 blocks=" + blocks + ", imaxpct=25\n"};
}

}  // namespace skep::fakes
