#include "agent/reconcilers/storage/filesystem/reconciler.h"

#include "common/reasons/storage.h"
#include "common/time.h"

namespace skep::agent::filesystem {
namespace {

/// mkfs usually takes seconds, and about a minute on a slow disk of several terabytes.
constexpr Duration kFormatTimeout{600'000};

/// An interrupted mkfs leaves either no signature or its own, marked as unfinished.
bool is_half_created(const Disk& disk, const PlannedVolume& volume) {
  const auto is_unfinished = [&](const Signature& signature) {
    return signature.unfinished && signature.type == volume.type && signature.uuid == volume.uuid;
  };
  const bool unfinished = disk.signatures.size() == 1 && is_unfinished(disk.signatures.front());
  return (disk.signatures.empty() || unfinished) && disk.partitions.empty();
}

Change format_volume(const PlannedVolume& volume, bool force) {
  std::vector<std::string> argv{"mkfs." + volume.type};
  if (force) argv.emplace_back("-f");
  // Skip the discard, which is slow on a SAN and unnecessary on an empty device.
  if (volume.type == "btrfs") {
    argv.insert(argv.end(), {"--nodiscard", "--uuid", volume.uuid, "--label", volume.label});
  } else {
    argv.insert(argv.end(), {"-K", "-m", "uuid=" + volume.uuid, "-L", volume.label});
  }
  argv.push_back(volume.device);
  return {.description = "create " + volume.type + " \"" + volume.label + "\" on " + volume.device,
          .effect = RunTool{
              .argv = std::move(argv), .timeout = kFormatTimeout, .idle_timeout = kFormatTimeout}};
}

/// Returns the next step for one volume, or Satisfied if its file system exists and is recorded.
Result<Decision> decide_volume(const Claim& claim, const PlannedVolume& volume,
                               const DiskProbeResult& probed) {
  const Disk& disk = probed.disk;
  const Progress progress = claim.step(volume.step);
  if (has_file_system(disk, volume.type, volume.uuid)) {
    if (progress == Progress::Done) return Satisfied{};
    return record_step(claim, volume.step, Progress::Done);
  }
  const std::string group = claim.layout == protocol::Layout::Lvm ? kVolumeGroup : "";
  const auto refused = [&](ReasonCode reason, const std::string& problem,
                           const std::string& cause) {
    return refusal(reason, volume.device + problem,
                   {.cause = cause + " Skep has not overwritten it.",
                    .evidence = {describe(disk)},
                    .fix = start_over_hints(claim.node, group, disk.in_use)});
  };
  if (progress == Progress::Done) {
    return refused(Reason::FileSystemLost, " no longer contains the file system that Skep created",
                   "The device was overwritten or is damaged: UUID " + volume.uuid + " is gone.");
  }
  if (disk.in_use || disk.read_only)
    return refused(Reason::DeviceInUse, " is in use",
                   "The device is mounted, held by another device or read-only.");
  const bool started = progress == Progress::Started;
  const bool empty = is_half_created(disk, volume) && probed.is_blank(claim.random);
  if (!empty && !claim.may_overwrite_volumes() && !(started && is_half_created(disk, volume))) {
    return refused(Reason::DeviceNotEmpty, " is not empty",
                   "The device may contain data that is still needed.");
  }
  if (!started) return record_step(claim, volume.step, Progress::Started);
  if (!disk.signatures.empty()) {
    return Change{.description = "wipe the signatures of " + volume.device +
                                 (claim.approved ? " (approved by the operator)"
                                                 : " (left by an interrupted mkfs)"),
                  .effect = RunTool{.argv = {"wipefs", "--all", volume.device}}};
  }
  return format_volume(volume, !empty);
}

}  // namespace

Result<Decision> decide(const Facts& facts, const ClusterId& cluster) {
  if (!facts.claim)
    return Error{Code::Unavailable, "no data disk has been chosen yet", Reason::DiskNotClaimed};
  if (facts.claim->cluster != cluster) {
    return refusal(Reason::DiskClaimedByOtherCluster, "the data disk belongs to another cluster");
  }
  if (facts.volumes.empty())
    return Error{Code::Unavailable, "the data disk is not attached", Reason::ClaimedDiskMissing};
  for (std::size_t i = 0; i < facts.volumes.size(); ++i) {
    auto decision = decide_volume(*facts.claim, facts.volumes[i], facts.probed[i]);
    if (!decision || !std::holds_alternative<Satisfied>(*decision)) return decision;
  }
  return Satisfied{};
}

Result<Decision> FilesystemReconciler::decide(std::span<const EffectResult> results) const {
  ASSIGN_OR_RETURN(auto facts, read(results));
  return filesystem::decide(facts, cluster_);
}

}  // namespace skep::agent::filesystem
