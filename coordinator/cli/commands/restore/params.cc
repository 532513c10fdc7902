#include "coordinator/cli/commands/restore/params.h"

#include <fmt/format.h>

#include "common/explanation.h"
#include "common/reasons/backup.h"
#include "coordinator/policy/spec/server_settings.h"

namespace skep::coordinator::restoring {

Result<RestoreParams> make_params(const Config& config, const View& view,
                                  const protocol::ResolvedTarget& point,
                                  const RestoreOptions& options) {
  const std::string series = protocol::series_of_version(point.series);
  protocol::ServerSettings server = configured_settings(config, series);
  if (server.series != series) {
    return refusal(
        Reason::RestoreNeedsOtherSeries,
        fmt::format("the backup needs MariaDB {}, but {} names {}. Nothing was changed", series,
                    config.path, server.series),
        {.cause = "Only the release series that made a backup can restore it.",
         .fix = {fmt::format("Set galera.version to \"{}\" (and galera.image, if you use it), then "
                             "run this command again. You can upgrade afterwards.",
                             series)}});
  }
  if (view.server_settings && view.server_settings->series == series)
    server = *view.server_settings;
  return RestoreParams{.target = point.target,
                       .from_cluster = options.from_cluster,
                       .server = std::move(server),
                       .origin = point.owner,
                       .discards = options.discard_old_data && !view.state_uuid.empty(),
                       .data_size = point.data_size};
}

const OperationView* find_unfinished(const View& view) {
  for (const OperationView& operation : view.operations) {
    if (!is_final(operation.state) && std::holds_alternative<RestoreParams>(operation.params))
      return &operation;
  }
  return nullptr;
}

bool repeats_target(const protocol::RestoreTarget& requested,
                    const protocol::RestoreTarget& resolved) {
  if (requested == protocol::RestoreTarget{}) return true;
  return !requested.to_time && requested.to_gtid == resolved.to_gtid &&
         (requested.backup.empty() || requested.backup == resolved.backup);
}

}  // namespace skep::coordinator::restoring
