#include "agent/tasks/apply_settings.h"

#include <map>
#include <utility>

#include "agent/clients/database.h"
#include "agent/clients/option_file.h"
#include "common/explanation.h"
#include "common/reasons/operations.h"
#include "common/strings.h"
#include "protocol/mariadb/server_settings.h"

namespace skep::agent::tasks {
namespace {

/// Returns the dynamic variables in the configuration file, which includes Skep's own defaults.
std::map<std::string, std::string> dynamic_values(const Context& context,
                                                  const protocol::ServerSettings& server) {
  protocol::NodeSpec spec = context.spec;
  protocol::set_server_settings(spec.galera, server);
  std::map<std::string, std::string> values;
  for (const std::string& line : split_lines(database::config_text(spec, context.host))) {
    if (const auto assignment = protocol::online_assignment(line))
      values[assignment->variable] = assignment->value;
  }
  return values;
}

std::vector<std::string> changed_assignments(const Context& context) {
  auto before = dynamic_values(context, context.spec.task->previous);
  auto after = dynamic_values(context, context.spec.task->server);
  for (const auto& [variable, value] : before) after.try_emplace(variable, "DEFAULT");
  std::vector<std::string> assignments;
  for (const auto& [variable, value] : after) {
    if (before[variable] != value) assignments.push_back(join({variable, value}, "="));
  }
  return assignments;
}

}  // namespace

Result<Step> ApplySettingsTask::next(const TaskInput& input) {
  // A member that has just exited reads the new values from its configuration file.
  if (!input.result && input.result.error().code != Code::NotFound) {
    return refusal(Reason::SettingsRejected,
                   "cannot set the variables: " + input.result.error().message,
                   {.fix = {"Check the change in skep.yaml, then run `skep up`."}});
  }
  const std::vector<std::string> assignments = changed_assignments(input.context);
  if (assignments.empty() || std::exchange(sent_, true))
    return Step{Succeeded{"set " + plural(assignments.size(), "variable")}};
  // The server checks all assignments of a statement before it makes any.
  return Step{Execute{"setting variables",
                      RunSql{.socket = std::string(database::kSocket),
                             .statements = {"SET GLOBAL " + join(assignments, ", GLOBAL ")}}}};
}

}  // namespace skep::agent::tasks
