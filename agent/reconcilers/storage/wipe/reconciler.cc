#include "agent/reconcilers/storage/wipe/reconciler.h"

#include <algorithm>

#include "agent/reconcilers/shared/marked_block.h"
#include "common/reasons/storage.h"
#include "common/strings.h"

namespace skep::agent::wipe {
namespace {

/// The key of Claim::steps that keeps the machine from rebooting twice.
constexpr const char* kRebootStep = "reboot";
/// The disk is overwritten in this many parts, and the progress is recorded after each.
constexpr std::uint64_t kParts = 16;
/// A part is written in pieces, so that a disk that hangs is noticed whatever its size.
constexpr Bytes kMaxWrite = gib(8);
constexpr Duration kWriteTimeout = 30min;

Decision release_volumes(const Facts& facts) {
  const std::string ssh = "skep ssh " + facts.claim.node.value + " -- ";
  if (facts.claim.step(kRebootStep) != Progress::None) {
    return Wait{.reason = Reason::AwaitingReboot,
                .message = "waiting for the reboot that frees the data disk",
                .explanation = {.cause = "The volumes are still mounted.",
                                .fix = {"Remove any mount unit of your own for them, then run: " +
                                        ssh + "systemctl reboot"}},
                .recheck_after = 5s};
  }
  return Change{.description = "reboot to free the data disk",
                .effect = record_step(facts.claim, kRebootStep, Progress::Started).effect,
                .followed_by = {RunTool{.argv = {"systemctl", "reboot"}}}};
}

Result<Decision> deactivate_volumes(const Facts& facts) {
  const Disk& disk = facts.probed.disk;
  if (facts.claim.layout == protocol::Layout::Plain || !facts.partition ||
      facts.partition->signatures.empty()) {
    return Error{Code::Unavailable, disk.device + " is still in use", Reason::DeviceInUse};
  }
  return Change{"deactivate the old volumes",
                RunTool{.argv = {"vgchange", "--activate", "n", kVolumeGroup}}};
}

/// Works from the end of the disk to its start. The first mebibyte goes last and alone, because
/// its signature is what identifies a disk without a serial number.
Change overwrite_next_part(const Facts& facts) {
  const Disk& disk = facts.probed.disk;
  const std::uint64_t unit = mib(1).count;
  const std::uint64_t end = facts.claim.unwiped->count;
  const std::uint64_t remaining = end - std::min(end, disk.size.count / kParts);
  const std::uint64_t start = end <= unit ? 0 : std::max(unit, remaining / unit * unit);
  std::vector<Effect> effects;
  for (std::uint64_t offset = start; offset < end; offset += kMaxWrite.count) {
    const std::uint64_t length = std::min(kMaxWrite.count, end - offset);
    effects.emplace_back(
        RunTool{.argv = {"blkdiscard", "--zeroout", "--offset", std::to_string(offset), "--length",
                         std::to_string(length), disk.device},
                .timeout = kWriteTimeout,
                .idle_timeout = kWriteTimeout});
  }
  Claim next = facts.claim;
  next.unwiped = Bytes{start};
  effects.emplace_back(write_claim(next));
  return {
      .description = "overwrite " + disk.device + " with zeros (" + format_bytes({end}) + " to go)",
      .effect = effects.front(),
      .followed_by = {effects.begin() + 1, effects.end()}};
}

Change claim_again(const Facts& facts, const protocol::DiskSpec& spec) {
  const Disk& disk = facts.probed.disk;
  const Claim next{.cluster = facts.claim.cluster,
                   .node = facts.claim.node,
                   .bus = disk.bus,
                   .serial = disk.serial,
                   .size = disk.size,
                   .layout = protocol::Layout::Lvm,
                   .file_system = spec.file_system,
                   .storage_driver = spec.storage_driver,
                   .random = facts.claim.random,
                   .encrypted = true};
  return {"claim " + disk.device + " for encryption", write_claim(next)};
}

}  // namespace

Result<Decision> decide(const Facts& facts, const protocol::DiskSpec& disk) {
  const Disk& device = facts.probed.disk;
  if (contains(facts.fstab, kBlockBegin)) {
    return Change{"remove the volumes from /etc/fstab",
                  ReplaceFile{.path = "/etc/fstab", .text = without_block(facts.fstab)}};
  }
  if (facts.mounted) return release_volumes(facts);
  // After a reboot, another disk of the same size can be at the same bus path.
  if (device.serial.empty() && !has_our_signature(facts.claim, device) &&
      !facts.probed.is_blank(facts.claim.random)) {
    return refusal(Reason::DeviceNotEmpty, device.device + " may not be the disk to wipe",
                   {.cause = "It has neither a serial number nor Skep's signature.",
                    .evidence = {describe(device)},
                    .fix = {erase_disk_hint(facts.claim.node, device.device)}});
  }
  if (device.in_use) return deactivate_volumes(facts);
  // Otherwise udev would activate the volumes again after each write to the disk.
  if (facts.partition && !facts.partition->signatures.empty()) {
    return Change{"wipe the signatures of " + facts.partition->device,
                  RunTool{.argv = {"wipefs", "--all", facts.partition->device}}};
  }
  if (facts.claim.unwiped->count > 0) return overwrite_next_part(facts);
  if (!device.partitions.empty()) {
    return Change{"remove the old partition from the kernel",
                  RunTool{.argv = {"partx", "--delete", "--nr", "1:255", device.device}}};
  }
  return claim_again(facts, disk);
}

WipeReconciler::WipeReconciler(const Context& context) : disk_(context.spec.disk) {
  disk_.file_system = choose_file_system(context.spec.disk, context.host);
}

Result<Decision> WipeReconciler::decide(std::span<const EffectResult> results) const {
  ASSIGN_OR_RETURN(const auto facts, read(disk_, results));
  if (!facts) return Satisfied{};
  auto decision = wipe::decide(*facts, disk_);
  if (auto* change = decision ? std::get_if<Change>(&*decision) : nullptr) {
    change->restores_service = true;
    change->failure_reason = Reason::DiskWipeFailed;
  }
  return decision;
}

}  // namespace skep::agent::wipe
