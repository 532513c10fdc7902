// Runs one phase of a table's repair. Each phase can be repeated after a failure at any point.

#pragma once

#include <deque>
#include <optional>
#include <string>
#include <vector>

#include "agent/tasks/repair/statements.h"
#include "agent/tasks/session_task.h"

namespace skep::agent::tasks {

class RepairTableTask final : public SessionTask<RepairTableTask> {
 public:
  Result<Step> start(const TaskInput& input, const Result<Rows>& rows);

 private:
  Result<Step> on_fenced(const TaskInput& input, const Result<Rows>& rows);
  Result<Step> on_connected(const TaskInput& input, const Result<Rows>& rows);
  Result<Step> on_parent_keys(const TaskInput& input, const Result<Rows>& rows);
  Result<Step> on_columns(const TaskInput& input, const Result<Rows>& rows);
  Result<Step> on_description(const TaskInput& input, const Result<Rows>& rows);

  // Rewrite.
  Result<Step> on_progress(const TaskInput& input, const Result<Rows>& rows);
  Result<Step> on_swapped(const TaskInput& input, const Result<Rows>& rows);
  Result<Step> on_original_guards(const TaskInput& input, const Result<Rows>& rows);
  Result<Step> on_refilled(const TaskInput& input, const Result<Rows>& rows);
  Result<Step> swap_back(const TaskInput& input, const Result<Rows>& rows);

  // Unblock and Undo.
  Result<Step> on_guards(const TaskInput& input, const Result<Rows>& rows);

  /// Returns the statements that run `ddl` safely. All DDL on the table must go through this.
  std::string paused(const TaskInput& input, const std::string& ddl) const;

  /// Runs `prepare`, copies all rows, and continues with `then`.
  Result<Step> copy_rows(const TaskInput& input, const std::string& prepare,
                         protocol::TableName from, protocol::TableName to, Handler then);
  Result<Step> next_chunk(const TaskInput& input, const Result<Rows>& rows);
  Result<Step> finish(const TaskInput& input, const Result<Rows>& rows);

  protocol::Table table_;
  std::string next_id_;  // The table's AUTO_INCREMENT, or "".

  std::deque<protocol::TableName> unread_;  // Those whose foreign keys have yet to be selected.
  repair::ForeignKeys keys_;
  std::optional<std::vector<protocol::TableName>> ancestors_;

  protocol::TableName from_;
  protocol::TableName to_;
  Handler after_copy_ = nullptr;
  std::uint64_t chunk_rows_ = 0;  // 0 before the first chunk.
  std::uint64_t copied_rows_ = 0;
  Duration chunk_started_{0};
};

}  // namespace skep::agent::tasks
