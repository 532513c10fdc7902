#include "agent/health/backup_probe.h"

#include "agent/clients/backup_service.h"
#include "common/json_codec.h"

namespace skep::agent {
namespace {

constexpr Duration kBackupProbeInterval{2'000};
/// The service counts as down after this many probes without a recent status.
constexpr std::uint32_t kMaxMissedBackupProbes = 10;

}  // namespace

bool BackupProbe::enabled(const HealthState& state) const {
  return backup_service::is_wanted(state.context.spec);
}

Effect BackupProbe::request(const HealthState& /*state*/) const {
  return ReadFile{
      .path = std::string(backup_service::kRunDirectory) + "/" + protocol::BackupStatusFile::kName,
      .max_size = kib(64)};
}

Duration BackupProbe::on_result(const EffectResult& result, HealthState& state, Tick now) const {
  const std::string text = file_text(result).value_or(std::nullopt).value_or("null");
  const auto file = decode_json<protocol::BackupStatusFile>(parse_json(text).value_or(nullptr));
  state.backup.reset();
  if (file && file->is_recent(now)) state.backup = file->status;

  const bool expected = state.prepared() && !state.context.spec.paused;
  state.missed_backup_probes = state.backup || !expected ? 0 : state.missed_backup_probes + 1;
  if (state.missed_backup_probes >= kMaxMissedBackupProbes) {
    const Error down = protocol::backup_service_down(state.context.spec.node);
    state.backup.emplace().problems.push_back({.failures = kMaxMissedBackupProbes,
                                               .reason = down.reason,
                                               .message = down.message,
                                               .explanation = down.explanation});
  }
  return kBackupProbeInterval;
}

}  // namespace skep::agent
