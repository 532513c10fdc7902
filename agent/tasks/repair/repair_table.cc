#include "agent/tasks/repair/repair_table.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "agent/tasks/fence.h"
#include "common/explanation.h"
#include "common/job_account.h"
#include "common/reasons/operations.h"
#include "common/strings.h"

namespace skep::agent::tasks {
namespace {

using protocol::qualified_name;
using protocol::RepairPhase;
using protocol::RepairRequest;
using protocol::TableName;

/// A chunk is one write set, which every member applies before later commits.
constexpr Duration kCopyChunkTime{100};
constexpr std::uint64_t kMaxCopyChunkRows = 16'384;

/// Values are copied as they are, even if the table's rules have since become stricter. DDL must
/// not time out, because it would still run on the other members.
constexpr const char* kRepairSettings = R"sql(
SET NAMES utf8mb4;
SET SESSION sql_mode = 'NO_AUTO_VALUE_ON_ZERO,ALLOW_INVALID_DATES', time_zone = '+00:00',
  autocommit = 1, max_statement_time = 0, lock_wait_timeout = 86400, sql_big_selects = 1,
  sql_select_limit = 18446744073709551615, foreign_key_checks = 0, check_constraint_checks = 0,
  wsrep_sync_wait = 15, wsrep_OSU_method = 'TOI', wait_timeout = 604800;
SET SESSION TRANSACTION ISOLATION LEVEL READ COMMITTED
)sql";

/// It opens whatever has the table's name, which may be a view. So it can read no rows.
RunInSession as_inspector(std::string sql) {
  return in_long_session("inspector", std::move(sql), {kDescribeTables, "TRIGGER ON *.*"});
}

const RepairRequest& repair_request(const TaskInput& input) {
  return *input.context.spec.task->repair;
}

RunInSession in_repair_session(std::string sql) {
  return in_long_session("repairer", std::move(sql),
                         {"SELECT, INSERT, CREATE, DROP, ALTER, TRIGGER, SET USER ON *.*"});
}

/// Makes all changes, unless another member has taken the repair over.
RunInSession as_repairer(const TaskInput& input, const std::string& sql) {
  return in_repair_session(check_fence(input.context.spec, repair_request(input).id) + sql);
}

std::string rename_table(const TableName& from, const TableName& to) {
  return qualified_name(from) + " TO " + qualified_name(to);
}

std::string set_next_id(const TableName& table, const std::string& next_id) {
  if (!is_digits(next_id)) return "";
  return fmt::format("ALTER TABLE {} AUTO_INCREMENT = {};\n", qualified_name(table), next_id);
}

/// The table has been replaced, or writes were let in. Its rows may be newer than the saved ones.
Error unguarded_error(const RepairRequest& request) {
  return refusal(Reason::RepairOvertaken,
                 to_string(request.table) +
                     " has lost the triggers that block writes to it. Its rows were not changed");
}

/// Nothing is left to repair, so the operation must not insist on finishing.
Error dropped_error(const RepairRequest& request) {
  return refusal(Reason::RepairOvertaken,
                 to_string(request.table) + " was dropped or renamed during its repair",
                 {.fix = {"If " + to_string(repair::original_table(request)) +
                          " exists, drop it. It is the same table, partly refilled."}});
}

Error altered_error(const RepairRequest& request) {
  return {Code::Refused,
          to_string(request.table) + " was altered during its repair",
          Reason::TableNotRepairable,
          {.fix = {"Give it the same columns as " + to_string(repair::original_table(request)) +
                   ", and run `skep operation resume`."}}};
}

}  // namespace

Result<Step> RepairTableTask::start(const TaskInput& input, const Result<Rows>& /*rows*/) {
  if (!input.context.spec.task->repair) return Error{Code::Invalid, "the task names no table"};
  return send(in_long_session("root", raise_fence(input.context.spec, repair_request(input).id)),
              &RepairTableTask::on_fenced);
}

Result<Step> RepairTableTask::on_fenced(const TaskInput& /*input*/, const Result<Rows>& rows) {
  RETURN_IF_ERROR(rows);
  return send(in_repair_session(kRepairSettings), &RepairTableTask::on_connected);
}

Result<Step> RepairTableTask::on_connected(const TaskInput& input, const Result<Rows>& rows) {
  RETURN_IF_ERROR(rows);
  const RepairRequest& request = repair_request(input);
  set_activity("changing " + to_string(request.table));
  unread_ = {request.table, repair::original_table(request)};
  for (const TableName& table : unread_) keys_[table] = {};
  return send(
      as_inspector(std::string(kRepairSettings) + ";" + repair::select_parent_keys(request.table)),
      &RepairTableTask::on_parent_keys);
}

Result<Step> RepairTableTask::on_parent_keys(const TaskInput& input, const Result<Rows>& rows) {
  RETURN_IF_ERROR(rows);
  const RepairRequest& request = repair_request(input);
  const auto& keys = keys_[unread_.front()] = repair::parse_parent_keys(rows->rows);
  unread_.pop_front();
  for (const repair::ParentKey& key : keys) {
    if (keys_.try_emplace(key.parent).second) unread_.push_back(key.parent);
  }
  if (!unread_.empty()) {
    return send(as_inspector(repair::select_parent_keys(unread_.front())),
                &RepairTableTask::on_parent_keys);
  }
  ancestors_ = repair::order_ancestors(request, keys_);
  if (request.phase == RepairPhase::Unblock || request.phase == RepairPhase::Undo)
    return send(as_inspector(repair::select_guards(request)), &RepairTableTask::on_guards);
  return send(as_inspector(protocol::list_tables_sql(request.table)), &RepairTableTask::on_columns);
}

Result<Step> RepairTableTask::on_columns(const TaskInput& input, const Result<Rows>& rows) {
  RETURN_IF_ERROR(rows);
  const TableName& name = repair_request(input).table;
  table_ = protocol::parse_tables(rows->rows)[name];
  return send(as_inspector(repair::describe_table(name)), &RepairTableTask::on_description);
}

Result<Step> RepairTableTask::on_description(const TaskInput& input, const Result<Rows>& rows) {
  RETURN_IF_ERROR(rows);
  const RepairRequest& request = repair_request(input);
  if (request.phase == RepairPhase::Block) {
    RETURN_IF_ERROR(repair::check_table(request, rows->rows, table_));
    if (!ancestors_) {
      return protocol::repair_refusal(request.table, request.source,
                                      "its foreign keys lead into a cycle");
    }
    return send(
        as_repairer(input, paused(input, repair::guard_table(request, request.table, "table") +
                                             repair::guard_parents(request, keys_))),
        &RepairTableTask::finish);
  }
  if (table_.columns.empty() || rows->rows.empty()) return dropped_error(request);
  next_id_ = rows->rows[0].back();
  if (request.phase == RepairPhase::Rewrite) {
    return send(as_inspector(repair::select_exists(repair::original_table(request)) +
                             repair::select_exists(repair::stand_in_table(request)) +
                             repair::select_guards(request, request.table)),
                &RepairTableTask::on_progress);
  }
  const NodeId& node = input.context.spec.node;
  const TableName saved = protocol::saved_rows(request.id, node);
  return copy_rows(
      input,
      fmt::format("CREATE DATABASE IF NOT EXISTS {0}; CREATE OR REPLACE TABLE {1} LIKE {2};"
                  " ALTER TABLE {1} COMMENT {3};{4}",
                  saved.database, qualified_name(saved), qualified_name(request.table),
                  quote_string(to_string(request.table) + " on " + configured_name(node).value),
                  set_next_id(saved, next_id_)),
      request.table, saved, &RepairTableTask::finish);
}

/// The rows are: whether the original is aside, whether the stand-in is, and the table's guards.
Result<Step> RepairTableTask::on_progress(const TaskInput& input, const Result<Rows>& rows) {
  RETURN_IF_ERROR(rows);
  if (rows->rows.size() < 2) return Error{Code::Corrupt, "MariaDB returned too few rows"};
  const RepairRequest& request = repair_request(input);
  if (rows->rows[0][0] == "1") return on_swapped(input, rows);
  const bool has_stand_in = rows->rows[1][0] == "1";
  if (has_stand_in && rows->rows.size() == 2) return finish(input, rows);
  if (!repair::is_guarded(rows->rows)) return unguarded_error(request);
  const TableName stand_in = repair::stand_in_table(request);
  const TableName saved = protocol::saved_rows(request.id, request.source);
  const std::string swap = "RENAME TABLE " +
                           rename_table(request.table, repair::original_table(request)) + ", " +
                           rename_table(stand_in, request.table) + ";";
  return send(
      as_repairer(input,
                  (has_stand_in ? "" : "RENAME TABLE " + rename_table(saved, stand_in) + ";") +
                      repair::guard_table(request, stand_in, "stand_in") + paused(input, swap)),
      &RepairTableTask::on_swapped);
}

Result<Step> RepairTableTask::on_swapped(const TaskInput& input, const Result<Rows>& rows) {
  RETURN_IF_ERROR(rows);
  const RepairRequest& request = repair_request(input);
  const TableName original = repair::original_table(request);
  return send(
      as_inspector(protocol::list_tables_sql(original) + protocol::list_tables_sql(request.table) +
                   repair::select_guards(request, original)),
      &RepairTableTask::on_original_guards);
}

Result<Step> RepairTableTask::on_original_guards(const TaskInput& input, const Result<Rows>& rows) {
  RETURN_IF_ERROR(rows);
  const RepairRequest& request = repair_request(input);
  const TableName original = repair::original_table(request);
  protocol::Tables tables = protocol::parse_tables(rows->rows);
  if (tables[original].columns != tables[request.table].columns) return altered_error(request);
  return copy_rows(input,
                   paused(input, repair::drop_guards(rows->rows) + "TRUNCATE TABLE " +
                                     qualified_name(original) + ";"),
                   request.table, original, &RepairTableTask::on_refilled);
}

Result<Step> RepairTableTask::on_refilled(const TaskInput& input, const Result<Rows>& /*rows*/) {
  const RepairRequest& request = repair_request(input);
  return send(as_inspector(protocol::list_tables_sql(request.table) +
                           repair::select_guards(request, request.table)),
              &RepairTableTask::swap_back);
}

Result<Step> RepairTableTask::swap_back(const TaskInput& input, const Result<Rows>& rows) {
  RETURN_IF_ERROR(rows);
  const RepairRequest& request = repair_request(input);
  if (protocol::parse_tables(rows->rows)[request.table].columns != table_.columns)
    return altered_error(request);
  // The stand-in has taken writes, which the copy may have missed.
  if (!repair::is_guarded(rows->rows)) {
    return send(as_repairer(input, repair::guard_table(request, request.table, "stand_in")),
                &RepairTableTask::on_swapped);
  }
  const TableName original = repair::original_table(request);
  const std::string swap = "RENAME TABLE " +
                           rename_table(request.table, repair::stand_in_table(request)) + ", " +
                           rename_table(original, request.table) + ";";
  return send(as_repairer(input, paused(input, set_next_id(original, next_id_) + swap)),
              &RepairTableTask::finish);
}

Result<Step> RepairTableTask::on_guards(const TaskInput& input, const Result<Rows>& rows) {
  RETURN_IF_ERROR(rows);
  const RepairRequest& request = repair_request(input);
  const TableName stand_in = repair::stand_in_table(request);
  std::vector<std::string> saved;
  for (const NodeId& member : request.members)
    saved.push_back(qualified_name(protocol::saved_rows(request.id, member)));
  std::vector<SqlRow> guards = rows->rows;
  std::erase_if(guards, repair::is_pause_guard);
  // The second pass finds only those that an interrupted pause has left on a former ancestor.
  const std::string sql =
      (rows->rows.empty() ? "" : paused(input, repair::drop_guards(guards))) +
      repair::drop_guards(rows->rows) +
      (request.phase == RepairPhase::Undo
           ? "DROP TABLE IF EXISTS " + join(saved, ", ")
           : "RENAME TABLE IF EXISTS " +
                 rename_table(stand_in, protocol::saved_rows(request.id, request.source)));
  return send(as_repairer(input, sql), &RepairTableTask::finish);
}

/// Pausing can take long, so the fence is checked again afterwards.
std::string RepairTableTask::paused(const TaskInput& input, const std::string& ddl) const {
  const RepairRequest& request = repair_request(input);
  return repair::with_inserts_paused(request, ancestors_.value_or(std::vector<TableName>{}),
                                     check_fence(input.context.spec, request.id) + ddl);
}

Result<Step> RepairTableTask::copy_rows(const TaskInput& input, const std::string& prepare,
                                        TableName from, TableName to, Handler then) {
  from_ = std::move(from);
  to_ = std::move(to);
  after_copy_ = then;
  chunk_rows_ = 0;
  copied_rows_ = 0;
  return send(as_repairer(input, prepare + "SELECT TRUE, 0"), &RepairTableTask::next_chunk);
}

Result<Step> RepairTableTask::next_chunk(const TaskInput& input, const Result<Rows>& rows) {
  RETURN_IF_ERROR(rows);
  if (rows->rows.size() != 1 || rows->rows[0].size() != 2)
    return Error{Code::Corrupt, "MariaDB returned no count of rows"};
  copied_rows_ += parse_integer<std::uint64_t>(rows->rows[0][1]).value_or(0);
  if (rows->rows[0][0] == "0") return (this->*after_copy_)(input, rows);
  const bool first = chunk_rows_ == 0;
  const bool was_quick =
      input.elapsed - std::exchange(chunk_started_, input.elapsed) < kCopyChunkTime;
  chunk_rows_ = std::clamp<std::uint64_t>(was_quick ? 2 * chunk_rows_ : chunk_rows_ / 2, 16,
                                          kMaxCopyChunkRows);
  set_activity(fmt::format("copied {} of about {} rows", copied_rows_,
                           std::max(copied_rows_, table_.estimated_rows)));
  return send(as_repairer(input, repair::copy_chunk(from_, to_, table_, first, chunk_rows_)),
              &RepairTableTask::next_chunk);
}

Result<Step> RepairTableTask::finish(const TaskInput& /*input*/, const Result<Rows>& rows) {
  RETURN_IF_ERROR(rows);
  return Succeeded{"copied " + plural(copied_rows_, "row")};
}

}  // namespace skep::agent::tasks
