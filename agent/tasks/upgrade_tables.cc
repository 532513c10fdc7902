#include "agent/tasks/upgrade_tables.h"

#include <utility>

#include "agent/clients/database.h"
#include "agent/effects/results.h"
#include "common/job_account.h"
#include "common/reasons/operations.h"

namespace skep::agent::tasks {
namespace {

/// Checking or rebuilding one large table can take hours, without any output.
constexpr Duration kTableUpgradeTimeout = std::chrono::weeks(1);
constexpr Duration kUpgradeTablesTimeout = std::chrono::weeks(2);

/// What CHECK TABLE, REPAIR TABLE and ALTER TABLE need, without replication. EXECUTE is missing: an
/// application can replace its table by a view at any time, and checking that calls its functions.
constexpr const char* kUpgradeGrant = "SELECT, INSERT, CREATE, ALTER, BINLOG ADMIN, SUPER ON *.*";

RunTool upgrade_system_tables(const std::string& container) {
  // The file that records the data's version is not copied by an SST, hence --force. Root must not
  // open that file, because MariaDB could have replaced it with a link.
  return {.argv = {"docker", "exec", "--user=mysql", container, "mariadb-upgrade", "--user=mysql",
                   "--force", "--skip-write-binlog", "--upgrade-system-tables"},
          .timeout = kUpgradeTablesTimeout,
          .idle_timeout = kTableUpgradeTimeout};
}

/// mariadb-upgrade would run the same command with all privileges.
RunTool upgrade_other_tables(const std::string& container) {
  JobCommand job = with_job_account({"mariadb-check", "--all-databases", "--check-upgrade",
                                     "--auto-repair", "--skip-write-binlog"},
                                    {kUpgradeGrant});
  job.argv.insert(job.argv.begin(), {"docker", "exec", "--interactive", container});
  return {.argv = std::move(job.argv),
          .input = std::move(job.input),
          .timeout = kUpgradeTablesTimeout,
          .idle_timeout = kTableUpgradeTimeout};
}

}  // namespace

Result<Step> UpgradeTablesTask::next(const TaskInput& input) {
  const std::string container = database::container_name(input.context.spec);
  const int finished = programs_started_++;
  if (finished == 0)
    return Step{Execute{"running mariadb-upgrade", upgrade_system_tables(container)}};
  if (const auto output = tool_output(input.result); !output) {
    const std::string program = finished == 1 ? "mariadb-upgrade" : "mariadb-check";
    return Error{Code::Unavailable, program + " failed: " + output.error().message,
                 Reason::TableUpgradeFailed};
  }
  if (finished == 1) return Step{Execute{"running mariadb-check", upgrade_other_tables(container)}};
  return Step{Succeeded{"the tables are upgraded"}};
}

}  // namespace skep::agent::tasks
