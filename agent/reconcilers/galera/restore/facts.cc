#include "agent/reconcilers/galera/restore/facts.h"

#include <utility>

#include "agent/effects/results.h"
#include "common/strings.h"

namespace skep::agent::restore {
namespace {

enum Probe : std::uint8_t { kVolume, kStagedState, kEpoch, kData, kDataState, kMember, kRecovery };

ReadFile probe_grastate(const std::string& directory) {
  return {.path = directory + "/" + std::string(database::kGrastateName)};
}

Result<std::string> read_uuid(const EffectResult& grastate) {
  ASSIGN_OR_RETURN(const auto text, file_text(grastate));
  const auto saved = database::parse_grastate(text.value_or(""));
  return saved ? saved->position.uuid : std::string();
}

Result<PresentData> read_present_data(std::span<const EffectResult> results) {
  ASSIGN_OR_RETURN(const auto data, as<DirectoryListing>(results[kData]));
  ASSIGN_OR_RETURN(const auto uuid, read_uuid(results[kDataState]));
  ASSIGN_OR_RETURN(const auto member, docker::read_container(results[kMember]));
  ASSIGN_OR_RETURN(const auto recovery, docker::read_container(results[kRecovery]));
  return PresentData{.empty = !data.names || data.names->empty(),
                     .uuid = uuid,
                     .member = member,
                     .has_recovery_container = recovery.has_value()};
}

}  // namespace

std::string staged_directory(const protocol::NodeSpec& spec) {
  return spec.disk.mysql_path + "/" + std::string(database::kStagedName);
}

std::vector<Effect> probes(const protocol::NodeSpec& spec) {
  if (spec.is_arbitrator()) return {};
  return {ListDirectory{.path = spec.disk.mysql_path}, probe_grastate(staged_directory(spec)),
          ReadFile{.path = database::control_file(spec, database::kRestoreEpochName)}};
}

std::vector<Effect> follow_up_probes(const protocol::NodeSpec& spec,
                                     std::span<const EffectResult> results) {
  if (results.empty()) return {};
  const auto recorded = file_text(results[kEpoch]);
  if (!recorded) return {};
  if (parse_integer<Epoch>(trim(recorded->value_or(""))).value_or(0) >= spec.restore.epoch)
    return {};
  const std::string data = database::data_directory(spec);
  return {ListDirectory{.path = data}, probe_grastate(data),
          docker::inspect_container(database::container_name(spec)),
          docker::inspect_container(std::string(database::kRecoverContainer))};
}

Result<Facts> read(std::span<const EffectResult> results) {
  if (results.empty()) return Facts{};
  ASSIGN_OR_RETURN(const auto volume, as<DirectoryListing>(results[kVolume]));
  ASSIGN_OR_RETURN(const auto staged, read_uuid(results[kStagedState]));
  if (!results[kEpoch]) return results[kEpoch].error();
  Facts facts{.volume = volume.names.value_or(std::vector<std::string>{}), .staged_uuid = staged};
  if (results.size() <= kData) return facts;
  ASSIGN_OR_RETURN(facts.present, read_present_data(results));
  return facts;
}

}  // namespace skep::agent::restore
