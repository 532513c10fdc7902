#include "agent/tasks/checksums/checksum_tables.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "agent/clients/database.h"
#include "agent/effects/results.h"
#include "agent/tasks/checksums/barrier.h"
#include "common/job_account.h"
#include "common/strings.h"

namespace skep::agent::tasks {
namespace {

using protocol::TableKind;

/// A listing opens every table, and a table without a key is a single chunk.
constexpr Duration kTableReadTimeout = std::chrono::hours(6);
constexpr Duration kMaxChunkRest{10'000};
constexpr std::size_t kMaxTableErrorBytes = 150;

/// Root touches only Skep's own tables.
RunInSession as_root(const char* session, std::string sql) {
  return {session, std::string(database::kSocket), std::move(sql)};
}

RunInSession as_reader(std::string sql) {
  return {"reader",
          std::string(database::kSocket),
          std::move(sql),
          kTableReadTimeout,
          {barrier::kReaderGrant}};
}

RunInSession as_lister(std::string sql) {
  return {"lister",
          std::string(database::kSocket),
          std::move(sql),
          kTableReadTimeout,
          {kDescribeTables}};
}

RunInSession in_background(RunInSession statements) {
  statements.wait = Duration{0};
  return statements;
}

const protocol::ChecksumRequest& checksum_request(const TaskInput& input) {
  return *input.context.spec.task->checksums;
}

bool is_origin(const TaskInput& input) {
  return checksum_request(input).members.front() == input.context.spec.node;
}

}  // namespace

Result<Step> ChecksumTablesTask::next(const TaskInput& input) {
  const auto awaited = std::exchange(awaited_, std::nullopt);
  if (!awaited) return (this->*handler_)(input, Rows{});
  // Each effect is short, so that a long statement does not delay the node's next task.
  if (input.result && std::holds_alternative<Done>(*input.result))
    return send({.session = awaited->session}, handler_);
  return (this->*handler_)(input, as<Rows>(input.result));
}

Result<Step> ChecksumTablesTask::send(RunInSession statements, Handler handler) {
  handler_ = handler;
  if (statements.wait > Duration{0}) awaited_ = statements;
  return Execute{activity_, std::move(statements)};
}

Result<Step> ChecksumTablesTask::start(const TaskInput& input, const Result<Rows>& rows) {
  const auto& request = input.context.spec.task->checksums;
  if (!request || request->members.empty()) return Error{Code::Invalid, "the task names no member"};
  const std::string settings = barrier::kSessionSettings;
  script_ = {as_root("control", settings + barrier::prepare_tables(is_origin(input))),
             as_lister(settings), as_root("gate", settings),
             as_reader(settings + barrier::kHoldSignal)};
  after_script_ = &ChecksumTablesTask::on_signal;
  return continue_script(input, rows);
}

Result<Step> ChecksumTablesTask::continue_script(const TaskInput& /*input*/,
                                                 const Result<Rows>& rows) {
  RETURN_IF_ERROR(rows);
  RunInSession statements = std::move(script_.front());
  script_.pop_front();
  return send(std::move(statements),
              script_.empty() ? after_script_ : &ChecksumTablesTask::continue_script);
}

Result<Step> ChecksumTablesTask::on_signal(const TaskInput& input, const Result<Rows>& rows) {
  RETURN_IF_ERROR(rows);
  if (rows->rows.empty()) return Error{Code::Corrupt, "MariaDB returned no name for the signal"};
  const protocol::NodeSpec& spec = input.context.spec;
  script_ = {as_root("gate", barrier::kCloseGate),
             in_background(as_root("gate", barrier::open_gate_on(rows->rows[0][0]))),
             in_background(as_reader(barrier::kSnapshotAtBarrier)),
             as_root("control", barrier::announce(spec.node, spec.task->id))};
  if (is_origin(input)) {
    const std::size_t members = checksum_request(input).members.size();
    script_.push_back(as_root("control", barrier::await_members(members, spec.task->id)));
    script_.push_back(as_root("control", barrier::kRunBarrier));
  }
  script_.push_back(as_reader(""));
  after_script_ = &ChecksumTablesTask::on_snapshot;
  return continue_script(input, rows);
}

Result<Step> ChecksumTablesTask::on_snapshot(const TaskInput& input, const Result<Rows>& rows) {
  RETURN_IF_ERROR(rows);
  if (rows->rows.empty() || !parse_integer_into(rows->rows[0][0], result_.seqno))
    return Error{Code::Unavailable, "the members did not reach the same seqno in time"};
  const protocol::ChecksumRequest& request = checksum_request(input);
  names_ = request.tables;
  if (!names_.empty()) return next_table(input, rows);
  return send(as_lister(protocol::list_names_sql(request.after, protocol::kTablesPerPage)),
              &ChecksumTablesTask::on_names);
}

Result<Step> ChecksumTablesTask::on_names(const TaskInput& input, const Result<Rows>& rows) {
  RETURN_IF_ERROR(rows);
  for (const SqlRow& row : rows->rows) {
    if (row.size() != 3 || !parse_integer_into(row[2], tables_left_))
      return Error{Code::Corrupt, "MariaDB returned a malformed list of tables"};
    names_.push_back({row[0], row[1]});
  }
  result_.more = tables_left_ > names_.size();
  return next_table(input, rows);
}

Result<Step> ChecksumTablesTask::next_table(const TaskInput& /*input*/, const Result<Rows>& rows) {
  // This fails if the snapshot has ended. The coordinator asks for the remaining tables again.
  if (!rows || result_.tables.size() == names_.size()) {
    result_.more = result_.more || result_.tables.size() < names_.size();
    return Succeeded{.message = "read " + plural(result_.tables.size(), "table"),
                     .checksums = std::move(result_)};
  }
  result_.tables.push_back({names_[result_.tables.size()]});
  return send(as_lister(protocol::list_tables_sql(result_.tables.back().name)),
              &ChecksumTablesTask::on_definition);
}

Result<Step> ChecksumTablesTask::on_definition(const TaskInput& input, const Result<Rows>& rows) {
  RETURN_IF_ERROR(rows);
  protocol::TableChecksum& sum = result_.tables.back();
  if (protocol::parse_views(rows->rows).contains(sum.name)) sum.kind = TableKind::View;
  const protocol::Tables tables = protocol::parse_tables(rows->rows);
  if (!tables.contains(sum.name)) return next_table(input, rows);
  table_ = tables.at(sum.name);
  sum = protocol::empty_checksum(sum.name, table_);
  chunk_rows_ = protocol::kMinChunkRows;
  first_chunk_ = true;
  return next_chunk(input, rows);
}

Result<Step> ChecksumTablesTask::next_chunk(const TaskInput& input, const Result<Rows>& /*rows*/) {
  const protocol::TableChecksum& sum = result_.tables.back();
  const std::uint64_t done = checksum_request(input).tables_done;
  const std::string number =
      tables_left_ == 0
          ? "again"
          : fmt::format("table {} of {}", done + result_.tables.size(), done + tables_left_);
  activity_ = fmt::format("Comparing {} ({}): {} of about {} rows", to_string(sum.name), number,
                          sum.rows, std::max(sum.rows, table_.estimated_rows));
  chunk_started_ = input.elapsed;
  const bool first = std::exchange(first_chunk_, false);
  return send(as_reader(protocol::checksum_chunk_sql(sum.name, table_, first, chunk_rows_) +
                        protocol::kReleaseTables),
              &ChecksumTablesTask::on_chunk);
}

Result<Step> ChecksumTablesTask::on_chunk(const TaskInput& input, const Result<Rows>& rows) {
  if (!rows) return skip_table(rows.error());
  ASSIGN_OR_RETURN(const bool more, protocol::add_chunk(rows->rows, result_.tables.back()));
  const Duration took = input.elapsed - chunk_started_;
  chunk_rows_ = protocol::next_chunk_size(chunk_rows_, took);
  handler_ = more ? &ChecksumTablesTask::next_chunk : &ChecksumTablesTask::next_table;
  return Sleep{activity_, std::min(took, kMaxChunkRest)};  // The reader works half of the time.
}

Result<Step> ChecksumTablesTask::skip_table(const Error& error) {
  protocol::TableChecksum& sum = result_.tables.back();
  sum = {.name = sum.name,
         .kind = TableKind::Unreadable,
         .error = truncated(error.message, kMaxTableErrorBytes)};
  return send(as_reader(protocol::kReleaseTables), &ChecksumTablesTask::next_table);
}

}  // namespace skep::agent::tasks
