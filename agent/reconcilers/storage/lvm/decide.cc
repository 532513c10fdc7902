#include "agent/reconcilers/storage/lvm/decide.h"

#include <algorithm>

namespace skep::agent::lvm {
namespace {

constexpr const char* kDocker = "docker";
constexpr const char* kMysql = "mysql";

template <typename T, typename Predicate>
const T* find(const std::vector<T>& all, Predicate matches) {
  const auto found = std::find_if(all.begin(), all.end(), matches);
  return found == all.end() ? nullptr : &*found;
}

Change run(std::string description, std::vector<std::string> argv) {
  return {.description = std::move(description), .effect = RunTool{.argv = std::move(argv)}};
}

std::string describe_tags(const std::vector<std::string>& tags) {
  std::string line;
  for (const auto& tag : tags) line += (line.empty() ? "" : ",") + tag;
  return line.empty() ? "none" : line;
}

bool is_empty(const DiskProbeResult& probed) {
  return probed.disk.signatures.empty() && !probed.first_nonzero && !probed.disk.in_use;
}

/// After our own `begun`: no signature yet, or LVM's own.
bool is_half_created(const Disk& disk) {
  return !disk.in_use &&
         std::all_of(disk.signatures.begin(), disk.signatures.end(),
                     [](const Signature& signature) { return signature.type == "LVM2_member"; });
}

Result<Decision> make_physical(const Facts& facts, const Claim& claim) {
  const Disk& disk = facts.partition.disk;
  const Progress progress = claim.step(kPhysicalStep);
  const auto refused = [&](Reason reason, const std::string& problem) {
    return refusal(reason, facts.device + problem,
                   {.cause = "somebody wrote to it. Nothing was written over it.",
                    .evidence = {describe(disk)},
                    .fix = start_over_hints(claim.node, "")});
  };
  if (progress == Progress::Done)
    return refused(Reason::PhysicalVolumeLost, " is no physical volume any more");
  const bool started = progress == Progress::Started;
  const bool writable =
      is_empty(facts.partition) || (started && is_half_created(disk)) || (claim.approved && !disk.in_use);
  if (!writable) return refused(Reason::DeviceNotEmpty, " is not empty");
  if (!started) return record_step(claim, kPhysicalStep, Progress::Started);
  if (claim.approved && !is_half_created(disk)) {
    return run("wipe the signatures of " + facts.device + ", which was given",
               {"wipefs", "--all", facts.device});
  }
  const std::string what = "make " + facts.device + " a physical volume";
  if (is_empty(facts.partition)) return run(what, {"pvcreate", facts.device});
  return run(what, {"pvcreate", "--yes", "--force", facts.device});
}

bool has_volume(const Facts& facts, const char* name) {
  return find(facts.logical, [&](const LogicalVolume& volume) {
           return volume.group == kVolumeGroup && volume.name == name;
         }) != nullptr;
}

Change make_volume(const Claim& claim, const char* name, std::vector<std::string> size) {
  std::vector<std::string> argv{"lvcreate"};
  // What a given disk held may show through: without a terminal LVM would ask and take no for it.
  if (claim.approved) argv.insert(argv.end(), {"--yes", "--wipesignatures", "y"});
  argv.insert(argv.end(), {"--name", name});
  std::move(size.begin(), size.end(), std::back_inserter(argv));
  argv.emplace_back(kVolumeGroup);
  return run("create volume " + std::string(name), std::move(argv));
}

/// The one with a size of its own first; the other takes what its rule leaves.
Decision make_volumes(const Facts& facts, const protocol::DiskSpec& disk) {
  const auto sized = [](Bytes bytes) {
    return std::vector<std::string>{"--size", std::to_string(bytes.count) + "b"};
  };
  const std::vector<std::string> rest{"--extents", "100%FREE"};
  const std::vector<std::string> part{"--extents", std::to_string(disk.docker_percent) + "%VG"};
  const bool mysql_first = disk.docker.count == 0 && disk.mysql.count != 0;
  if (mysql_first && !has_volume(facts, kMysql)) {
    return make_volume(*facts.claim, kMysql, sized(disk.mysql));
  }
  if (!has_volume(facts, kDocker)) {
    const auto size = disk.docker.count != 0 ? sized(disk.docker) : (mysql_first ? rest : part);
    return make_volume(*facts.claim, kDocker, size);
  }
  if (!has_volume(facts, kMysql)) {
    return make_volume(*facts.claim, kMysql, disk.mysql.count != 0 ? sized(disk.mysql) : rest);
  }
  return Satisfied{};
}

bool all_active(const Facts& facts) {
  return std::all_of(facts.logical.begin(), facts.logical.end(), [](const LogicalVolume& volume) {
    return volume.group != kVolumeGroup || volume.active;
  });
}

/// Of a group that has our name; its data stays.
Explanation rename_hint(const NodeId& node) {
  const std::string name = kVolumeGroup;
  return {.fix = {"call that one otherwise, its data stays:  skep ssh " + node.value +
                  " -- vgrename " + name + " " + name + "-old"}};
}

bool has_tag(const VolumeGroup& group, const std::string& tag) {
  return std::find(group.tags.begin(), group.tags.end(), tag) != group.tags.end();
}

/// The claimed partition is in the group of that name.
Result<void> check_group_owner(const Facts& facts, const std::string& name, const std::string& tag) {
  const std::string& node = facts.claim->node.value;
  const auto* group = find(facts.groups, [&](const VolumeGroup& vg) { return vg.name == name; });
  const bool named = name == kVolumeGroup;
  const bool tagged = group != nullptr && has_tag(*group, tag);
  if (named && (tagged || group == nullptr)) return {};
  if (tagged) {
    return refusal(Reason::VolumeGroupRenamed,
                   "this cluster's volume group is called " + name + ", not " + kVolumeGroup,
                   {.cause = "somebody renamed it; its data is there.",
                    .fix = {"call it so again:  skep ssh " + node + " -- vgrename " + name + " " +
                            kVolumeGroup}});
  }
  // Under another name it would stand in the way as before.
  return refusal(
      Reason::ForeignVolumeGroup,
      facts.device + " belongs to volume group " + name +
          (named ? ", which is not of this cluster (tags: " + describe_tags(group->tags) + ")" : ""),
      {.cause = "this may be somebody's data. Nothing was written over it.",
       .fix = start_over_hints(facts.claim->node, name)});
}

Result<void> check_ownership(const Facts& facts, const VolumeGroup* group, const PhysicalVolume* physical,
                  const std::string& tag) {
  const NodeId& node = facts.claim->node;
  if (physical != nullptr && !physical->group.empty()) return check_group_owner(facts, physical->group, tag);
  if (group == nullptr) return {};
  if (!has_tag(*group, tag)) {
    return refusal(Reason::VolumeGroupNameConflict,
                   "volume group " + group->name +
                       " is not of this cluster (tags: " + describe_tags(group->tags) + ")",
                   rename_hint(node));
  }
  return refusal(Reason::VolumeGroupNameConflict,
                 "volume group " + group->name + " does not stand on " + facts.device,
                 rename_hint(node));
}

}  // namespace

Result<Decision> decide(const Facts& facts, const Desired& desired) {
  if (!facts.claim)
    return Error{Code::Unavailable, "no disk is claimed yet", Reason::DiskNotClaimed};
  if (facts.claim->layout == protocol::Layout::Plain) return Satisfied{};
  if (facts.device.empty())
    return Error{Code::Unavailable, "the claimed disk is not there", Reason::ClaimedDiskMissing};

  const auto* physical =
      find(facts.physical, [&](const PhysicalVolume& pv) { return pv.device == facts.device; });
  const auto* group =
      find(facts.groups, [&](const VolumeGroup& vg) { return vg.name == kVolumeGroup; });
  if (auto belongs = check_ownership(facts, group, physical, desired.tag); !belongs) {
    return std::move(belongs).error();
  }
  if (physical == nullptr) return make_physical(facts, *facts.claim);
  if (facts.claim->step(kPhysicalStep) != Progress::Done) {
    return record_step(*facts.claim, kPhysicalStep, Progress::Done);
  }
  if (group == nullptr) {
    return run("create volume group " + std::string(kVolumeGroup),
               {"vgcreate", "--addtag", desired.tag, kVolumeGroup, facts.device});
  }
  if (!all_active(facts)) {
    return run("activate the volumes", {"vgchange", "--activate", "y", kVolumeGroup});
  }
  return make_volumes(facts, desired.disk);
}

}  // namespace skep::agent::lvm
