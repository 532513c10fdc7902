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

/// On a closed site, sessions are read-only by default. mariadb-upgrade has no option to undo that,
/// but it takes the client that runs its statements from the PATH.
constexpr const char* kWithWritingClient = R"sh(
directory=$(mktemp -d) || exit
trap 'rm -r "$directory"' EXIT
printf '#!/bin/sh\nexec %s "$@" --init-command="SET tx_read_only = 0"\n' "$(command -v mariadb)" \
  > "$directory/mariadb" && chmod +x "$directory/mariadb" && PATH=$directory:$PATH "$@"
)sh";

RunTool upgrade_system_tables(const std::string& container, bool is_site) {
  std::vector<std::string> argv{"docker", "exec", "--user=mysql", container};
  if (is_site) argv.insert(argv.end(), {"sh", "-c", kWithWritingClient, "skep"});
  // The file that records the data's version is not copied by an SST, hence --force. Root must not
  // open that file, because MariaDB could have replaced it with a link.
  argv.insert(argv.end(), {"mariadb-upgrade", "--user=mysql", "--force", "--skip-write-binlog",
                           "--upgrade-system-tables"});
  return {.argv = std::move(argv),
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
  if (finished == 0) {
    const bool is_site = input.context.spec.site.has_value();
    return Step{Execute{"running mariadb-upgrade", upgrade_system_tables(container, is_site)}};
  }
  if (const auto output = tool_output(input.result); !output) {
    const std::string program = finished == 1 ? "mariadb-upgrade" : "mariadb-check";
    return Error{Code::Unavailable, program + " failed: " + output.error().message,
                 Reason::TableUpgradeFailed};
  }
  if (finished == 1) return Step{Execute{"running mariadb-check", upgrade_other_tables(container)}};
  return Step{Succeeded{"the tables are upgraded"}};
}

}  // namespace skep::agent::tasks
