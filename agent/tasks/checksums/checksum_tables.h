// Lists one page of tables, or computes their checksums at the same seqno as the other members.
// The follower of a replica does the same on its source.

#pragma once

#include <deque>
#include <optional>

#include "agent/tasks/checksums/source.h"
#include "agent/tasks/session_task.h"

namespace skep::agent::tasks {

class ChecksumTablesTask final : public SessionTask<ChecksumTablesTask> {
 public:
  Result<Step> start(const TaskInput& input, const Result<Rows>& rows);

 private:
  Result<Step> list_tables(const TaskInput& input);
  Result<Step> on_names(const TaskInput& input, const Result<Rows>& rows);
  Result<Step> start_snapshot(const TaskInput& input);
  Result<Step> on_signal(const TaskInput& input, const Result<Rows>& rows);
  Result<Step> continue_script(const TaskInput& input, const Result<Rows>& rows);
  Result<Step> on_snapshot(const TaskInput& input, const Result<Rows>& rows);
  Result<Step> next_table(const TaskInput& input, const Result<Rows>& rows);
  Result<Step> begin_table(const TaskInput& input);
  Result<Step> on_definition(const TaskInput& input, const Result<Rows>& rows);
  Result<Step> next_chunk(const TaskInput& input, const Result<Rows>& rows);
  Result<Step> on_chunk(const TaskInput& input, const Result<Rows>& rows);
  Result<Step> skip_table(const TaskInput& input, const Error& error);

  // These concern the server that is being read.
  protocol::ChecksumResult& current() { return is_on_source_ ? *source_result_ : result_; }
  RunInSession to_reader(const TaskInput& input, std::string sql) const;
  RunInSession to_lister(const TaskInput& input, std::string sql) const;
  Error failure(const Error& error) const;
  void discount_round_trip(const TaskInput& input);

  // hold_follower.cc, in the order in which they run.
  Result<Step> find_source(const TaskInput& input);
  Result<Step> on_source_found(const TaskInput& input, const Result<Rows>& rows);
  Result<Step> start_watchdog(const TaskInput& input, const Result<Rows>& rows);
  Result<Step> pause_follower(const TaskInput& input, const Result<Rows>& rows);
  Result<Step> on_follower_paused(const TaskInput& input, const Result<Rows>& rows);
  Result<Step> on_source_snapshot(const TaskInput& input, const Result<Rows>& rows);
  Result<Step> on_caught_up(const TaskInput& input, const Result<Rows>& rows);
  Result<Step> release_follower();
  Result<Step> on_follower_released(const TaskInput& input, const Result<Rows>& rows);

  std::deque<RunInSession> script_;  // Statements whose rows do not matter.
  Handler after_script_ = nullptr;   // Receives the rows of the last of them.

  std::size_t window_ = protocol::kTablesPerPage;  // See list_names_sql().
  protocol::Table table_;
  std::uint64_t chunk_rows_ = 0;
  Duration asked_at_{0};      // When the last statements were sent.
  Duration work_started_{0};  // The end of the last rest.
  bool has_lost_snapshot_ = false;
  protocol::ChecksumResult result_;

  std::optional<protocol::ChecksumResult> source_result_;  // Set if the task reads the source too.
  bool is_on_source_ = false;
  source::Connection connection_;
  protocol::FilePosition position_;  // Of the source's snapshot.
  Duration round_trip_{0};           // The shortest time that the source has taken to answer.
};

}  // namespace skep::agent::tasks
