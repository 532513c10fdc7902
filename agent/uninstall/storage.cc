// Releases the data disk, and keeps or erases it.

#include "common/reasons/storage.h"

#include <algorithm>

#include "agent/reconcilers/shared/luks.h"
#include "agent/reconcilers/shared/marked_block.h"
#include "agent/reconcilers/storage/mount/decide.h"
#include "agent/uninstall/steps.h"
#include "common/explanation.h"
#include "common/strings.h"

namespace skep::agent::uninstall {
namespace {

using protocol::Layout;

/// The key of Claim::steps that is started before the disk is erased.
constexpr const char* kEraseStep = "erase";
/// Allows for writing several terabytes to a disk that cannot discard.
constexpr Duration kEraseTimeout = 24h;

std::string group_tag(const Claim& claim) {
  return "skep.cluster=" + claim.cluster.value;
}

/// Returns whether the disk holds Skep's volumes, or nothing but Skep's unfinished work. The claim
/// alone does not show that: the disk may have been reused after an earlier uninstallation.
bool holds_only_our_data(Host& host, const Claim& claim, const Disk& disk) {
  const bool lvm = claim.layout == Layout::Lvm;
  if (disk.partitions.size() > (lvm ? 1U : 0U)) return false;
  const Disk content = disk.partitions.empty()
                           ? disk
                           : host.observe<DiskProbeResult>(ProbeDisk{disk.partitions[0]}).disk;
  const PlannedVolume volume = planned_volumes(claim, disk.device).front();
  if (claim.encrypted && luks::has_header(claim, content)) return true;
  const bool unfinished = claim.step(volume.step) != Progress::Done;
  if (std::ranges::all_of(content.signatures, &Signature::partition_table))
    return unfinished || claim.unwiped || claim.step(kEraseStep) != Progress::None;
  if (!lvm) return std::ranges::count(content.signatures, volume.uuid, &Signature::uuid) > 0;
  const auto group = host.try_run({"pvs", "--noheadings", "-o", "vg_name,vg_tags", content.device});
  return group && ((unfinished && is_blank(*group)) || contains(*group, group_tag(claim)));
}

Error refuse_erasure(ReasonCode reason, const std::string& problem, Strings evidence,
                     const std::string& fix) {
  return refusal(reason, "cannot erase the data disk: " + problem,
                 {.cause = "Skep erases only an unused disk that holds this cluster's volumes.",
                  .evidence = std::move(evidence),
                  .fix = {fix, std::string("To leave the disk as it is, delete ") + kClaimPath +
                                   " on the host."}});
}

/// Afterwards the disk reads as zeros, so that `skep up` accepts it as empty.
void zero_disk(Host& host, const Disk& disk) {
  // On a block device, this discards only if the device guarantees zeros. Source: fallocate(2).
  const auto discarded = host.try_run(
      {"fallocate", "--punch-hole", "--length", std::to_string(disk.size.count), disk.device},
      kEraseTimeout);
  if (!discarded) {
    host.change("overwrite " + disk.device + " (" + format_bytes(disk.size) + ") with zeros",
                RunTool{.argv = {"shred", "--iterations=0", "--zero", disk.device},
                        .timeout = kEraseTimeout,
                        .idle_timeout = kEraseTimeout});
  }
  if (!disk.partitions.empty()) {
    host.try_run({"lvmdevices", "--yes", "--deldev", disk.partitions[0]});
    host.run("remove the partition from the kernel",
             {"partx", "--delete", "--nr", "1:255", disk.device});
  }
  if (host.observe<DiskProbeResult>(ProbeDisk{disk.device}).first_nonzero)
    host.fail({Code::Unavailable, disk.device + " still has data after it was erased"});
}

}  // namespace

std::optional<Disk> find_disk(Host& host, const Claim& claim) {
  const std::vector<Disk> disks = host.observe<DiskListing>(ListDisks{}).disks;
  const Disk* disk = claimed_disk(claim, disks);
  return disk == nullptr ? std::nullopt : std::optional(*disk);
}

void release_volumes(Host& host, const Claim& claim, const protocol::DiskSpec& spec) {
  const mount::Paths paths{.docker = spec.docker_path, .mysql = spec.mysql_path};
  const mount::Facts facts = host.value_of(mount::read(host.observe_all(mount::probes(paths))));
  if (!facts.claim) return;
  auto points = mount::mount_points(facts, paths);
  std::ranges::reverse(points);
  for (const mount::MountPoint& point : points) {
    // A bring-up may have been refused because the host has a mount of its own there.
    if (claim.step(kMountStep) != Progress::Done && !mount::is_mounted(facts, point)) continue;
    for (const std::string& target : mounts_under(host, point.target)) {
      host.run("unmount " + target, {"umount", target},
               {.cause = "A process, such as a shell or a backup, may be using the volume.",
                .fix = {"Find it on the host, and end it: ls -l /proc/*/cwd /proc/*/fd/* | grep " +
                        target}});
    }
  }
  if (contains(facts.fstab, kBlockBegin)) {
    host.change("remove the volumes from /etc/fstab",
                ReplaceFile{.path = "/etc/fstab", .text = without_block(facts.fstab)});
  }
}

protocol::UninstallReport keep_disk(Host& host, const Claim& claim) {
  // The host may get a Docker of its own, which a later `skep up` must not take for Skep's.
  if (Claim released = claim; released.steps.erase(kMountStep) > 0) {
    host.change("record that the volumes are no longer mounted", write_claim(released));
  }
  const auto disk = find_disk(host, claim);
  if (!disk) return {.kept_disk = "the missing disk " + disk_identifier(claim)};
  if (claim.step(kEraseStep) != Progress::None)
    return {.kept_disk = disk->device + ", but an interrupted --wipe-data may have destroyed it"};
  const PlannedVolume volume = planned_volumes(claim, disk->device).back();
  const std::string locked =
      ", which is encrypted. After a reboot, its recovery passphrase unlocks it";
  return {.kept_disk = disk->device + (claim.encrypted ? locked : ""),
          .mount_command = "mount -o ro " + volume.device + " /mnt",
          .data_path = claim.layout == Layout::Lvm ? "/mnt/data" : "/mnt/mysql/data"};
}

protocol::UninstallReport erase_disk(Host& host, const Claim& claim) {
  // This fails for a mounted volume, which then keeps the disk in use.
  if (claim.layout == Layout::Lvm)
    host.try_run({"vgchange", "--activate", "n", "@" + group_tag(claim)});
  if (claim.encrypted) host.try_run({"cryptsetup", "close", kCryptName});
  const auto disk = find_disk(host, claim);
  if (!disk) {
    host.fail(refuse_erasure(Reason::ClaimedDiskMissing, "it is not attached",
                             {"expected disk " + disk_identifier(claim)}, "Attach it again."));
    return {};
  }
  if (!holds_only_our_data(host, claim, *disk)) {
    host.fail(refuse_erasure(Reason::DeviceNotEmpty, "it holds something else now",
                             {describe(*disk)}, "Check whether its contents are needed."));
  } else if (disk->in_use) {
    host.fail(refuse_erasure(Reason::DeviceInUse, "it is in use", {describe(*disk)},
                             "Unmount what `lsblk " + disk->device + "` shows on the host."));
  }
  host.change("erase " + disk->device, record_step(claim, kEraseStep, Progress::Started).effect);
  zero_disk(host, *disk);
  host.remove(kClaimPath);
  return {.erased_disk = disk->device};
}

}  // namespace skep::agent::uninstall
