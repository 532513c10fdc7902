#include "coordinator/cli/commands/restore/database.h"

#include <fmt/format.h>

#include <nlohmann/json.hpp>

#include "common/strings.h"
#include "coordinator/cli/change.h"
#include "coordinator/cli/terminal.h"
#include "coordinator/model/view/json_output.h"

namespace skep::coordinator::restoring {

Result<int> recover_database(const Invocation& invocation, const ClusterContext& context,
                             const RestoreOptions& options, const protocol::RestoreTarget& target) {
  const std::string& cluster = context.config.cluster;
  if (options.as_name == options.database)
    return Error{Code::Invalid, "--as must differ from --database"};
  ASSIGN_OR_RETURN(const auto client, BackupClient::connect(invocation, context));
  ASSIGN_OR_RETURN(const auto point, resolve_target(client, target, cluster, options.from_cluster));
  print_stderr("Recovering " + options.database + " as " + options.as_name + ".\n" +
               target_text(point));
  const protocol::BackupJobRequest job{.kind = protocol::BackupJobKind::Extract,
                                       .target = point.target,
                                       .from_cluster = options.from_cluster,
                                       .database = options.database,
                                       .as_name = options.as_name};
  protocol::BackupJobResult result;
  const auto extract = [&](CommandOperation& operation) -> Result<void> {
    ASSIGN_OR_RETURN(result, client.run(job, [&] { return operation.report(""); }));
    return {};
  };
  RETURN_IF_ERROR(run_as_operation(
      invocation, context, {.title = "Recover " + options.database + " as " + options.as_name},
      extract));
  if (invocation.json) {
    print_json(json_envelope(invocation.command, cluster, SystemClock().now().utc,
                             {{"database", options.as_name},
                              {"backup", point.target.backup},
                              {"time", format_rfc3339(point.time)},
                              {"gtid", point.gtid},
                              {"tables", result.tables},
                              {"notes", result.notes}}));
    return 0;
  }
  std::string text = fmt::format("Recovered {} into {}. {} was not changed.\n",
                                 plural(result.tables, "table"), options.as_name, options.database);
  for (const std::string& note : result.notes) text += sanitize(note) + "\n";
  return print_or_fail(text);
}

}  // namespace skep::coordinator::restoring
