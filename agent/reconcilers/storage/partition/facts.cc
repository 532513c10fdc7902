#include "agent/reconcilers/storage/partition/facts.h"

#include <cstddef>

#include "agent/effects/results.h"
#include "agent/reconcilers/shared/disk_claim.h"
#include "common/strings.h"

namespace skep::agent::partition {
namespace {

/// Limits the disks probed besides the one in the spec. Each probe reads up to 96 MiB.
constexpr std::size_t kMaxDiskProbes = 8;
constexpr int kSfdiskRewriteMinor = 26;

constexpr std::size_t kClaim = 0;
constexpr std::size_t kDisks = 1;
constexpr std::size_t kNodes = 2;
constexpr std::size_t kFirstFollowUp = 3;

}  // namespace

bool may_be_empty(const Disk& disk) {
  return !disk.in_use && !disk.read_only && disk.signatures.empty() && disk.partitions.empty() &&
         disk.size >= kMinDiskSize;
}

std::vector<Effect> probes() {
  return {probe_claim(), ListDisks{}, ListDirectory{.path = "/dev"}};
}

std::vector<Effect> follow_up_probes(std::span<const EffectResult> results,
                                     const std::string& path) {
  auto claim = claim_from_result(results[kClaim]);
  auto disks = as<DiskListing>(results[kDisks]);
  if (!claim || !disks) return {};
  std::vector<Effect> more;
  const Disk* claimed = *claim ? claimed_disk(**claim, disks->disks) : nullptr;
  if (claimed != nullptr) {
    more.push_back(ProbeDisk{claimed->device});
    if ((*claim)->layout == protocol::Layout::Lvm) {
      more.push_back(RunTool{.argv = {"sfdisk", "--dump", claimed->device}});
      if ((*claim)->step(kPartitionStep) != Progress::Done)
        more.push_back(RunTool{.argv = {"sfdisk", "--version"}});
    }
    return more;
  }
  for (const Disk& disk : disks->disks) {
    const bool wanted = more.size() < kMaxDiskProbes || disk.has_path(path);
    if (may_be_empty(disk) && wanted) more.push_back(ProbeDisk{disk.device});
  }
  if (*claim) more.push_back(ReadFile{.path = "/proc/mounts"});
  return more;
}

Result<Facts> read(std::span<const EffectResult> results) {
  Facts facts;
  ASSIGN_OR_RETURN(facts.claim, claim_from_result(results[kClaim]));
  auto disks = as<DiskListing>(results[kDisks]);
  if (!disks) return std::move(disks).error().within("list the disks");
  facts.disks = std::move(disks->disks);
  auto nodes = as<DirectoryListing>(results[kNodes]);
  if (!nodes) return std::move(nodes).error().within("/dev");
  if (nodes->names) facts.nodes.insert(nodes->names->begin(), nodes->names->end());
  for (const EffectResult& result : results.subspan(kFirstFollowUp)) {
    if (!result) return Error(result.error()).within("probe the disk");
    if (const auto* probed = std::get_if<DiskProbeResult>(&*result)) {
      facts.probed.push_back(*probed);
      continue;
    }
    if (const auto* mounts = std::get_if<FileContents>(&*result)) {
      const std::string text = mounts->text.value_or("");
      facts.mounted = text.find("/dev/mapper/skep-") != std::string::npos ||
                      text.find(kWholeDiskPath) != std::string::npos;
      continue;
    }
    auto dump = as<ToolResult>(result);
    if (!dump) return std::move(dump).error().within("sfdisk");
    if (dump->out.starts_with("sfdisk from")) {
      const auto minor = parse_leading_integer<int>(text_between(dump->out, " 2.", "\n"));
      facts.old_sfdisk = minor && *minor < kSfdiskRewriteMinor;
      continue;
    }
    // sfdisk exits with status 1 if the disk has no partition table.
    if (dump->status == 0) facts.table = parse_table(dump->out);
  }
  return facts;
}

}  // namespace skep::agent::partition
