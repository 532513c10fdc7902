#include "agent/reconcilers/backup/reconciler.h"

#include "agent/effects/results.h"
#include "common/reasons/backup.h"

namespace skep::agent::backup_service {
namespace {

using protocol::kBackupSettingsPath;

/// It uses only what systemd 219 (EL 7) knows. Later versions still accept StartLimitInterval.
constexpr const char* kUnitText = R"(# Written by skep-agent, which also starts the service.

[Unit]
Description=Skep backups
Documentation=man:skep-agent(8)
After=network.target

[Service]
ExecStart=/opt/skep/bin/skep-backup serve
Restart=always
RestartSec=1
StartLimitInterval=0
# After SIGTERM, the service ends its jobs and archives the last transactions.
KillMode=mixed
TimeoutStopSec=30
# If memory runs out, a backup is killed before MariaDB.
OOMScoreAdjust=500
LimitCORE=0
)";

struct Facts {
  std::optional<std::string> settings;
  std::optional<std::string> unit_file;
  std::string state = "inactive";

  bool stopped() const { return state == "inactive" || state == "failed"; }
};

Result<Facts> read_facts(std::span<const EffectResult> results) {
  ASSIGN_OR_RETURN(const auto settings, file_text(results[0]));
  ASSIGN_OR_RETURN(const auto unit_file, file_text(results[1]));
  if (results.size() == 2) return Facts{settings, unit_file};
  ASSIGN_OR_RETURN(const auto unit, as<UnitStatus>(results[2]));
  return Facts{settings, unit_file, unit.active};
}

Decision decide_installation(const Facts& facts, const protocol::BackupSettings& settings) {
  if (const Secret text = encode_backup_settings(settings); facts.settings != text.reveal()) {
    // The settings are also how the service learns that the node is paused.
    return Change{.description = "write the backup settings",
                  .effect = ReplaceFile{kBackupSettingsPath, text.reveal(), 0600},
                  .publish_only = facts.settings.has_value()};
  }
  if (facts.unit_file != kUnitText) {
    return Change{.description = "install the backup service",
                  .effect = ReplaceFile{kUnitPath, kUnitText},
                  .followed_by = {ChangeUnit{.verb = UnitVerb::Reload}}};
  }
  if (!facts.stopped()) return Satisfied{};
  return Change{.description = "start the backup service",
                .effect = ChangeUnit{.verb = UnitVerb::Start, .unit = kUnit},
                .restores_service = true,
                .failure_reason = Reason::BackupServiceDown,
                .failure_explanation = protocol::backup_service_down(settings.node).explanation};
}

/// The settings are written first and removed last, so they show that something may be left.
Decision decide_removal(const Facts& facts) {
  if (!facts.settings && !facts.unit_file) return Satisfied{};
  if (!facts.stopped()) {
    return Change{.description = "stop the backup service",
                  .effect = ChangeUnit{.verb = UnitVerb::Stop, .unit = kUnit}};
  }
  Change change{.description = "remove the backup service", .effect = RemoveFile{kUnitPath}};
  if (facts.state == "failed")
    change.followed_by.emplace_back(RunTool{.argv = {"systemctl", "reset-failed", kUnit}});
  change.followed_by.emplace_back(ChangeUnit{.verb = UnitVerb::Reload});
  for (const char* directory : {kCacheDirectory, kSpoolDirectory, kRunDirectory})
    change.followed_by.emplace_back(RunTool{.argv = {"rm", "-rf", "--one-file-system", directory}});
  change.followed_by.emplace_back(RemoveFile{kBackupSettingsPath});
  return change;
}

}  // namespace

std::vector<Effect> BackupReconciler::probes() const {
  return {ReadFile{.path = kBackupSettingsPath, .max_size = mib(1)}, ReadFile{.path = kUnitPath}};
}

std::vector<Effect> BackupReconciler::follow_up_probes(
    std::span<const EffectResult> results) const {
  const auto facts = read_facts(results);
  if (!facts || (!facts->settings && !facts->unit_file)) return {};
  return {InspectUnit{kUnit}};
}

Result<Decision> BackupReconciler::decide(std::span<const EffectResult> results) const {
  ASSIGN_OR_RETURN(const auto facts, read_facts(results));
  if (!settings_.backup.enabled()) return decide_removal(facts);
  return decide_installation(facts, settings_);
}

}  // namespace skep::agent::backup_service
