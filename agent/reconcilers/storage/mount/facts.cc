#include "agent/reconcilers/storage/mount/facts.h"

#include "agent/effects/results.h"
#include "common/strings.h"

namespace skep::agent::mount {
namespace {

enum ProbeIndex : std::size_t {
  ClaimAt,
  DisksAt,
  FstabAt,
  MountsAt,
  NodesAt,
  DockerAt,
  MysqlAt,
  WholeAt,
  DockerUnitAt,
  UuidsAt,
  LabelsAt
};

/// Device names such as /dev/dm-0 change between boots, but UUIDs do not. If findmnt cannot
/// determine a UUID, as in a container, decide() falls back to the name.
void read_uuids(const EffectResult& result, std::vector<Mounted>& mounted) {
  const auto listed = tool_output(result);
  if (!listed) return;
  for (const std::string& line : split_lines(*listed)) {
    const auto fields = split_fields(line);
    if (fields.size() != 2) continue;
    for (Mounted& entry : mounted) {
      if (entry.target == fields[0]) entry.uuid = fields[1];
    }
  }
}

std::vector<std::string> read_unlabeled(const EffectResult& result) {
  std::vector<std::string> paths;
  // stat fails for a path that does not exist, but still prints the others.
  for (const std::string& line : split_lines(as<ToolResult>(result).value_or(ToolResult{}).out)) {
    if (contains(line, ":unlabeled_t")) paths.push_back(line.substr(0, line.find(' ')));
  }
  return paths;
}

Result<Names> names(const EffectResult& result) {
  ASSIGN_OR_RETURN(auto listed, as<DirectoryListing>(result));
  return std::move(listed.names);
}

}  // namespace

std::vector<Effect> probes(const Paths& paths) {
  return {probe_claim(),
          ListDisks{},
          ReadFile{.path = "/etc/fstab"},
          ReadFile{.path = "/proc/self/mountinfo"},
          ListDirectory{.path = "/dev"},
          ListDirectory{.path = paths.docker},
          ListDirectory{.path = paths.mysql},
          ListDirectory{.path = kWholeDiskPath},
          InspectUnit{.unit = "docker.service"},
          RunTool{.argv = {"findmnt", "--raw", "--noheadings", "--output", "TARGET,UUID"}}};
}

std::vector<Effect> follow_up_probes(const Paths& paths, std::span<const EffectResult> results) {
  const auto mounts = file_text(results[MountsAt]);
  if (!mounts || !contains(mounts->value_or(""), " selinuxfs ")) return {};
  const auto claim = claim_from_result(results[ClaimAt]);
  if (!claim || !*claim || (*claim)->step(kMountStep) == Progress::Done) return {};
  return {RunTool{.argv = {"stat", "--format=%n %C", paths.docker, paths.mysql, kWholeDiskPath}}};
}

Result<Facts> read(std::span<const EffectResult> results) {
  Facts facts;
  ASSIGN_OR_RETURN(facts.claim, claim_from_result(results[ClaimAt]));
  auto disks = as<DiskListing>(results[DisksAt]);
  if (!disks) return std::move(disks).error().within("list the disks");
  if (facts.claim) {
    if (const Disk* disk = claimed_disk(*facts.claim, disks->disks)) facts.device = disk->device;
  }
  auto fstab = file_text(results[FstabAt]);
  if (!fstab) return std::move(fstab).error().within("/etc/fstab");
  facts.fstab = fstab->value_or("");
  auto mounts = file_text(results[MountsAt]);
  if (!mounts) return std::move(mounts).error().within("/proc/self/mountinfo");
  if (!*mounts) return Error{Code::Corrupt, "/proc is not mounted"};
  for (MountEntry& entry : parse_mountinfo(**mounts)) facts.mounted.push_back({std::move(entry)});
  read_uuids(results[UuidsAt], facts.mounted);
  auto nodes = names(results[NodesAt]);
  if (!nodes) return std::move(nodes).error().within("/dev");
  if (*nodes) facts.nodes.insert((*nodes)->begin(), (*nodes)->end());
  for (const auto& [index, into] :
       {std::pair{DockerAt, &facts.docker}, std::pair{MysqlAt, &facts.mysql},
        std::pair{WholeAt, &facts.whole_disk}}) {
    ASSIGN_OR_RETURN(auto directory, names(results[index]));
    *into = std::move(directory);
  }
  ASSIGN_OR_RETURN(auto unit, as<UnitStatus>(results[DockerUnitAt]));
  facts.docker_running = unit.active == "active" || unit.active == "activating";
  if (results.size() > LabelsAt) facts.unlabeled = read_unlabeled(results[LabelsAt]);
  return facts;
}

}  // namespace skep::agent::mount
