#include "agent/tasks/alter/alter_table.h"

#include <fmt/format.h>

#include <algorithm>
#include <functional>

#include "agent/clients/database.h"
#include "agent/clients/docker.h"
#include "agent/tasks/alter/rules.h"
#include "agent/tasks/alter/statements.h"
#include "agent/tasks/fence.h"
#include "common/explanation.h"
#include "common/reasons/operations.h"
#include "common/strings.h"

namespace skep::agent::tasks {
namespace {

using alter::Role;
using protocol::AlterPhase;
using protocol::AlterRequest;

/// No larger table can be copied in the second for which a plain ALTER TABLE may pause writes.
constexpr Bytes kMaxSmallTable = mib(64);
/// About what ALTER TABLE copies in a second. Only for a rough estimate.
constexpr Bytes kRebuildRate = mib(10);
constexpr Duration kToolPollInterval{1'000};
constexpr std::uint32_t kToolLogLines = 30;
constexpr std::size_t kMaxToolErrors = 5;
constexpr std::size_t kToolTriggers = 3;

constexpr const char* kToolContainer = "skep-alter";
constexpr const char* kToolLoginPath = "/run/skep/alter.cnf";

const AlterRequest& alter_request(const TaskInput& input) {
  return *input.context.spec.task->alter;
}

RunInSession as_changer(const TaskInput& input, std::string sql) {
  return in_long_session("changer", std::move(sql), alter::job_grants(alter_request(input)));
}

/// An application may have renamed the table, with the tool's triggers on it.
RunInSession as_cleaner(const TaskInput& input, std::string sql) {
  RunInSession session = as_changer(input, std::move(sql));
  session.grants.emplace_back("TRIGGER ON *.*");
  return session;
}

/// Root manages the account, and opens no table of an application.
RunInSession as_administrator(std::string sql) {
  return in_long_session("root", std::move(sql));
}

/// For whatever must not happen once a later task has begun to clean up.
std::string unless_taken_over(const TaskInput& input, const std::string& sql) {
  return check_fence(input.context.spec, alter_request(input).id) + sql;
}

Error alter_refusal(
    const TaskInput& input, const std::string& objection,
    Explanation explanation = {
        .fix = {"Correct the change, or see \"What it refuses\" in schema-changes.md."}}) {
  return refusal(Reason::AlterRefused,
                 "cannot alter " + to_string(alter_request(input).table) + ": " + objection +
                     ". The table was not changed",
                 std::move(explanation));
}

Error abandoned_copy(const std::string& cause, std::vector<std::string> evidence = {}) {
  return {Code::Unavailable,
          cause + ". The table was not changed",
          Reason::AlterInterrupted,
          {.evidence = std::move(evidence), .fix = {"Run the same command again."}}};
}

/// A statement that has reached Galera runs to its end, even if this member has lost its client.
Error uncertain_result(const TaskInput& input, const std::string& cause) {
  return {
      Code::Unavailable,
      cause + ". The table is intact, but may have been changed",
      Reason::AlterInterrupted,
      {.fix = {"skep sql -e 'SHOW CREATE TABLE " + to_string(alter_request(input).table) + "'"}}};
}

Error overtaken_copy() {
  return abandoned_copy("someone else has run DDL on the table, or changed its triggers");
}

std::string original_name(const TaskInput& input) {
  return to_string(alter::scratch_table(alter_request(input), Role::Old));
}

/// Swapping back would lose the writes that the new table has taken since.
Error kept_original(const TaskInput& input, const std::string& cause) {
  const std::string table = to_string(alter_request(input).table);
  const std::string original = original_name(input);
  return {
      Code::Unavailable,
      cause + ". " + table + " is now the changed copy, and the original is kept as " + original,
      Reason::AlterInterrupted,
      {.fix = {"Compare the two, and repeat on " + table + " any DDL that only the original has.",
               "skep sql -e 'DROP TABLE " + original + "'  # afterwards"}}};
}

/// The tool gives each named constraint another number of leading underscores.
alter::Definition with_plain_constraint_names(alter::Definition table) {
  constexpr std::string_view kConstraint = "\n  CONSTRAINT `";
  for (std::size_t at = 0; (at = table.text.find(kConstraint, at)) != std::string::npos;) {
    at += kConstraint.size();
    table.text.erase(at, table.text.find_first_not_of('_', at) - at);
  }
  return table;
}

RunTool run_tool_detached(const AlterRequest& request) {
  RunTool tool{.argv = {"docker", "run", "--detach", "--name", kToolContainer, "--network=none",
                        "--log-driver=json-file", "--log-opt=max-size=1m", "--ulimit=nofile=1024",
                        "--read-only", "--cap-drop=ALL", "--security-opt=label=disable",
                        "--security-opt=no-new-privileges",
                        // MariaDB's own user ID would be let in with all rights.
                        fmt::format("--user={0}:{0}", kProbeUser), "--mount",
                        fmt::format("type=bind,source={0},target={0}", database::kSocket),
                        "--volume", fmt::format("{0}:{0}:ro", kToolLoginPath),
                        protocol::kToolkitImage}};
  for (std::string& argument : alter::copy_arguments(request, kToolLoginPath))
    tool.argv.push_back(std::move(argument));
  return tool;
}

/// The tool prints "Copying `shop`.`orders`:  52% 01:10 remain".
std::string describe_progress(const std::vector<std::string>& log) {
  const std::string last = log.empty() ? "" : log.back();
  if (last.starts_with("Pausing")) return "copying the rows, paused for other writes";
  const std::size_t figures = last.rfind("`: ");
  return "copying the rows" +
         (figures == std::string::npos ? "" : ": " + trim(last.substr(figures + 2)));
}

/// Returns the errors, or else the last lines. They can quote values of the rows.
std::vector<std::string> tool_errors(std::vector<std::string> log) {
  const auto is_error = [](const std::string& line) {
    return contains(to_lower(line), "error") || contains(line, "annot") || contains(line, "Can't");
  };
  if (std::ranges::any_of(log, is_error)) std::erase_if(log, std::not_fn(is_error));
  if (log.size() > kMaxToolErrors) log.erase(log.begin(), log.end() - kMaxToolErrors);
  for (std::string& line : log) line = truncated(line.substr(0, line.find(" [for Statement")), 300);
  return log;
}

}  // namespace

Result<Step> AlterTableTask::start(const TaskInput& input, const Result<Rows>&) {
  const AlterRequest& request = alter_request(input);
  if (const std::string objection = alter::object_to_text(request.change); !objection.empty())
    return alter_refusal(input, objection);
  set_activity("trying the change on an empty copy");
  return send(as_administrator(raise_fence(input.context.spec, request.id) +
                               alter::prepare_session() + alter::identify_storage(request.table)),
              &AlterTableTask::on_fenced);
}

std::vector<Effect> AlterTableTask::cleanup() const {
  return {docker::remove_container(kToolContainer), RemoveFile{.path = kToolLoginPath},
          CloseSessions{}};
}

Result<Step> AlterTableTask::on_fenced(const TaskInput& input, const Result<Rows>& rows) {
  RETURN_IF_ERROR(rows);
  storage_ = rows->rows;
  return send(
      as_changer(input, alter::prepare_session() + alter::describe(alter_request(input).table)),
      &AlterTableTask::on_described);
}

Result<Step> AlterTableTask::on_described(const TaskInput& input, const Result<Rows>& rows) {
  RETURN_IF_ERROR(rows);
  before_ = alter::parse_definition(rows->rows);
  if (before_.type.empty()) return alter_refusal(input, "there is no such table");
  if (before_.type != "BASE TABLE" && before_.type != "SYSTEM VERSIONED")
    return alter_refusal(input, "it is a " + to_lower(before_.type));
  if (before_.engine != "InnoDB") return alter_refusal(input, "its engine is " + before_.engine);
  return send(
      as_changer(input, unless_taken_over(input, alter::create_trial_table(alter_request(input)))),
      &AlterTableTask::on_trial_created);
}

Result<Step> AlterTableTask::on_trial_created(const TaskInput& input, const Result<Rows>& rows) {
  const AlterRequest& request = alter_request(input);
  if (!rows && rows.error().message.starts_with("1050 "))
    return uncertain_result(input, "the agent was restarted");
  RETURN_IF_ERROR(rows);
  const auto trial = alter::scratch_table(request, Role::Trial);
  return send(as_changer(input, alter::alter_table(trial, request.change, true)),
              &AlterTableTask::on_tried_instantly);
}

Result<Step> AlterTableTask::on_tried_instantly(const TaskInput& input, const Result<Rows>& rows) {
  instant_ = rows.has_value();
  if (instant_) return on_tried(input, rows);
  const AlterRequest& request = alter_request(input);
  const auto trial = alter::scratch_table(request, Role::Trial);
  return send(as_changer(input, alter::alter_table(trial, request.change, false)),
              &AlterTableTask::on_tried);
}

Result<Step> AlterTableTask::on_tried(const TaskInput& input, const Result<Rows>& rows) {
  if (!rows) return alter_refusal(input, "MariaDB answers " + rows.error().message);
  return send(
      as_changer(input, alter::describe(alter::scratch_table(alter_request(input), Role::Trial))),
      &AlterTableTask::on_trial_described);
}

Result<Step> AlterTableTask::on_trial_described(const TaskInput& input, const Result<Rows>& rows) {
  RETURN_IF_ERROR(rows);
  const AlterRequest& request = alter_request(input);
  after_ = alter::parse_definition(rows->rows);
  if (const std::string objection = alter::object_to_any_method(request.change, before_, after_);
      !objection.empty())
    return alter_refusal(input, objection);
  if (!alter::object_to_statement(request.change, before_, after_).empty())
    return choose_copy(input, rows);
  if (instant_)
    return run_statement(
        input, "with ALGORITHM=INSTANT. That needs no space, and pauses writes for a moment");
  if (before_.size > kMaxSmallTable) return choose_copy(input, rows);
  const auto trimmed = alter::trimmed_columns(request.change, before_, after_);
  return send(as_changer(input, alter::find_trailing_space(request.table, trimmed)),
              &AlterTableTask::on_searched_for_space);
}

/// A value that is written after this search loses its spaces, as it would after the change.
Result<Step> AlterTableTask::on_searched_for_space(const TaskInput& input,
                                                   const Result<Rows>& rows) {
  RETURN_IF_ERROR(rows);
  if (!rows->rows.empty()) {
    return alter_refusal(input, "MariaDB could silently drop the trailing spaces of values in " +
                                    rows->rows[0].at(0));
  }
  return send(as_changer(input, alter::time_copy(alter_request(input), before_, after_)),
              &AlterTableTask::on_timed);
}

Result<Step> AlterTableTask::on_timed(const TaskInput& input, const Result<Rows>& rows) {
  if (!rows || rows->rows.empty())
    return send(as_changer(input, "ROLLBACK"), &AlterTableTask::choose_copy);
  const auto milliseconds = parse_integer<std::uint32_t>(rows->rows[0].at(0)).value_or(0);
  return run_statement(
      input, fmt::format("with a plain ALTER TABLE, as it is small. That needs {} on each "
                         "member, and pauses writes for about {:.1f} s",
                         format_bytes(before_.size), 0.1 + milliseconds / 1e3));
}

Result<Step> AlterTableTask::choose_copy(const TaskInput& input, const Result<Rows>&) {
  const AlterRequest& request = alter_request(input);
  const Bytes needed{before_.size.count + before_.size.count / 4};
  std::string objection = alter::object_to_copy(request.table, before_, after_);
  if (objection.empty() && needed > request.free_space) {
    objection = fmt::format("a copy needs {} on each member, and one can spare only {}",
                            format_bytes(needed), format_bytes(request.free_space));
  }
  if (!objection.empty()) {
    const std::string differs = alter::object_to_statement(request.change, before_, after_);
    if (!differs.empty()) {
      return alter_refusal(
          input, differs + ", and " + objection,
          {.fix = {"Give the column constant values first, and change its default afterwards."}});
    }
    const auto seconds = std::chrono::seconds(1 + before_.size.count / kRebuildRate.count);
    return alter_refusal(
        input, objection,
        {.fix = {"Run ALTER TABLE with `skep sql`, when all writes can pause for roughly " +
                 format_duration(seconds) + "."}});
  }
  method_ = fmt::format(
      "by a copy with pt-online-schema-change. That needs {} on each member, and "
      "pauses writes for a moment at its start and its end",
      format_bytes(needed));
  if (request.phase == AlterPhase::Plan) return Step{Succeeded{"It would be changed " + method_}};
  return rest(Duration{0}, &AlterTableTask::load_tool);
}

Result<Step> AlterTableTask::run_statement(const TaskInput& input, const std::string& method) {
  const AlterRequest& request = alter_request(input);
  method_ = method;
  if (request.phase == AlterPhase::Plan) return Step{Succeeded{"It would be changed " + method_}};
  set_activity("running ALTER TABLE");
  const std::string sql = alter::alter_table(request.table, request.change, instant_);
  return send(as_changer(input, unless_taken_over(input, sql)), &AlterTableTask::on_altered);
}

Result<Step> AlterTableTask::on_altered(const TaskInput& input, const Result<Rows>& rows) {
  if (rows) return succeed(input, rows);
  const std::string& message = rows.error().message;
  // The real table can rule out what worked on the empty one, for example after many such changes.
  if (std::exchange(instant_, false) &&
      (message.starts_with("1845 ") || message.starts_with("1846 ")))
    return choose_copy(input, rows);
  const bool is_lost =
      message.starts_with("20") || message.starts_with("1047 ") || message.starts_with("1213 ");
  return is_lost ? uncertain_result(input, message)
                 : alter_refusal(input, "MariaDB answers " + message);
}

Result<Step> AlterTableTask::load_tool(const TaskInput& input, const Result<Rows>&) {
  ASSIGN_OR_RETURN(Step step, pull_.next(input, protocol::kToolkitImage));
  if (!std::holds_alternative<Succeeded>(step))
    return take(std::move(step), &AlterTableTask::load_tool);
  set_activity("starting pt-online-schema-change");
  return send(
      as_administrator(unless_taken_over(input, alter::create_copy_account(alter_request(input)))),
      &AlterTableTask::on_account_created);
}

Result<Step> AlterTableTask::on_account_created(const TaskInput& input, const Result<Rows>& rows) {
  RETURN_IF_ERROR(rows);
  if (rows->rows.empty()) return Error{Code::Corrupt, "MariaDB returned no password"};
  const std::string login =
      fmt::format("[client]\nsocket={}\nuser={}\npassword={}\n", database::kSocket,
                  alter::copy_user(alter_request(input)), rows->rows[0].at(0));
  return execute(
      ReplaceFile{.path = kToolLoginPath, .text = login, .mode = 0640, .group = kProbeUser},
      &AlterTableTask::on_login_written);
}

/// A reboot can leave the container of an earlier task behind.
Result<Step> AlterTableTask::on_login_written(const TaskInput& input, const Result<Rows>&) {
  RETURN_IF_ERROR(input.result);
  return execute(docker::remove_container(kToolContainer), &AlterTableTask::start_tool);
}

Result<Step> AlterTableTask::start_tool(const TaskInput& input, const Result<Rows>&) {
  return execute(run_tool_detached(alter_request(input)), &AlterTableTask::on_tool_started);
}

Result<Step> AlterTableTask::on_tool_started(const TaskInput& input, const Result<Rows>&) {
  RETURN_IF_ERROR(tool_output(input.result));
  return rest(kToolPollInterval, &AlterTableTask::inspect_tool);
}

Result<Step> AlterTableTask::inspect_tool(const TaskInput&, const Result<Rows>&) {
  return execute(docker::inspect_container(kToolContainer), &AlterTableTask::on_tool_inspected);
}

/// A copy can take days, so it outlasts a Docker daemon that is slow to answer.
Result<Step> AlterTableTask::on_tool_inspected(const TaskInput& input, const Result<Rows>&) {
  const auto container = docker::read_container(input.result);
  if (!container) return rest(kToolPollInterval, &AlterTableTask::inspect_tool);
  if (!*container) return abandoned_copy("the container of pt-online-schema-change was removed");
  if (!(*container)->running()) tool_status_ = (*container)->exit_code;
  return execute(docker::get_logs(kToolContainer, kToolLogLines), &AlterTableTask::on_tool_log);
}

Result<Step> AlterTableTask::on_tool_log(const TaskInput& input, const Result<Rows>&) {
  const auto log = docker::read_log(input.result).value_or(std::vector<std::string>{});
  if (!tool_status_) {
    set_activity(describe_progress(log));
    return rest(kToolPollInterval, &AlterTableTask::inspect_tool);
  }
  if (*tool_status_ != 0)
    return abandoned_copy(fmt::format("pt-online-schema-change exited with {}", *tool_status_),
                          tool_errors(log));
  set_activity("comparing the copy with the table");
  return send(as_changer(input, alter::compare_copy(alter_request(input), before_, after_)),
              &AlterTableTask::on_compared);
}

Result<Step> AlterTableTask::on_compared(const TaskInput& input, const Result<Rows>& rows) {
  if (!rows) return abandoned_copy("cannot compare the copy: " + rows.error().message);
  if (rows->rows.size() != 2 || rows->rows[0] != rows->rows[1]) {
    return abandoned_copy(
        "the copy differs from the table",
        {"That can follow from DDL, from writes through another member, or from a value that is "
         "not valid for its column."});
  }
  return send(
      as_changer(input, alter::describe(alter::scratch_table(alter_request(input), Role::Shadow))),
      &AlterTableTask::on_copy_described);
}

Result<Step> AlterTableTask::on_copy_described(const TaskInput& input, const Result<Rows>& rows) {
  if (!rows) return abandoned_copy(rows.error().message);
  if (!is_same_definition(with_plain_constraint_names(alter::parse_definition(rows->rows)),
                          with_plain_constraint_names(after_))) {
    return abandoned_copy(
        "someone else has changed the copy's definition or triggers, or the table's");
  }
  return send(as_changer(input, alter::describe(alter_request(input).table)),
              &AlterTableTask::on_described_again);
}

Result<Step> AlterTableTask::on_described_again(const TaskInput& input, const Result<Rows>& rows) {
  if (!rows) return abandoned_copy(rows.error().message);
  const alter::Definition now = alter::parse_definition(rows->rows);
  // The time reveals a change that was undone, which may have changed rows without a trigger.
  if (!is_unchanged(input, now) || now.altered_at != before_.altered_at) return overtaken_copy();
  return send(as_administrator(alter::identify_storage(alter_request(input).table)),
              &AlterTableTask::on_identified_again);
}

Result<Step> AlterTableTask::on_identified_again(const TaskInput& input, const Result<Rows>& rows) {
  if (!rows) return abandoned_copy(rows.error().message);
  if (rows->rows != storage_) return overtaken_copy();
  return send(as_changer(input, unless_taken_over(input, alter::swap_tables(alter_request(input)))),
              &AlterTableTask::on_swapped);
}

/// No lock holds off DDL in Galera, so some may have come between the checks and the swap. Under
/// its new name the original gets no more, so checking it again is conclusive.
Result<Step> AlterTableTask::on_swapped(const TaskInput& input, const Result<Rows>& rows) {
  if (!rows) return uncertain_result(input, rows.error().message);
  set_activity("dropping the original");
  return send(
      as_changer(input, alter::describe(alter::scratch_table(alter_request(input), Role::Old))),
      &AlterTableTask::on_original_described);
}

Result<Step> AlterTableTask::on_original_described(const TaskInput& input,
                                                   const Result<Rows>& rows) {
  if (!rows) return kept_original(input, rows.error().message);
  if (!is_unchanged(input, alter::parse_definition(rows->rows)))
    return kept_original(input, "someone else changed the table just before the swap");
  const auto original = alter::scratch_table(alter_request(input), Role::Old);
  return send(as_administrator(alter::identify_storage(original)),
              &AlterTableTask::on_original_identified);
}

Result<Step> AlterTableTask::on_original_identified(const TaskInput& input,
                                                    const Result<Rows>& rows) {
  if (!rows) return kept_original(input, rows.error().message);
  if (rows->rows != storage_) {
    return kept_original(input,
                         "someone else truncated or rebuilt the table, or exchanged a partition, "
                         "just before the swap");
  }
  // If this fails, cleaning up reports the table that is left.
  return send(as_changer(input, alter::drop_original(alter_request(input))),
              &AlterTableTask::succeed);
}

Result<Step> AlterTableTask::succeed(const TaskInput&, const Result<Rows>&) {
  return Step{Succeeded{"It was changed " + method_.substr(0, method_.find(". "))}};
}

bool AlterTableTask::is_unchanged(const TaskInput& input, alter::Definition now) const {
  const std::size_t own = std::erase_if(now.triggers, [&](const auto& trigger) {
    return trigger.second == alter::copy_user(alter_request(input)) + "@localhost";
  });
  return own == kToolTriggers && is_same_definition(now, before_);
}

Result<Step> AlterCleanUpTask::start(const TaskInput& input, const Result<Rows>&) {
  set_activity("dropping the scratch tables");
  return send(as_administrator(raise_fence(input.context.spec, alter_request(input).id)),
              &AlterCleanUpTask::on_fenced);
}

Result<Step> AlterCleanUpTask::on_fenced(const TaskInput& input, const Result<Rows>& rows) {
  RETURN_IF_ERROR(rows);
  const AlterRequest& request = alter_request(input);
  return send(as_cleaner(input, alter::prepare_session() +
                                    unless_taken_over(input, alter::prevent_swap(request)) +
                                    alter::select_tool_triggers(request)),
              &AlterCleanUpTask::on_triggers);
}

Result<Step> AlterCleanUpTask::on_triggers(const TaskInput& input, const Result<Rows>& rows) {
  const bool database_is_gone = !rows && rows.error().message.starts_with("1049 ");
  if (database_is_gone) return on_dropped(input, Rows{});
  RETURN_IF_ERROR(rows);
  return send(as_cleaner(input, alter::drop_scratch_objects(alter_request(input), rows->rows)),
              &AlterCleanUpTask::on_dropped);
}

Result<Step> AlterCleanUpTask::on_dropped(const TaskInput& input, const Result<Rows>& rows) {
  RETURN_IF_ERROR(rows);
  if (!std::exchange(has_dropped_account_, true)) {
    return send(as_administrator(alter::drop_copy_account(alter_request(input))),
                &AlterCleanUpTask::on_account_dropped);
  }
  if (rows->rows.empty()) return Step{Succeeded{}};
  return Step{Succeeded{"The changed copy has taken the table's place. The original is kept as " +
                        original_name(input) + " until you drop it"}};
}

/// Until now, a tool that is still starting on another node could create its table and triggers.
Result<Step> AlterCleanUpTask::on_account_dropped(const TaskInput& input,
                                                  const Result<Rows>& rows) {
  RETURN_IF_ERROR(rows);
  return send(as_cleaner(input, alter::select_tool_triggers(alter_request(input))),
              &AlterCleanUpTask::on_triggers);
}

}  // namespace skep::agent::tasks
