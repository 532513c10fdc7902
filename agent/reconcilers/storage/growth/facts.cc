#include "agent/reconcilers/storage/growth/facts.h"

#include <algorithm>
#include <array>
#include <iterator>

#include "agent/clients/thin_pool.h"
#include "agent/effects/results.h"
#include "common/strings.h"

namespace skep::agent::growth {
namespace {

constexpr std::size_t kFirstFollowUp = 2;

/// Returns the facts without the sizes. The partition reconciler reports a missing claim or disk.
std::optional<Facts> find_grown_disk(const protocol::DiskSpec& spec,
                                     std::span<const EffectResult> results) {
  const auto claim = claim_from_result(results[0]).value_or(std::nullopt);
  const auto listing = as<DiskListing>(results[1]);
  const Disk* disk = claim && listing ? claimed_disk(*claim, listing->disks) : nullptr;
  if (disk == nullptr || disk->size <= std::max(claim->size, claim->grown_to)) return std::nullopt;
  if (claim->layout == protocol::Layout::Plain)
    return Facts{*claim, *disk, {Volume{disk->device, kWholeDiskPath}}};
  const std::string group = std::string("/dev/") + kVolumeGroup;
  std::vector volumes{Volume{group + "/mysql", spec.mysql_path, spec.mysql}};
  Bytes docker = spec.docker;
  if (claim->has_thin_pool()) {
    volumes.push_back({thin_pool::kDevice, "", thin_pool::pool_share(docker)});
    docker = thin_pool::volume_share(docker);
  }
  volumes.push_back({group + "/docker", spec.docker_path, docker});
  return Facts{*claim, *disk, std::move(volumes)};
}

/// statfs(2) is exact for btrfs, but omits the log of XFS.
RunTool measure_file_system(const Claim& claim, const std::string& path) {
  if (claim.file_system == protocol::FileSystem::Xfs) return {.argv = {"xfs_info", path}};
  return {.argv = {"stat", "--format=%S %b", "--file-system", path}};
}

/// Returns the first two numbers that a tool has printed after `marker`.
Result<std::array<std::uint64_t, 2>> read_two_numbers(const EffectResult& result,
                                                      std::string_view marker = "") {
  ASSIGN_OR_RETURN(const auto out, tool_output(result));
  std::string line = text_between(out, marker, "\n");
  std::ranges::replace_if(
      line, [](char c) { return c < '0' || c > '9'; }, ' ');
  const auto fields = split_fields(line);
  std::array<std::uint64_t, 2> numbers{};
  if (fields.size() < 2 || !parse_integer_into(fields[0], numbers[0]) ||
      !parse_integer_into(fields[1], numbers[1]))
    return Error{Code::Corrupt, "unexpected output: " + first_line(out)};
  return numbers;
}

Result<void> read_lvm_sizes(std::span<const EffectResult> results, Facts& facts) {
  auto dump = tool_output(results[0]);
  if (!dump) return std::move(dump).error().within("sfdisk");
  facts.table = partition::parse_table(*dump);
  ASSIGN_OR_RETURN(const auto probed, as<DiskProbeResult>(results[1]));
  facts.partition_size = probed.disk.size;
  auto physical = read_two_numbers(results[2]);
  if (!physical) return std::move(physical).error().within("pvs");
  facts.physical_size = {physical->front()};
  facts.unallocated = {physical->back()};
  if (!facts.claim.encrypted) return {};
  ASSIGN_OR_RETURN(const auto container, as<DiskProbeResult>(results[3]));
  facts.container_size = container.disk.size;
  facts.unlock_keys = luks::read_unlock_keys(facts.claim, results.subspan(4));
  return {};
}

}  // namespace

std::vector<Effect> probes() {
  return {probe_claim(), ListDisks{}};
}

std::vector<Effect> follow_up_probes(const protocol::DiskSpec& spec,
                                     std::span<const EffectResult> results) {
  std::vector<Effect> more;
  const auto facts = find_grown_disk(spec, results);
  if (!facts) return more;
  for (const Volume& volume : facts->volumes) {
    more.emplace_back(ProbeDisk{volume.device});
    if (!volume.path.empty()) more.emplace_back(measure_file_system(facts->claim, volume.path));
  }
  if (facts->claim.layout == protocol::Layout::Plain) return more;
  const std::string partition = first_partition(facts->disk.device);
  const std::string physical = physical_volume(facts->claim, facts->disk.device);
  more.emplace_back(RunTool{.argv = {"sfdisk", "--dump", facts->disk.device}});
  more.emplace_back(ProbeDisk{partition});
  more.emplace_back(RunTool{
      .argv = {"pvs", "--noheadings", "--units", "b", "--options", "pv_size,pv_free", physical}});
  if (!facts->claim.encrypted) return more;
  more.emplace_back(ProbeDisk{physical});
  std::ranges::move(luks::probe_unlock_keys(facts->claim, partition), std::back_inserter(more));
  return more;
}

Result<std::optional<Facts>> read(const protocol::DiskSpec& spec,
                                  std::span<const EffectResult> results) {
  auto facts = find_grown_disk(spec, results);
  if (!facts) return facts;
  results = results.subspan(kFirstFollowUp);
  const bool xfs = facts->claim.file_system == protocol::FileSystem::Xfs;
  for (Volume& volume : facts->volumes) {
    ASSIGN_OR_RETURN(const auto probed, as<DiskProbeResult>(results[0]));
    volume.size = probed.disk.size;
    results = results.subspan(1);
    if (volume.path.empty()) continue;
    // xfs_info prints "data     =      bsize=4096   blocks=262144, imaxpct=25".
    auto blocks = read_two_numbers(results[0], xfs ? "\ndata " : "");
    if (!blocks) return std::move(blocks).error().within(volume.path);
    volume.file_system = {blocks->front() * blocks->back()};
    results = results.subspan(1);
  }
  if (facts->claim.layout == protocol::Layout::Plain) return facts;
  RETURN_IF_ERROR(read_lvm_sizes(results, *facts));
  return facts;
}

}  // namespace skep::agent::growth
