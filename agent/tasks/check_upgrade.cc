#include "agent/tasks/check_upgrade.h"

#include <algorithm>

#include "agent/clients/database.h"
#include "agent/clients/option_file.h"
#include "agent/effects/results.h"
#include "common/explanation.h"
#include "common/reasons/operations.h"
#include "common/strings.h"
#include "protocol/mariadb/server_sizes.h"

namespace skep::agent::tasks {
namespace {

constexpr Duration kWriteRateWindow = 2s;
/// The gcache must hold the writes of this period, which is a generous estimate of one restart.
constexpr Duration kExpectedAbsence = 2min;

constexpr const char* kPreflightQuery =
    "SELECT @@innodb_fast_shutdown > 1 OR @@innodb_force_recovery > 0,"
    " SUM(CAST(VARIABLE_VALUE AS UNSIGNED)) FROM information_schema.GLOBAL_STATUS"
    " WHERE VARIABLE_NAME IN ('WSREP_REPLICATED_BYTES', 'WSREP_RECEIVED_BYTES')";

Step run_preflight_query(const char* statement) {
  return Execute{"checking the member",
                 RunSql{.socket = std::string(database::kSocket),
                        .statements = {"SET SESSION wsrep_sync_wait = 0", statement}}};
}

/// Checks the result of kPreflightQuery, and returns the total size of all write sets in bytes.
Result<std::uint64_t> read_preflight(const EffectResult& result) {
  ASSIGN_OR_RETURN(const auto table, as<Rows>(result));
  const bool complete = table.rows.size() == 1 && table.rows[0].size() == 2;
  const auto bytes = parse_integer<std::uint64_t>(complete ? table.rows[0][1] : "");
  if (!bytes) return Error{Code::Corrupt, "MariaDB does not report its replication traffic"};
  if (table.rows[0][0] == "0") return *bytes;
  return refusal(Reason::UpgradeUnsafe, "InnoDB is configured not to shut down cleanly",
                 {.fix = {"Set innodb_fast_shutdown to 0 or 1, and innodb_force_recovery to 0."}});
}

Result<Step> check_gcache(Bytes gcache, std::uint64_t written, Duration window) {
  const auto windows = kExpectedAbsence / std::clamp(window, kWriteRateWindow, kExpectedAbsence);
  const Bytes needed{written * static_cast<std::uint64_t>(windows)};
  if (needed <= gcache) return Step{Succeeded{"the member can be upgraded"}};
  return refusal(
      Reason::UpgradeUnsafe,
      "the gcache of " + format_bytes(gcache) + " is too small for the current write rate",
      {.cause = "An upgraded member must rejoin by IST, from the other members' gcache.",
       .fix = {"Set galera.gcache to more than " + format_bytes(needed) +
               ", or upgrade at a quieter time."}});
}

}  // namespace

Result<Step> CheckUpgradeTask::next(const TaskInput& input) {
  if (phase_ == Phase::Start) {
    phase_ = Phase::ListPrepared;
    return run_preflight_query("XA RECOVER");
  }
  if (phase_ == Phase::ListPrepared) {
    ASSIGN_OR_RETURN(const auto prepared, as<Rows>(input.result));
    if (!prepared.rows.empty()) {
      return refusal(Reason::UpgradeUnsafe, "the member has prepared XA transactions",
                     {.fix = {"List them with XA RECOVER, and commit them or roll them back."}});
    }
    phase_ = Phase::FirstSample;
    return run_preflight_query(kPreflightQuery);
  }
  if (phase_ == Phase::Pause) {
    phase_ = Phase::SecondSample;
    return run_preflight_query(kPreflightQuery);
  }
  ASSIGN_OR_RETURN(const auto bytes, read_preflight(input.result));
  if (phase_ == Phase::SecondSample) {
    return check_gcache(protocol::gcache_size(input.context.spec),
                        bytes - std::min(bytes, first_bytes_), input.elapsed - first_at_);
  }
  phase_ = Phase::Pause;
  first_bytes_ = bytes;
  first_at_ = input.elapsed;
  return Step{Sleep{"measuring the write rate", kWriteRateWindow}};
}

}  // namespace skep::agent::tasks
