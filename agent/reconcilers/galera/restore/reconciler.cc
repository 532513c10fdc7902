#include "agent/reconcilers/galera/restore/reconciler.h"

#include <utility>

#include "agent/clients/server_state.h"
#include "agent/datadir/set_aside.h"
#include "agent/reconcilers/shared/crash_counters.h"
#include "common/strings.h"
#include "protocol/backup/receive.h"

namespace skep::agent::restore {
namespace {

using protocol::NodeSpec;

/// The cluster is down meanwhile, and the old data can also be read after a crash.
constexpr std::uint32_t kServingGraceSeconds = 60;
/// A member that is still starting ignores SIGTERM.
constexpr std::uint32_t kStartingGraceSeconds = 10;

std::optional<Change> remove_containers(const PresentData& data, const NodeSpec& spec,
                                        bool serving) {
  const std::string name = database::container_name(spec);
  if (data.member && data.member->status == "running") {
    return Change{.description = "stop MariaDB: a restore replaces its data",
                  .effect = docker::stop_container(
                      name, serving ? kServingGraceSeconds : kStartingGraceSeconds)};
  }
  if (data.member) {
    return Change{.description = "remove the MariaDB container of the old data",
                  .effect = docker::remove_container(name)};
  }
  if (!data.has_recovery_container) return std::nullopt;
  return Change{.description = "remove the position recovery container",
                .effect = docker::remove_container(std::string(database::kRecoverContainer))};
}

std::optional<Change> replace_directory(const Facts& facts, const NodeSpec& spec) {
  const std::string data = database::data_directory(spec);
  if (!facts.present->empty) {
    const std::string path = datadir::before_restore_path(spec, facts.volume);
    return Change{.description = "set the old data aside in " + path,
                  .effect = datadir::rename_directory(data, path)};
  }
  if (facts.staged_uuid == spec.galera.state_uuid) {
    return Change{.description = "move the restored copy into place",
                  .effect = datadir::rename_directory(staged_directory(spec), data)};
  }
  if (contains(facts.volume, "data")) return std::nullopt;
  return Change{.description = "create an empty data directory",
                .effect = MakeDirectory{.path = data, .mode = 0750}};
}

/// The removed files describe the old data. A lost vote in the status file, for example, would
/// mark the restored data as inconsistent.
Change record_restore(const NodeSpec& spec) {
  return {.description = "record that the old data is out of use",
          .effect = RemoveFile{.path = std::string(database::kPositionPath),
                               .sync_first = spec.disk.mysql_path},
          .followed_by = {
              RemoveFile{.path = std::string(database::kStatusFilePath)},
              RemoveFile{.path = std::string(galera::kCrashesPath)},
              RemoveFile{.path = database::control_file(spec, database::kBootstrappingName)},
              MakeDirectory{.path = database::control_directory(spec), .mode = 0700},
              ReplaceFile{.path = database::control_file(spec, database::kRestoreEpochName),
                          .text = std::to_string(spec.restore.epoch) + "\n"}}};
}

std::optional<Change> next_change(const Facts& facts, const NodeSpec& spec, bool serving) {
  if (facts.present) {
    // Without a pinned UUID, the restored data has since been wiped.
    const std::string& pinned = spec.galera.state_uuid;
    if (!pinned.empty() && facts.present->uuid != pinned) {
      if (auto change = remove_containers(*facts.present, spec, serving)) return change;
      if (auto change = replace_directory(facts, spec)) return change;
    }
    return record_restore(spec);
  }
  if (contains(facts.volume, datadir::kDiscardedName)) {
    return Change{.description = "delete the rest of the discarded data",
                  .effect = datadir::delete_tree(spec.disk.mysql_path + "/" +
                                                 std::string(datadir::kDiscardedName))};
  }
  const bool has_copy = contains(facts.volume, database::kStagedName);
  if (spec.restore.takes_received_copy && !has_copy) {
    const std::string received =
        spec.disk.mysql_path + "/" + std::string(protocol::kReceivedCopyPath);
    return Change{.description = "take the copy that `skep import` has prepared",
                  .effect = datadir::rename_directory(received, staged_directory(spec))};
  }
  if (spec.restore.staging || !has_copy) return std::nullopt;
  return Change{.description = "delete the unused copy of a restore",
                .effect = datadir::delete_tree(staged_directory(spec))};
}

}  // namespace

Result<Decision> RestoreReconciler::decide(std::span<const EffectResult> results) const {
  ASSIGN_OR_RETURN(const auto facts, read(results));
  auto change = next_change(facts, spec_, serving_);
  if (!change) return Satisfied{};
  // The operator has asked for these changes, so they are made even with `drift: report`.
  change->restores_service = true;
  return *std::move(change);
}

Findings RestoreReconciler::findings(std::span<const EffectResult> results) const {
  const auto facts = read(results);
  return facts ? Findings{.restore = {facts->staged_uuid}} : Findings{};
}

}  // namespace skep::agent::restore
