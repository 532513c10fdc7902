#include "agent/reconcilers/storage/growth/reconciler.h"

#include <algorithm>

#include "common/reasons/storage.h"

namespace skep::agent::growth {
namespace {

/// A layer may be this much smaller than its space, because of metadata and alignment.
constexpr Bytes kSlack = mib(32);

bool can_grow(Bytes size, Bytes space) {
  return size.count + kSlack.count < space.count;
}

/// Enlarging a disk is a request to use it, so `drift: report` does not hold these changes.
Change extend(const Facts& facts, std::string description, Effect effect) {
  return {.description = std::move(description),
          .effect = std::move(effect),
          .restores_service = true,
          // Old releases of sfdisk fail after writing the table of a disk that is in use.
          .reprobe_on_failure = true,
          .failure_reason = Reason::DiskGrowthFailed,
          .failure_explanation = {
              .cause = "The disk was enlarged, but its new space is not in use yet.",
              .evidence = {describe(facts.disk)},
              .fix = {"Check the kernel log: skep ssh " + facts.claim.node.value + " -- dmesg",
                      "Skep retries every five minutes, and at each `skep up`."}}};
}

Result<std::optional<Change>> extend_partition(const Facts& facts) {
  const Disk& disk = facts.disk;
  Claim enlarged = facts.claim;
  enlarged.size = disk.size;
  const partition::Plan plan = partition::plan_for(enlarged, disk.sector);
  const auto& present = facts.table.partitions;
  const Explanation explanation{
      .cause = "The new space is unused, because Skep does not rearrange a disk that holds data.",
      .evidence = {describe(disk)},
      .fix = {"Move to a new disk of this size: skep replace " + facts.claim.node.value}};
  if (present.size() != 1 || present[0].start != plan.partition.start) {
    return refusal(Reason::DiskGrowthFailed, disk.device + " has been repartitioned", explanation);
  }
  if (plan.gpt && present[0].type != plan.partition.type) {
    return refusal(Reason::DiskTooLarge,
                   disk.device + " has outgrown the 2 TiB of its DOS partition table", explanation);
  }
  if (present[0].size < plan.partition.size) {
    return extend(facts, "extend the partition of " + disk.device,
                  RunTool{.argv = {"sfdisk", "--force", "--no-reread", "-uS", "-N1", disk.device},
                          .input = std::to_string(present[0].start) + "," +
                                   std::to_string(plan.partition.size) + "\n"});
  }
  if (!can_grow(facts.partition_size, {present[0].size * disk.sector.count})) return std::nullopt;
  return extend(facts, "update the partition of " + disk.device + " in the kernel",
                RunTool{.argv = {"partx", "--update", "--nr", "1", disk.device}});
}

/// The kernel keeps the volume key to itself, so cryptsetup needs a key to load a larger mapping.
Result<std::optional<Change>> extend_container(const Facts& facts) {
  if (!facts.claim.encrypted || !can_grow(facts.container_size, facts.partition_size))
    return std::nullopt;
  if (const auto& key = facts.unlock_keys.newest)
    return extend(facts, "extend the LUKS container",
                  luks::cryptsetup({"resize", kCryptName}, *key));
  return refusal(Reason::DiskGrowthFailed, "cannot extend the LUKS container without a key",
                 {.evidence = facts.unlock_keys.failures, .fix = {"Start a Tang server."}});
}

/// Volumes with a fixed size are brought up to it. The first one without gets the rest.
std::optional<Change> extend_volumes(const Facts& facts) {
  const std::string physical = physical_volume(facts.claim, facts.disk.device);
  const Bytes space = facts.claim.encrypted ? facts.container_size : facts.partition_size;
  if (can_grow(facts.physical_size, space))
    return extend(facts, "extend physical volume " + physical, RunTool{{"pvresize", physical}});
  if (facts.unallocated <= kSlack) return std::nullopt;
  const auto add = [&](const Volume& volume, Bytes amount) {
    const std::string size = std::to_string((volume.size.count + amount.count) / mib(1).count);
    return extend(facts, "extend " + volume.device + " by " + format_bytes(amount),
                  RunTool{.argv = {"lvextend", "--size", size + "m", volume.device, physical}});
  };
  for (const Volume& volume : facts.volumes) {
    if (!can_grow(volume.size, volume.configured)) continue;
    return add(volume, std::min(facts.unallocated, {volume.configured.count - volume.size.count}));
  }
  const auto flexible = std::ranges::find(facts.volumes, Bytes{0}, &Volume::configured);
  if (flexible == facts.volumes.end()) return std::nullopt;
  return add(*flexible, facts.unallocated);
}

}  // namespace

Result<Decision> decide(const Facts& facts) {
  if (facts.claim.layout == protocol::Layout::Lvm) {
    ASSIGN_OR_RETURN(const auto of_partition, extend_partition(facts));
    if (of_partition) return *of_partition;
    ASSIGN_OR_RETURN(const auto of_container, extend_container(facts));
    if (of_container) return *of_container;
    if (const auto change = extend_volumes(facts)) return *change;
  }
  for (const Volume& volume : facts.volumes) {
    if (volume.path.empty() || !can_grow(volume.file_system, volume.size)) continue;
    return extend(facts, "extend " + volume.path + " to " + format_bytes(volume.size),
                  facts.claim.file_system == protocol::FileSystem::Xfs
                      ? RunTool{.argv = {"xfs_growfs", "-d", volume.path}}
                      : RunTool{.argv = {"btrfs", "filesystem", "resize", "max", volume.path}});
  }
  // Both sizes are fixed. The space stays available until skep.yaml raises one of them.
  if (facts.unallocated > kSlack) return Satisfied{};
  Claim next = facts.claim;
  next.grown_to = facts.disk.size;
  return extend(facts, "record the disk's new size of " + format_bytes(facts.disk.size),
                write_claim(next));
}

}  // namespace skep::agent::growth
