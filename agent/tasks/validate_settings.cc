#include "agent/tasks/validate_settings.h"

#include <fmt/format.h>

#include "agent/clients/database.h"
#include "agent/clients/option_file.h"
#include "agent/effects/results.h"
#include "common/explanation.h"
#include "common/reasons/operations.h"
#include "common/sql.h"
#include "common/strings.h"
#include "protocol/mariadb/server_settings.h"

namespace skep::agent::tasks {
namespace {

constexpr const char* kValidationContainer = "skep-validate";
/// Only root can enter the directory.
constexpr const char* kCandidateConfigPath = "/etc/skep/galera/candidate.cnf";

ReplaceFile write_candidate_config(const Context& context) {
  protocol::NodeSpec spec = context.spec;
  protocol::set_server_settings(spec.galera, spec.task->server);
  return {.path = kCandidateConfigPath, .text = database::config_text(spec, context.host)};
}

/// With these options the server reads its configuration and loads its plugins (galera.md 11.3).
RunTool parse_candidate_config(const std::string& image) {
  return {.argv = {"docker", "run", "--rm", "--name", kValidationContainer, "--network=none",
                   "--log-driver=none", "--security-opt=label=disable", "--cap-drop=ALL",
                   "--security-opt=no-new-privileges", fmt::format("--user={0}:{0}", kDatabaseUser),
                   "--volume", std::string(kCandidateConfigPath) + ":/etc/mysql/conf.d/skep.cnf:ro",
                   "--entrypoint=mariadbd", image, "--help", "--verbose"}};
}

Error settings_rejected(const std::string& error) {
  return refusal(Reason::SettingsRejected, "MariaDB rejects the new settings: " + error,
                 {.cause = "The settings were only tested. No member was changed.",
                  .fix = {"Correct or remove the change in skep.yaml, then run `skep up`."}});
}

Error time_zone_rejected(const Error& cause) {
  Error error = settings_rejected(cause.message);
  error.explanation.fix.emplace_back(
      "Use a name from mysql.time_zone_name, such as Europe/Budapest, or an offset such as "
      "+01:00.");
  return error;
}

Result<void> check_server_output(const EffectResult& result,
                                 const protocol::ServerSettings& server) {
  // A bad value for a plugin's option is logged, but does not change the exit status.
  if (const auto tool = as<ToolResult>(result); tool && contains(tool->err, "[ERROR] "))
    return settings_rejected(text_between(tool->err, "[ERROR] ", "\n"));
  const auto output = tool_output(result);
  if (!output) return Error(output.error()).within("run mariadbd from " + server.image);
  const std::string series = protocol::series_of_binary(*output);
  if (series == server.series) return {};
  return refusal(Reason::WrongImageSeries,
                 fmt::format("{} has MariaDB {}, not {}", server.image, series, server.series),
                 {.fix = {"Make galera.image and galera.version agree, then run `skep up`."}});
}

/// Named time zones are stored in the database, so only the running member can check one.
std::optional<RunSql> try_time_zone(const protocol::ServerSettings& server) {
  const auto zone = protocol::option_value(server.settings, "default_time_zone");
  if (!zone) return std::nullopt;
  return RunSql{.socket = std::string(database::kSocket),
                .statements = {"SET SESSION time_zone=" + quote_string(*zone)}};
}

}  // namespace

Step ValidateSettingsTask::enter(Phase phase, Effect effect) {
  phase_ = phase;
  return Execute{"testing the settings", std::move(effect)};
}

Result<Step> ValidateSettingsTask::next(const TaskInput& input) {
  const protocol::ServerSettings& server = input.context.spec.task->server;
  switch (phase_) {
    case Phase::Pull: {
      auto step = pull_.next(input, server.image);
      const bool pulled = step && std::holds_alternative<Succeeded>(*step);
      if (!pulled || input.context.spec.self().arbitrator) return step;
      return enter(Phase::RemoveContainer, docker::remove_container(kValidationContainer));
    }
    case Phase::RemoveContainer:
      return enter(Phase::WriteConfig, write_candidate_config(input.context));
    case Phase::WriteConfig:
      if (!input.result) return input.result.error();
      return enter(Phase::RunServer, parse_candidate_config(server.image));
    case Phase::RunServer:
      RETURN_IF_ERROR(check_server_output(input.result, server));
      if (auto query = try_time_zone(server)) return enter(Phase::SetTimeZone, *std::move(query));
      break;
    case Phase::SetTimeZone:
      // A member that is not running cannot be asked.
      if (!input.result && input.result.error().code != Code::NotFound)
        return time_zone_rejected(input.result.error());
  }
  return Step{Succeeded{"MariaDB accepts the settings"}};
}

std::vector<Effect> ValidateSettingsTask::cleanup() const {
  // The pull marker must stay: after a power cut, it identifies the layers to discard.
  return {docker::remove_container(kValidationContainer), RemoveFile{.path = kCandidateConfigPath}};
}

}  // namespace skep::agent::tasks
