#include "agent/tasks/upgrade_tables.h"

#include <utility>

#include "agent/clients/database.h"
#include "agent/effects/results.h"

namespace skep::agent::tasks {
namespace {

/// Checking or rebuilding one large table can take hours, without any output.
constexpr Duration kUpgradeTablesTimeout = 6h;

}  // namespace

Result<Step> UpgradeTablesTask::next(const TaskInput& input) {
  if (!std::exchange(started_, true)) {
    // The file that records the data's version is not copied by an SST, hence --force. Root
    // must not write that file, because MariaDB could have replaced it with a link.
    return Step{Execute{
        "running mariadb-upgrade",
        RunTool{
            .argv = {"docker", "exec", "--user=mysql", database::container_name(input.context.spec),
                     "mariadb-upgrade", "--user=mysql", "--force", "--skip-write-binlog"},
            .timeout = kUpgradeTablesTimeout,
            .idle_timeout = kUpgradeTablesTimeout}}};
  }
  const auto output = tool_output(input.result);
  if (output) return Step{Succeeded{"the tables are upgraded"}};
  return Error{Code::Unavailable, "mariadb-upgrade failed: " + output.error().message,
               Reason::TableUpgradeFailed};
}

}  // namespace skep::agent::tasks
