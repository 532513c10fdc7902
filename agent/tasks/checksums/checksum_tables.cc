#include "agent/tasks/checksums/checksum_tables.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "agent/clients/database.h"
#include "agent/tasks/checksums/barrier.h"
#include "common/job_account.h"
#include "common/strings.h"

namespace skep::agent::tasks {
namespace {

using protocol::TableKind;

constexpr Duration kMaxChunkRest{20'000};
/// No table is begun after this time. A snapshot keeps InnoDB from purging old row versions.
constexpr Duration kMaxPageTime{20'000};
constexpr std::size_t kMaxTableErrorBytes = 150;
/// Below the agent's limit on the rows of a result.
constexpr std::size_t kMaxListingWindow = 3'200;

/// Root touches only Skep's own tables.
RunInSession as_root(const char* session, std::string sql) {
  return {session, std::string(database::kSocket), std::move(sql)};
}

/// A table without a key is a single chunk.
RunInSession as_reader(std::string sql) {
  return in_long_session("reader", std::move(sql), {barrier::kReaderGrant});
}

RunInSession as_lister(std::string sql) {
  return in_long_session("lister", std::move(sql), {kDescribeTables});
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

Result<Step> ChecksumTablesTask::start(const TaskInput& input, const Result<Rows>& /*rows*/) {
  const auto& request = input.context.spec.task->checksums;
  if (!request || request->members.empty()) return Error{Code::Invalid, "the task names no member"};
  if (request->source_reader == input.context.spec.node) return find_source(input);
  return request->slices.empty() ? list_tables(input) : start_snapshot(input);
}

RunInSession ChecksumTablesTask::to_reader(const TaskInput& input, std::string sql) const {
  if (is_on_source_) return source::as_reader(input.context.spec, connection_, std::move(sql));
  return as_reader(std::move(sql));
}

RunInSession ChecksumTablesTask::to_lister(const TaskInput& input, std::string sql) const {
  if (is_on_source_) return source::as_lister(input.context.spec, connection_, std::move(sql));
  return as_lister(std::move(sql));
}

Error ChecksumTablesTask::failure(const Error& error) const {
  return is_on_source_ ? source::failure(error) : error;
}

/// The time on the link is no work, so it earns no rest and shrinks no chunk.
void ChecksumTablesTask::discount_round_trip(const TaskInput& input) {
  if (!is_on_source_) return;
  round_trip_ = std::min(round_trip_, input.elapsed - asked_at_);
  asked_at_ += round_trip_;
  work_started_ += round_trip_;
}

Result<Step> ChecksumTablesTask::list_tables(const TaskInput& input) {
  const protocol::ChecksumRequest& request = checksum_request(input);
  // A session on the source has its settings already.
  const std::string settings = is_on_source_ ? "" : barrier::kSessionSettings;
  set_activity("Listing the tables");
  window_ = protocol::kTablesPerPage;
  const std::string names = protocol::list_names_sql(request.after, window_, request.changed_since);
  return send(
      to_lister(input, settings + "SET wsrep_sync_wait = 1; SELECT UNIX_TIMESTAMP();" + names),
      &ChecksumTablesTask::on_names);
}

Result<Step> ChecksumTablesTask::start_snapshot(const TaskInput& input) {
  const std::string settings = barrier::kSessionSettings;
  set_activity("Starting a snapshot");
  script_ = {as_root("control", settings + barrier::prepare_tables(is_origin(input))),
             as_lister(settings), as_root("gate", settings),
             as_reader(settings + barrier::kHoldSignal)};
  after_script_ = &ChecksumTablesTask::on_signal;
  return continue_script(input, Rows{});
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
  if (source_result_) return release_follower();
  work_started_ = input.elapsed;
  return next_table(input, rows);
}

/// Reads ever larger windows until the page is full, so that all pages together open each table
/// about once.
Result<Step> ChecksumTablesTask::on_names(const TaskInput& input, const Result<Rows>& rows) {
  if (!rows) return failure(rows.error());
  protocol::ChecksumResult& page = current();
  const SqlRow end = rows->rows.empty() ? SqlRow{} : rows->rows.back();
  if (end.size() != 3 || !parse_integer_into(end[2], page.unlisted))
    return failure({Code::Corrupt, "MariaDB returned a malformed list of tables"});
  const auto is_full = [&page] { return page.listed.size() == protocol::kTablesPerPage; };
  for (const SqlRow& row : rows->rows) {
    if (row.size() == 1) page.listed_at = parse_integer<std::int64_t>(row[0]).value_or(0);
    if (row.size() != 2) continue;
    if (is_full()) {
      ++page.unlisted;
    } else {
      page.listed.push_back({row[0], row[1]});
    }
  }
  if (!is_full() && page.unlisted > 0) {
    window_ = std::min(2 * window_, kMaxListingWindow);
    return send(to_lister(input, protocol::list_names_sql({end[0], end[1]}, window_,
                                                          checksum_request(input).changed_since)),
                &ChecksumTablesTask::on_names);
  }
  if (source_result_ && !std::exchange(is_on_source_, true)) return list_tables(input);
  return Succeeded{.message = "listed " + plural(result_.listed.size(), "table"),
                   .checksums = std::move(result_),
                   .source_checksums = std::move(source_result_)};
}

/// Each table is read on the source first, so that its snapshot is never idle for long.
Result<Step> ChecksumTablesTask::next_table(const TaskInput& input, const Result<Rows>& rows) {
  const auto& slices = checksum_request(input).slices;
  const auto& tables = result_.tables;
  // `rows` is an error if the snapshot has ended. The coordinator asks for the remaining tables.
  has_lost_snapshot_ = has_lost_snapshot_ || !rows;
  if (std::exchange(is_on_source_, false)) return begin_table(input);
  const bool has_read_all = tables.size() == slices.size();
  const bool stopped_within_table = !tables.empty() && !tables.back().end.empty();
  const bool is_out_of_time = input.elapsed > kMaxPageTime;
  const bool ends_page =
      has_lost_snapshot_ || has_read_all || stopped_within_table || is_out_of_time;
  if (!tables.empty() && ends_page) {
    return Succeeded{.message = "read " + plural(tables.size(), "table"),
                     .checksums = std::move(result_),
                     .source_checksums = std::move(source_result_)};
  }
  if (source_result_) {
    const protocol::TableName& name = slices[tables.size()].name;
    is_on_source_ = protocol::is_compared_between_sites(name);
    if (!is_on_source_) source_result_->tables.push_back({name});
  }
  return begin_table(input);
}

Result<Step> ChecksumTablesTask::begin_table(const TaskInput& input) {
  auto& tables = current().tables;
  tables.push_back({checksum_request(input).slices[tables.size()].name});
  asked_at_ = input.elapsed;
  return send(to_lister(input, protocol::list_tables_sql(tables.back().name)),
              &ChecksumTablesTask::on_definition);
}

Result<Step> ChecksumTablesTask::on_definition(const TaskInput& input, const Result<Rows>& rows) {
  if (!rows) return failure(rows.error());
  discount_round_trip(input);
  protocol::TableChecksum& sum = current().tables.back();
  if (protocol::parse_views(rows->rows).contains(sum.name)) sum.kind = TableKind::View;
  const protocol::Tables tables = protocol::parse_tables(rows->rows);
  if (!tables.contains(sum.name)) return next_table(input, rows);
  table_ = tables.at(sum.name);
  sum = protocol::empty_checksum(sum.name, table_);
  chunk_rows_ = protocol::kMinChunkRows;
  return next_chunk(input, rows);
}

Result<Step> ChecksumTablesTask::next_chunk(const TaskInput& input, const Result<Rows>& /*rows*/) {
  const protocol::TableChecksum& sum = current().tables.back();
  const protocol::TableSlice& slice = checksum_request(input).slices[current().tables.size() - 1];
  set_activity(fmt::format("Comparing {}, which has about {} rows", to_string(sum.name),
                           table_.estimated_rows));
  asked_at_ = input.elapsed;
  // The slice ends at the same row on all members, whatever the sizes of their chunks.
  const std::uint64_t size = std::clamp<std::uint64_t>(slice.rows - sum.rows, 1, chunk_rows_);
  const std::string chunk =
      protocol::checksum_chunk_sql(sum.name, table_, sum.end.empty(), size, slice.start);
  return send(to_reader(input, chunk + protocol::kReleaseTables), &ChecksumTablesTask::on_chunk);
}

Result<Step> ChecksumTablesTask::on_chunk(const TaskInput& input, const Result<Rows>& rows) {
  if (!rows) return skip_table(input, rows.error());
  discount_round_trip(input);
  const protocol::ChecksumRequest& request = checksum_request(input);
  protocol::TableChecksum& sum = current().tables.back();
  ASSIGN_OR_RETURN(const bool more, protocol::add_chunk(rows->rows, sum));
  chunk_rows_ = protocol::next_chunk_size(chunk_rows_, input.elapsed - asked_at_);
  const Duration pause =
      std::min<Duration>((input.elapsed - work_started_) * request.rest, kMaxChunkRest);
  work_started_ = input.elapsed + pause;
  const bool continues = more && sum.rows < request.slices[current().tables.size() - 1].rows;
  return rest(pause, continues ? &ChecksumTablesTask::next_chunk : &ChecksumTablesTask::next_table);
}

Result<Step> ChecksumTablesTask::skip_table(const TaskInput& input, const Error& error) {
  protocol::TableChecksum& sum = current().tables.back();
  sum = {.name = sum.name,
         .kind = TableKind::Unreadable,
         .error = truncated(error.message, kMaxTableErrorBytes)};
  return send(to_reader(input, protocol::kReleaseTables), &ChecksumTablesTask::next_table);
}

}  // namespace skep::agent::tasks
