// The tools of FakeDisks that manage Skep's thin pool. They are atomic, so an interrupted one has
// taken effect.

#include <fmt/format.h>

#include "agent/clients/thin_pool.h"
#include "agent/reconcilers/shared/disk_claim.h"
#include "common/strings.h"
#include "tests/fakes/fake_disks.h"

namespace skep::fakes {

std::string FakeDisks::resolve_link(const std::string& device) {
  return device == agent::thin_pool::kDevice ? "/dev/skep/pool" : device;
}

std::optional<agent::ToolResult> FakeDisks::manage_pool(const std::vector<std::string>& argv) {
  using agent::ToolResult;
  const std::string_view tool = argv[0];
  const bool lists = tool == "lvs" && contains(argv, "lv_name,segtype,vg_free");
  if (!lists && tool != "dmsetup" && tool != "lvconvert" && tool != "lvchange" &&
      tool != "lvremove")
    return std::nullopt;
  const ToolResult not_found{.status = 5, .err = "Failed to find logical volume\n"};
  if (!groups.contains(agent::kVolumeGroup)) return not_found;
  Group& group = groups.at(agent::kVolumeGroup);
  ToolResult result;
  if (lists) {
    for (const auto& [name, size] : group.volumes) {
      if (group.pool && name == "pool_metadata") continue;  // LVM hides it.
      result.out +=
          fmt::format("  {} {} {}\n", name, group.pool && name == "pool" ? "thin-pool" : "linear",
                      unallocated(agent::kVolumeGroup).count);
    }
  } else if (tool == "lvconvert") {
    if (!group.volumes.contains("pool") || !group.volumes.contains("pool_metadata"))
      return not_found;
    group.pool = Pool{};
  } else if (!group.pool || (tool == "dmsetup" && !group.pool->active)) {
    return not_found;
  } else if (tool == "lvchange") {
    group.pool->active = true;
  } else if (tool == "lvremove") {
    group.pool.reset();
    for (const std::string name : {"pool", "pool_metadata"}) {
      group.volumes.erase(name);
      parts.erase("/dev/skep/" + name);
    }
  } else {
    const std::uint64_t size = parts.at("/dev/skep/pool").size.count;
    result.out = fmt::format("0 {} thin-pool {} 418/4096 0/{} - rw\n", size / 512,
                             group.pool->transaction, size / agent::thin_pool::kChunkSize.count);
  }
  return result;
}

}  // namespace skep::fakes
