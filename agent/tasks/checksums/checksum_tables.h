// Lists one page of tables, or computes their checksums at the same seqno as the other members.

#pragma once

#include <deque>

#include "agent/tasks/session_task.h"

namespace skep::agent::tasks {

class ChecksumTablesTask final : public SessionTask<ChecksumTablesTask> {
 public:
  Result<Step> start(const TaskInput& input, const Result<Rows>& rows);

 private:
  Result<Step> on_names(const TaskInput& input, const Result<Rows>& rows);
  Result<Step> on_signal(const TaskInput& input, const Result<Rows>& rows);
  Result<Step> continue_script(const TaskInput& input, const Result<Rows>& rows);
  Result<Step> on_snapshot(const TaskInput& input, const Result<Rows>& rows);
  Result<Step> next_table(const TaskInput& input, const Result<Rows>& rows);
  Result<Step> on_definition(const TaskInput& input, const Result<Rows>& rows);
  Result<Step> next_chunk(const TaskInput& input, const Result<Rows>& rows);
  Result<Step> on_chunk(const TaskInput& input, const Result<Rows>& rows);
  Result<Step> skip_table(const Error& error);

  std::deque<RunInSession> script_;  // Statements whose rows do not matter.
  Handler after_script_ = nullptr;   // Receives the rows of the last of them.

  std::size_t window_ = protocol::kTablesPerPage;  // See list_names_sql().
  protocol::Table table_;
  std::uint64_t chunk_rows_ = 0;
  Duration chunk_started_{0};
  Duration work_started_{0};  // The end of the last rest.
  protocol::ChecksumResult result_;
};

}  // namespace skep::agent::tasks
