#include "agent/reconcilers/storage/wipe/facts.h"

#include <algorithm>

#include "agent/effects/results.h"
#include "common/mountinfo.h"

namespace skep::agent::wipe {
namespace {

enum ProbeIndex : std::size_t { ClaimAt, DisksAt, DiskAt, FstabAt, MountsAt, PartitionAt };

/// The partition reconciler reports a claim that is unreadable, and a disk that is missing.
std::optional<Facts> find_disk_to_wipe(std::span<const EffectResult> results) {
  const auto claim = claim_from_result(results[ClaimAt]).value_or(std::nullopt);
  if (!claim || !claim->unwiped) return std::nullopt;
  const auto listing = as<DiskListing>(results[DisksAt]);
  const Disk* disk = listing ? claimed_disk(*claim, listing->disks) : nullptr;
  if (disk == nullptr) return std::nullopt;
  return Facts{*claim, {*disk}};
}

}  // namespace

std::vector<Effect> probes() {
  return {probe_claim(), ListDisks{}};
}

std::vector<Effect> follow_up_probes(std::span<const EffectResult> results) {
  const auto facts = find_disk_to_wipe(results);
  if (!facts) return {};
  const Disk& disk = facts->probed.disk;
  std::vector<Effect> more{ProbeDisk{disk.device}, ReadFile{"/etc/fstab"},
                           ReadFile{"/proc/self/mountinfo", mib(4)}};
  if (!disk.partitions.empty()) more.emplace_back(ProbeDisk{disk.partitions.front()});
  return more;
}

Result<std::optional<Facts>> read(const protocol::DiskSpec& spec,
                                  std::span<const EffectResult> results) {
  auto facts = find_disk_to_wipe(results);
  if (!facts) return facts;
  ASSIGN_OR_RETURN(facts->probed, as<DiskProbeResult>(results[DiskAt]));
  ASSIGN_OR_RETURN(const auto fstab, file_text(results[FstabAt]));
  facts->fstab = fstab.value_or("");
  ASSIGN_OR_RETURN(const auto mounts, file_text(results[MountsAt]));
  facts->mounted = std::ranges::any_of(parse_mountinfo(mounts.value_or("")), [&](const auto& m) {
    return m.target == spec.docker_path || m.target == spec.mysql_path ||
           m.target == kWholeDiskPath;
  });
  // udev may be rereading the partition table.
  if (const auto partition = results.size() > PartitionAt
                                 ? as<DiskProbeResult>(results[PartitionAt])
                                 : Error{Code::NotFound, ""}) {
    facts->partition = partition->disk;
  }
  return facts;
}

}  // namespace skep::agent::wipe
