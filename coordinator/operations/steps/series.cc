// The steps that move one member to a later release series of MariaDB, such as from 10.11 to 11.8.
//
// Two facts shape them (galera.md 11). MariaDB cannot be downgraded, so the first member that gets
// the new series is the point of no return. And there is no full copy (SST) between series, so that
// member can only rejoin by fetching the write sets that it has missed (IST).

#include "common/reasons/operations.h"
#include "coordinator/operations/steps/support.h"
#include "coordinator/operations/targets.h"
#include "coordinator/policy/spec/server_settings.h"

namespace skep::coordinator::operations {
namespace {

constexpr Duration kPreflightStepTimeout{120'000};

const protocol::ServerSettings& upgrade_target(const StepInput& input) {
  return std::get<UpgradeParams>(input.operation.params).to;
}

bool is_any_node_upgraded(const StepInput& input) {
  return data_series(input) == upgrade_target(input).series;
}

}  // namespace

/// Runs on every member before the first one stops, so a failure leaves the cluster unchanged.
Outcome check_upgrade(const StepInput& input) {
  if (auto waiting = await_serving(input)) return *std::move(waiting);
  return run_task(input, {.kind = protocol::TaskKind::CheckUpgrade}, kPreflightStepTimeout);
}

/// Restoring this backup is the only way back to the old series.
Outcome back_up(const StepInput& input) {
  if (input.node == nullptr) return Failed{unknown_node_error(input.name)};
  if (auto waiting = await_serving(input)) return *std::move(waiting);
  const protocol::BackupJobRequest job{.kind = protocol::BackupJobKind::Create};
  return run_task(input, {.kind = protocol::TaskKind::BackupJob, .job = job});
}

/// Only a member that is up to date when it stops can be expected to rejoin by IST.
Outcome await_synced(const StepInput& input) {
  return await_serving(input).value_or(Done{});
}

/// Gives the member the new image if it has shut down cleanly. Otherwise the old server has to
/// recover the data, and the stop is repeated.
Outcome switch_series(const StepInput& input) {
  if (input.node == nullptr) return Done{};
  if (Outcome stop = stop_member(input); !std::holds_alternative<Done>(stop)) return stop;
  // An arbitrator has no data. The image and the order to start are one transaction, so the member
  // starts only with the new series.
  const bool needs_no_recovery =
      input.node->arbitrator || input.node->galera_findings().clean_shutdown;
  if (needs_no_recovery) {
    return Done{{Put{{{fact::kNodeSettings.of(input.name), upgrade_target(input)}}},
                 set_maintenance(input, Maintenance::Starting)}};
  }
  const std::string message = "MariaDB on " + input.name.value + " did not shut down cleanly";
  // Past the point of no return the step must try again. Before it, giving up costs nothing.
  if (is_any_node_upgraded(input)) return Release{message};
  return Failed{{Code::Unavailable,
                 message,
                 Reason::UncleanShutdown,
                 {.fix = {"skep logs " + input.name.value + " --container db", "skep up"}}}};
}

/// Runs mariadb-upgrade. A member that lost its data may be back on the old series
/// (policy/spec/mixed_series.h). It is skipped, and CommitSettings reports it. If no member has the
/// new series any more, the upgrade has been undone.
Outcome upgrade_tables(const StepInput& input) {
  if (!is_any_node_upgraded(input)) {
    return Failed{{Code::Unavailable,
                   input.name.value + " has returned to the old release series",
                   Reason::RolloutIncomplete,
                   {.fix = {"skep up  # starts the upgrade again"}}}};
  }
  if (node_settings(input.state, input.name) != upgrade_target(input)) return Done{};
  if (auto waiting = await_serving(input)) return *std::move(waiting);
  return run_task(input, {.kind = protocol::TaskKind::UpgradeTables});
}

}  // namespace skep::coordinator::operations
