#include "agent/reconcilers/storage/driver/facts.h"

#include "agent/clients/docker.h"
#include "agent/effects/results.h"
#include "common/reasons/storage.h"
#include "common/strings.h"

namespace skep::agent::driver {
namespace {

/// Docker records its base device before it uses the pool. Probing in the opposite order ensures
/// that a pool which Docker is just taking over does not look abandoned.
enum ProbeIndex : std::size_t { ClaimAt, MountAt, LayersAt, VolumesAt, StatusAt, BaseDeviceAt };

constexpr Duration kStatusTimeout = 30s;

Result<void> read_pool(std::span<const EffectResult> results, Facts& facts) {
  auto listing = tool_output(results[VolumesAt]);
  if (!listing) return std::move(listing).error().within("lvs");
  for (const std::string& line : split_lines(*listing)) {
    const auto cells = split_fields(line);
    if (cells.size() == 3 && parse_integer_into(cells[2], facts.unallocated.count))
      facts.volumes[cells[0]] = cells[1];
  }
  if (facts.volumes.empty()) return Error{Code::Corrupt, "lvs listed no volumes"};
  if (!results[StatusAt]) return Error(results[StatusAt].error()).within("dmsetup");
  if (const auto status = thin_pool::read_status(results[StatusAt])) facts.pool = *status;
  ASSIGN_OR_RETURN(const auto base, file_text(results[BaseDeviceAt]));
  facts.has_base_device = base.has_value();
  return {};
}

}  // namespace

protocol::StorageDriver driver_in_use(const Claim& claim) {
  return resolve_driver(claim.storage_driver, claim.file_system == protocol::FileSystem::Btrfs);
}

bool asks_for_switch(const Claim& claim, const protocol::DiskSpec& spec) {
  return spec.storage_driver != protocol::StorageDriver::Automatic &&
         spec.storage_driver != driver_in_use(claim);
}

std::vector<Effect> probes() {
  return {probe_claim()};
}

std::vector<Effect> follow_up_probes(const protocol::DiskSpec& spec,
                                     std::span<const EffectResult> results) {
  const auto claim = claim_from_result(results[ClaimAt]).value_or(std::nullopt);
  if (!claim || (!claim->has_thin_pool() && !asks_for_switch(*claim, spec))) return {};
  const RunTool mounted{.argv = {"mountpoint", spec.docker_path}};
  const std::string name(protocol::to_string(driver_in_use(*claim)));
  const ListDirectory layers{spec.docker_path + "/image/" + name + std::string(docker::kLayers)};
  if (!claim->has_thin_pool()) return {mounted, layers};
  return {mounted, layers,
          RunTool{.argv = {"lvs", "--noheadings", "--units", "b", "--nosuffix", "--options",
                           "lv_name,segtype,vg_free", kVolumeGroup}},
          thin_pool::probe_status(kStatusTimeout),
          ReadFile{.path = spec.docker_path + "/devicemapper/metadata/base"}};
}

Result<std::optional<Facts>> read(std::span<const EffectResult> results) {
  ASSIGN_OR_RETURN(const auto claim, claim_from_result(results[ClaimAt]));
  if (results.size() == MountAt) return std::nullopt;
  if (!tool_output(results[MountAt]))
    return Error{Code::Unavailable, "Docker's volume is not mounted", Reason::VolumeNotMounted};
  ASSIGN_OR_RETURN(const auto layers, as<DirectoryListing>(results[LayersAt]));
  Facts facts{.claim = *claim, .has_images = layers.names && !layers.names->empty()};
  if (!facts.claim.has_thin_pool()) return facts;
  RETURN_IF_ERROR(read_pool(results, facts));
  return facts;
}

}  // namespace skep::agent::driver
