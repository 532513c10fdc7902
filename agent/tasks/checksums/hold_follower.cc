// The part of ChecksumTablesTask that brings a replica to the position of a snapshot on its source.

#include <fmt/format.h>

#include <string>
#include <utility>

#include "agent/clients/database.h"
#include "agent/tasks/checksums/barrier.h"
#include "agent/tasks/checksums/checksum_tables.h"
#include "protocol/mariadb/replica_hold.h"

namespace skep::agent::tasks {
namespace {

/// The other members wait for 8 s at the barrier.
constexpr Duration kMaxCatchUp{4'000};

/// Stopping the applier waits for the DDL that it is running, hence the timeout.
RunInSession as_holder(std::string sql) {
  return {.session = "holder",
          .socket = std::string(database::kSocket),
          .sql = std::move(sql),
          .timeout = kMaxCatchUp + 2s};
}

/// Returns `sql` followed by the query for source::parse_connection().
std::string then_show_connection(const std::string& sql) {
  return sql + "; " + source::kShowConnection;
}

RunInSession with_answer_timeout(RunInSession statements) {
  statements.timeout = source::kAnswerTimeout;
  return statements;
}

}  // namespace

Result<Step> ChecksumTablesTask::find_source(const TaskInput& input) {
  const bool only_lists = input.context.spec.task->checksums->slices.empty();
  const std::string begin = only_lists ? "DO 0" : protocol::replica_hold::begin();
  set_activity("Connecting to the source");
  return send(as_holder(then_show_connection(barrier::kSessionSettings + begin)),
              &ChecksumTablesTask::on_source_found);
}

Result<Step> ChecksumTablesTask::on_source_found(const TaskInput& input, const Result<Rows>& rows) {
  if (!rows) return source::failure(rows.error());
  const protocol::NodeSpec& spec = input.context.spec;
  connection_ = source::parse_connection(*rows);
  if (!connection_.follows)
    return source::failure({Code::Unavailable, "it is not following the source"});
  source_result_.emplace();
  if (spec.task->checksums->slices.empty()) return list_tables(input);
  return send(with_answer_timeout(source::as_reader(spec, connection_, source::reader_settings())),
              &ChecksumTablesTask::start_watchdog);
}

Result<Step> ChecksumTablesTask::start_watchdog(const TaskInput& /*input*/,
                                                const Result<Rows>& rows) {
  if (!rows) return source::failure(rows.error());
  set_activity("Applying up to a snapshot of the source");
  return send({.session = "watchdog",
               .socket = std::string(database::kSocket),
               .sql = barrier::kSessionSettings +
                      protocol::replica_hold::resume_after(protocol::replica_hold::kMaxTime),
               .wait = Duration{0}},
              &ChecksumTablesTask::pause_follower);
}

Result<Step> ChecksumTablesTask::pause_follower(const TaskInput& input,
                                                const Result<Rows>& /*rows*/) {
  // The watchdog could not connect.
  if (!input.result) return source::failure(input.result.error());
  return send(as_holder(protocol::replica_hold::pause()), &ChecksumTablesTask::on_follower_paused);
}

Result<Step> ChecksumTablesTask::on_follower_paused(const TaskInput& input,
                                                    const Result<Rows>& rows) {
  if (!rows) return source::failure(Error(rows.error()).within("cannot pause the replica"));
  asked_at_ = input.elapsed;
  return send(with_answer_timeout(
                  source::as_reader(input.context.spec, connection_, source::kTakeSnapshot)),
              &ChecksumTablesTask::on_source_snapshot);
}

Result<Step> ChecksumTablesTask::on_source_snapshot(const TaskInput& input,
                                                    const Result<Rows>& rows) {
  if (!rows) return source::failure(rows.error());
  const auto position = source::parse_snapshot(*rows);
  if (!position) return source::failure(position.error());
  position_ = *position;
  round_trip_ = input.elapsed - asked_at_;
  return send(
      as_holder(then_show_connection(protocol::replica_hold::apply_until(position_, kMaxCatchUp))),
      &ChecksumTablesTask::on_caught_up);
}

Result<Step> ChecksumTablesTask::on_caught_up(const TaskInput& input, const Result<Rows>& rows) {
  if (!rows) return source::failure(rows.error());
  if (source::parse_connection(*rows).applied != position_) {
    return source::failure(
        {Code::TimedOut,
         fmt::format("it did not reach the source's position within {} s", kMaxCatchUp / 1s)});
  }
  return start_snapshot(input);
}

Result<Step> ChecksumTablesTask::release_follower() {
  return send(
      as_holder(std::string(source::kShowConnection) + "; " + protocol::replica_hold::release()),
      &ChecksumTablesTask::on_follower_released);
}

/// The replica was at the position before the members' snapshots. If it still was afterwards, they
/// have the same transactions as the source's.
Result<Step> ChecksumTablesTask::on_follower_released(const TaskInput& input,
                                                      const Result<Rows>& rows) {
  if (!rows || source::parse_connection(*rows).applied != position_)
    return source::failure({Code::Unavailable, "it had to follow on before the snapshot"});
  work_started_ = input.elapsed;
  return next_table(input, rows);
}

}  // namespace skep::agent::tasks
