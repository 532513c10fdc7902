// Changes the definition of a table by the method that pauses writes the least. See README.md.

#pragma once

#include <string>

#include "agent/tasks/alter/definition.h"
#include "agent/tasks/image_pull.h"
#include "agent/tasks/session_task.h"

namespace skep::agent::tasks {

/// Runs AlterPhase::Plan and AlterPhase::Apply. The handlers are in the order in which they run.
class AlterTableTask final : public SessionTask<AlterTableTask> {
 public:
  Result<Step> start(const TaskInput& input, const Result<Rows>&);
  std::vector<Effect> cleanup() const override;

 private:
  // Trying the change, and choosing the method.
  Result<Step> on_fenced(const TaskInput& input, const Result<Rows>& rows);
  Result<Step> on_described(const TaskInput& input, const Result<Rows>& rows);
  Result<Step> on_trial_created(const TaskInput& input, const Result<Rows>& rows);
  Result<Step> on_tried_instantly(const TaskInput& input, const Result<Rows>& rows);
  Result<Step> on_tried(const TaskInput& input, const Result<Rows>& rows);
  Result<Step> on_trial_described(const TaskInput& input, const Result<Rows>& rows);
  Result<Step> on_searched_for_space(const TaskInput& input, const Result<Rows>& rows);
  Result<Step> on_timed(const TaskInput& input, const Result<Rows>& rows);
  Result<Step> choose_copy(const TaskInput& input, const Result<Rows>&);

  // One statement.
  Result<Step> run_statement(const TaskInput& input, const std::string& method);
  Result<Step> on_altered(const TaskInput& input, const Result<Rows>& rows);

  // A copy.
  Result<Step> load_tool(const TaskInput& input, const Result<Rows>&);
  Result<Step> on_account_created(const TaskInput& input, const Result<Rows>& rows);
  Result<Step> on_login_written(const TaskInput& input, const Result<Rows>&);
  Result<Step> start_tool(const TaskInput& input, const Result<Rows>&);
  Result<Step> on_tool_started(const TaskInput& input, const Result<Rows>&);
  Result<Step> inspect_tool(const TaskInput& input, const Result<Rows>&);
  Result<Step> on_tool_inspected(const TaskInput& input, const Result<Rows>&);
  Result<Step> on_tool_log(const TaskInput& input, const Result<Rows>&);
  Result<Step> on_compared(const TaskInput& input, const Result<Rows>& rows);

  // The swap.
  Result<Step> on_copy_described(const TaskInput& input, const Result<Rows>& rows);
  Result<Step> on_described_again(const TaskInput& input, const Result<Rows>& rows);
  Result<Step> on_identified_again(const TaskInput& input, const Result<Rows>& rows);
  Result<Step> on_swapped(const TaskInput& input, const Result<Rows>& rows);
  Result<Step> on_original_described(const TaskInput& input, const Result<Rows>& rows);
  Result<Step> on_original_identified(const TaskInput& input, const Result<Rows>& rows);
  Result<Step> succeed(const TaskInput&, const Result<Rows>&);

  /// Returns whether `now` is `before_` with nothing but the tool's triggers added.
  bool is_unchanged(const TaskInput& input, alter::Definition now) const;

  alter::Definition before_;
  std::vector<SqlRow> storage_;  // The table's result of identify_storage() at the start.
  alter::Definition after_;
  bool instant_ = false;
  std::string method_;  // For display: "with ALGORITHM=INSTANT".
  ImagePull pull_;
  std::optional<int> tool_status_;  // Set once it has exited.
};

/// Runs AlterPhase::CleanUp.
class AlterCleanUpTask final : public SessionTask<AlterCleanUpTask> {
 public:
  Result<Step> start(const TaskInput& input, const Result<Rows>&);

 private:
  Result<Step> on_fenced(const TaskInput& input, const Result<Rows>& rows);
  Result<Step> on_triggers(const TaskInput& input, const Result<Rows>& rows);
  Result<Step> on_dropped(const TaskInput& input, const Result<Rows>& rows);
  Result<Step> on_account_dropped(const TaskInput& input, const Result<Rows>& rows);

  bool has_dropped_account_ = false;
};

}  // namespace skep::agent::tasks
