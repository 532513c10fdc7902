#include "agent/reconcilers/storage/lvm/reconciler.h"

#include <algorithm>

#include "agent/clients/thin_pool.h"
#include "agent/effects/results.h"
#include "common/reasons/storage.h"
#include "protocol/spec/capacity.h"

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

bool is_empty(const DiskProbeResult& probed, const Claim& claim) {
  return probed.disk.signatures.empty() && probed.is_blank(claim.random) && !probed.disk.in_use;
}

/// An interrupted pvcreate leaves either no signature or LVM's own.
bool is_half_created(const Disk& disk) {
  return !disk.in_use &&
         std::all_of(disk.signatures.begin(), disk.signatures.end(),
                     [](const Signature& signature) { return signature.type == "LVM2_member"; });
}

Result<Decision> make_physical(const Facts& facts, const Claim& claim) {
  const Disk& disk = facts.partition.disk;
  const Progress progress = claim.step(kPhysicalStep);
  const auto refused = [&](ReasonCode reason, const std::string& problem) {
    return refusal(
        reason, facts.device + problem,
        {.cause = "Another program has written to the partition. Skep has not overwritten it.",
         .evidence = {describe(disk)},
         .fix = start_over_hints(claim.node, "")});
  };
  if (progress == Progress::Done)
    return refused(Reason::PhysicalVolumeLost, " is no longer an LVM physical volume");
  const bool started = progress == Progress::Started;
  const bool is_own_attempt = started && is_half_created(disk);
  const bool may_overwrite = claim.may_overwrite_volumes() && !disk.in_use;
  const bool writable = is_empty(facts.partition, claim) || is_own_attempt || may_overwrite;
  if (!writable) return refused(Reason::DeviceNotEmpty, " is not empty");
  if (!started) return record_step(claim, kPhysicalStep, Progress::Started);
  if (claim.may_overwrite_volumes() && !is_half_created(disk)) {
    const char* why = claim.approved ? " (approved by the operator)" : "";
    return run("wipe the signatures of " + facts.device + why, {"wipefs", "--all", facts.device});
  }
  const std::string what = "create physical volume " + facts.device;
  if (is_empty(facts.partition, claim)) return run(what, {"pvcreate", facts.device});
  return run(what, {"pvcreate", "--yes", "--force", facts.device});
}

bool has_volume(const Facts& facts, const char* name) {
  return find(facts.logical, [&](const LogicalVolume& volume) {
           return volume.group == kVolumeGroup && volume.name == name;
         }) != nullptr;
}

Change make_volume(const Claim& claim, const char* name, std::vector<std::string> size) {
  std::vector<std::string> argv{"lvcreate"};
  // An approved disk can have old signatures inside the new volume. LVM would ask whether to wipe
  // them, and assume "no" without a terminal.
  if (claim.may_overwrite_volumes()) argv.insert(argv.end(), {"--yes", "--wipesignatures", "y"});
  argv.insert(argv.end(), {"--name", name});
  std::move(size.begin(), size.end(), std::back_inserter(argv));
  argv.emplace_back(kVolumeGroup);
  return run("create volume " + std::string(name), std::move(argv));
}

/// Creates a volume with a fixed size first, so that the other can take the remaining space.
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

/// Leaves the space of the thin pool unallocated, for the driver reconciler.
Decision make_volumes_beside_pool(const Facts& facts, const protocol::VolumeSizes& sizes) {
  for (const auto& [name, size] : {std::pair{kDocker, thin_pool::volume_share(sizes.docker)},
                                   std::pair{kMysql, sizes.mysql}}) {
    if (has_volume(facts, name)) continue;
    return make_volume(*facts.claim, name,
                       {"--size", std::to_string(size.count / mib(1).count) + "m"});
  }
  return Satisfied{};
}

bool all_active(const Facts& facts) {
  return std::all_of(facts.logical.begin(), facts.logical.end(), [](const LogicalVolume& volume) {
    const bool mountable = volume.name == kDocker || volume.name == kMysql;
    return volume.group != kVolumeGroup || !mountable || volume.active;
  });
}

/// Returns the fix for a foreign volume group that has the name that Skep needs.
Explanation rename_hint(const NodeId& node) {
  const std::string name = kVolumeGroup;
  return {.fix = {"Rename that group, which keeps its data: skep ssh " + node.value +
                  " -- vgrename " + name + " " + name + "-old"}};
}

bool has_tag(const VolumeGroup& group, const std::string& tag) {
  return std::find(group.tags.begin(), group.tags.end(), tag) != group.tags.end();
}

/// Refuses unless the group `name`, which contains the claimed partition, has our name and tag.
Result<void> check_group_owner(const Facts& facts, const std::string& name,
                               const std::string& tag) {
  const std::string& node = facts.claim->node.value;
  const auto* group = find(facts.groups, [&](const VolumeGroup& vg) { return vg.name == name; });
  const bool named = name == kVolumeGroup;
  const bool tagged = group != nullptr && has_tag(*group, tag);
  if (named && (tagged || group == nullptr)) return {};
  if (tagged) {
    return refusal(Reason::VolumeGroupRenamed,
                   "this cluster's volume group is named " + name + ", not " + kVolumeGroup,
                   {.cause = "The volume group was renamed. Its data is intact.",
                    .fix = {"Rename it back: skep ssh " + node + " -- vgrename " + name + " " +
                            kVolumeGroup}});
  }
  // Do not suggest a rename: the group would still occupy the claimed partition.
  return refusal(
      Reason::ForeignVolumeGroup,
      facts.device + " belongs to volume group " + name +
          (named ? ", which is not owned by this cluster (tags: " + describe_tags(group->tags) + ")"
                 : ""),
      {.cause =
           "The volume group may contain data that is still needed. Skep has not overwritten it.",
       .fix = start_over_hints(facts.claim->node, name)});
}

Result<void> check_ownership(const Facts& facts, const VolumeGroup* group,
                             const PhysicalVolume* physical, const std::string& tag) {
  const NodeId& node = facts.claim->node;
  if (physical != nullptr && !physical->group.empty())
    return check_group_owner(facts, physical->group, tag);
  if (group == nullptr) return {};
  if (!has_tag(*group, tag)) {
    return refusal(Reason::VolumeGroupNameConflict,
                   "volume group " + group->name +
                       " is not owned by this cluster (tags: " + describe_tags(group->tags) + ")",
                   rename_hint(node));
  }
  return refusal(Reason::VolumeGroupNameConflict,
                 "volume group " + group->name + " is not on " + facts.device, rename_hint(node));
}

}  // namespace

Result<Decision> decide(const Facts& facts, const Desired& desired) {
  if (!facts.claim)
    return Error{Code::Unavailable, "no data disk has been chosen yet", Reason::DiskNotClaimed};
  if (facts.claim->layout == protocol::Layout::Plain) return Satisfied{};
  if (facts.device.empty())
    return Error{Code::Unavailable, "the data disk is not attached", Reason::ClaimedDiskMissing};

  const auto* physical =
      find(facts.physical, [&](const PhysicalVolume& pv) { return pv.device == facts.device; });
  const auto* group =
      find(facts.groups, [&](const VolumeGroup& vg) { return vg.name == kVolumeGroup; });
  RETURN_IF_ERROR(check_ownership(facts, group, physical, desired.tag));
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
  if (facts.claim->has_thin_pool())
    return make_volumes_beside_pool(facts, protocol::divide_disk(desired.disk, group->size));
  return make_volumes(facts, desired.disk);
}

LvmReconciler::LvmReconciler(const Context& context)
    : desired_{.disk = context.spec.disk, .tag = "skep.cluster=" + context.spec.cluster.value} {}

Result<Decision> LvmReconciler::decide(std::span<const EffectResult> results) const {
  ASSIGN_OR_RETURN(auto facts, read(results));
  return lvm::decide(facts, desired_);
}

std::vector<Effect> LvmReconciler::verification_probes() const {
  std::vector<Effect> effects{probe_claim()};
  for (const char* volume : {"docker", "mysql"}) {
    effects.push_back(RunTool{.argv = {"lsblk", "--noheadings", "--output", "TYPE",
                                       std::string("/dev/") + kVolumeGroup + "/" + volume}});
  }
  return effects;
}

Result<void> LvmReconciler::verify(std::span<const EffectResult> results) const {
  ASSIGN_OR_RETURN(const auto claim, claim_from_result(results[0]));
  if (claim && claim->layout == protocol::Layout::Plain) return {};
  for (const EffectResult& result : results.subspan(1)) {
    const auto type = tool_output(result);
    if (!type) return Error(type.error()).within("cannot find the volume's block device");
    if (*type != "lvm\n") return Error{Code::Corrupt, "the block device is not a logical volume"};
  }
  return {};
}

}  // namespace skep::agent::lvm
