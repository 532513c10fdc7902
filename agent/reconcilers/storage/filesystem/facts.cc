#include "agent/reconcilers/storage/filesystem/facts.h"

#include "agent/effects/results.h"

namespace skep::agent::filesystem {
namespace {

constexpr std::size_t kClaim = 0;
constexpr std::size_t kDisks = 1;
constexpr std::size_t kFirstFollowUp = 2;

Result<Facts> read_claimed_volumes(std::span<const EffectResult> results) {
  ASSIGN_OR_RETURN(auto claim, claim_from_result(results[kClaim]));
  auto disks = as<DiskListing>(results[kDisks]);
  if (!disks) return std::move(disks).error().within("list the disks");
  Facts facts;
  facts.claim = std::move(claim);
  if (!facts.claim) return facts;
  if (const Disk* disk = claimed_disk(*facts.claim, disks->disks)) {
    facts.volumes = planned_volumes(*facts.claim, disk->device);
  }
  return facts;
}

}  // namespace

std::vector<Effect> probes() {
  return {probe_claim(), ListDisks{}};
}

std::vector<Effect> follow_up_probes(std::span<const EffectResult> results) {
  const auto facts = read_claimed_volumes(results);
  std::vector<Effect> more;
  if (!facts) return more;
  for (const auto& volume : facts->volumes) more.push_back(ProbeDisk{volume.device});
  return more;
}

Result<Facts> read(std::span<const EffectResult> results) {
  ASSIGN_OR_RETURN(auto facts, read_claimed_volumes(results));
  for (const EffectResult& result : results.subspan(kFirstFollowUp)) {
    auto probed = as<DiskProbeResult>(result);
    if (!probed) return std::move(probed).error().within("probe the volume");
    facts.probed.push_back(std::move(*probed));
  }
  return facts;
}

}  // namespace skep::agent::filesystem
