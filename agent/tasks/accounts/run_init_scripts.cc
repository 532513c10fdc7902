#include "agent/tasks/accounts/run_init_scripts.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "agent/clients/database.h"
#include "agent/clients/own_table.h"
#include "agent/effects/results.h"
#include "agent/tasks/accounts/session.h"
#include "common/explanation.h"
#include "common/reasons/galera.h"
#include "common/reasons/operations.h"
#include "common/sql.h"
#include "common/strings.h"

namespace skep::agent::tasks::accounts {
namespace {

using protocol::InitScript;
using protocol::NodeSpec;

constexpr Duration kScriptTimeout = 1h;
constexpr const char* kScriptFile = "init.sql";

/// Runs in the container, and records the result even if the agent stops meanwhile. The script is
/// a file because a broken pipe would look like its end. --sandbox disables the client commands
/// that use files or programs, such as `system`.
constexpr const char* kRunScript = R"(
set -e
session=$1 start=$2 finish=$3 database=$4
exec < "$5" > /dev/null
client() {
  mariadb --user=root --skip-ssl --default-character-set=utf8mb4 --init-command="$session" "$@"
}
client -e "$start"
client --sandbox ${database:+"--database=$database"}
client -e "$finish"
)";

/// Unlike Skep's other tables, this one is never replaced, because the scripts would run again.
RunSql create_scripts_table() {
  return in_session({"CREATE DATABASE IF NOT EXISTS skep",
                     "CREATE TABLE IF NOT EXISTS skep.init_scripts (name VARCHAR(255) PRIMARY KEY,"
                     " checksum CHAR(64), started_at DATETIME, finished BOOL)"
                     " ENGINE=InnoDB COLLATE=ascii_bin"});
}

std::string start_statement(const InitScript& script) {
  const std::string row = fmt::format("{}, {}, UTC_TIMESTAMP(), 0", quote_string(script.name),
                                      quote_string(script.checksum));
  return "INSERT " + into_base_table("init_scripts", row);
}

std::string finish_statement(const InitScript& script, const std::string& table) {
  return "UPDATE " + table + " SET finished = 1 WHERE name = " + quote_string(script.name);
}

RunTool run_script(const NodeSpec& spec, const InitScript& script) {
  const auto& schemas = spec.accounts.databases;
  return {.argv = {"docker", "exec", database::container_name(spec), "sh", "-c", kRunScript, "sh",
                   kReplicatedSession, start_statement(script),
                   finish_statement(script, base_table("init_scripts")),
                   schemas.empty() ? "" : schemas.front().name,
                   std::string("/skep/control/") + kScriptFile},
          .timeout = kScriptTimeout,
          .idle_timeout = kScriptTimeout};
}

/// Leaves out the statement that the client quotes, because it may contain a password.
std::string describe_client_failure(const Result<ToolResult>& client) {
  if (!client) return client.error().message;
  for (const std::string& line : split_lines(client->err)) {
    if (line.starts_with("ERROR 1064")) return line.substr(0, line.find(':')) + ": syntax error";
    if (to_upper(line).starts_with("ERROR")) return line;
  }
  return "the client exited with status " + std::to_string(client->status);
}

Explanation how_to_continue(const NodeSpec& spec, const InitScript& script, std::string evidence) {
  const auto command = [&](const std::string& statement) {
    return fmt::format("skep sql {} -e \"{}\"", spec.node.value, statement);
  };
  return {
      .cause =
          "Part of the script may have taken effect, so Skep does not run it again, nor "
          "the scripts after it.",
      .evidence = {std::move(evidence)},
      .fix = {"Undo its effects, correct it, and allow another run:",
              command("DELETE FROM skep.init_scripts WHERE name = " + quote_string(script.name)),
              "Or complete it by hand, and record that:",
              command(finish_statement(script, "skep.init_scripts"))}};
}

}  // namespace

Result<Step> RunInitScriptsTask::next(const TaskInput& input) {
  const NodeSpec& spec = input.context.spec;
  if (!input.result && awaiting_ != Awaiting::Client) {
    const Error& error = input.result.error();
    if (error.reason != Reason::SqlTableMissing || std::exchange(table_created_, true))
      return Error(error).within("cannot start the init scripts");
    awaiting_ = Awaiting::Nothing;
    return Step{Execute{"checking init scripts", create_scripts_table()}};
  }
  switch (awaiting_) {
    case Awaiting::Nothing:
      awaiting_ = Awaiting::Records;
      return Step{Execute{"checking init scripts",
                          in_session({"SELECT name, checksum, started_at, finished FROM " +
                                      base_table("init_scripts")})}};
    case Awaiting::Records:
      RETURN_IF_ERROR(select_scripts(spec, std::get<Rows>(*input.result)));
      break;
    case Awaiting::File:
      awaiting_ = Awaiting::Client;
      return Step{Execute{"running " + pending_.front().name, run_script(spec, pending_.front())}};
    case Awaiting::Client:
      if (const auto client = as<ToolResult>(input.result); !client || client->status != 0) {
        return refusal(Reason::InitScriptFailed, "init script " + pending_.front().name + " failed",
                       how_to_continue(spec, pending_.front(), describe_client_failure(client)));
      }
      result_.changes.push_back("Ran init script " + pending_.front().name);
      pending_.pop_front();
      break;
  }
  return start_next_script(spec);
}

Result<void> RunInitScriptsTask::select_scripts(const NodeSpec& spec, const Rows& records) {
  enum Column : std::uint8_t { Name, Checksum, StartedAt, Finished };
  const auto& scripts = spec.accounts.init_scripts;
  for (const InitScript& script : scripts) {
    auto record = std::ranges::find_if(records.rows,
                                       [&](const auto& row) { return row[Name] == script.name; });
    // The file may have been renamed.
    if (record == records.rows.end()) {
      record = std::ranges::find_if(records.rows, [&](const auto& row) {
        return row[Checksum] == script.checksum &&
               std::ranges::count(scripts, row[Name], &InitScript::name) == 0;
      });
    }
    if (record == records.rows.end()) {
      pending_.push_back(script);
      continue;
    }
    const std::vector<std::string>& row = *record;
    if (row[Finished] != "1") {
      return refusal(
          Reason::InitScriptUnfinished,
          "init script " + script.name + " has failed, was interrupted or is still running",
          how_to_continue(spec, {row[Name]}, "It was started at " + row[StartedAt] + " UTC."));
    }
    if (row[Checksum] != script.checksum) {
      result_.notes.push_back("Init script " + script.name +
                              " was edited after it ran. Put new statements into a new script.");
    }
  }
  return {};
}

Step RunInitScriptsTask::start_next_script(const NodeSpec& spec) {
  if (pending_.empty()) {
    return Succeeded{.message = "ran " + plural(result_.changes.size(), "init script"),
                     .accounts = result_};
  }
  ReplaceFile file{.path = database::control_file(spec, kScriptFile), .text = "", .mode = 0600};
  for (const Secret& part : pending_.front().parts) file.text += part.reveal();
  cleanup_ = {RemoveFile{.path = file.path}};
  awaiting_ = Awaiting::File;
  return Execute{"running " + pending_.front().name, std::move(file)};
}

}  // namespace skep::agent::tasks::accounts
