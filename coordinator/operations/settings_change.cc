// Chooses the operation that makes MariaDB's image and settings match skep.yaml.
//
// A change within a release series can be rolled back, but an upgrade to another series cannot. An
// upgrade therefore needs a backup, and any other change that comes with it is rolled out first.

#include <fmt/format.h>

#include <algorithm>

#include "common/explanation.h"
#include "common/reasons/operations.h"
#include "coordinator/operations/definitions.h"
#include "coordinator/operations/targets.h"
#include "coordinator/policy/spec/server_settings.h"

namespace skep::coordinator::operations {
namespace {

Result<void> check_series_change(const PolicyInput& input, const std::string& to) {
  const std::string from = data_series(input);
  if (protocol::is_older_series(to, from)) {
    return refusal(
        Reason::DowngradeRefused,
        fmt::format("cannot downgrade MariaDB from {} to {}. Nothing was changed", from, to),
        {.cause = "An older release series cannot safely read the data.",
         .fix = {fmt::format(
             "Set galera.version to \"{}\" again, or undo the upgrade with `skep restore BACKUP`.",
             from)}});
  }
  const bool started =
      std::ranges::any_of(input.state.get(fact::kOperations), [&](const auto& each) {
        const auto* upgrade = std::get_if<UpgradeParams>(&each.params);
        return upgrade != nullptr && upgrade->to.series == to;
      });
  // With a repository, the upgrade takes the backup itself.
  const bool has_backup =
      input.config.backup.enabled || input.request.options<UpRequest>().backup_confirmed;
  if (to == from || started || has_backup) return {};
  return refusal(Reason::BackupNotConfirmed,
                 fmt::format("upgrading MariaDB from {} to {} requires a backup", from, to),
                 {.cause = "The upgrade cannot be undone, except by restoring that backup."});
}

}  // namespace

Result<std::optional<OperationParams>> implied_settings_change(const PolicyInput& input) {
  using Implied = std::optional<OperationParams>;
  if (input.request.options<UpRequest>().keeps_config) return Implied{};
  const std::string series = data_series(input);
  const protocol::ServerSettings desired = desired_settings(input);
  if (series.empty() || is_rolled_out(input, desired)) return Implied{};
  RETURN_IF_ERROR(check_series_change(input, desired.series));
  if (!require_running_cluster(input)) return Implied{};

  const protocol::ServerSettings& current = input.state.get(fact::kServerSettings);
  if (current.series == desired.series) return Implied{ReconfigureParams{current, desired}};
  const protocol::ServerSettings prepared = before_upgrade(current, desired);
  const bool upgrade_has_begun = series != current.series;
  if (prepared != current && !upgrade_has_begun)
    return Implied{ReconfigureParams{current, prepared}};
  return Implied{UpgradeParams{current, desired}};
}

}  // namespace skep::coordinator::operations
