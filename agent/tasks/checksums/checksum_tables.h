// Computes the checksums of one page of tables, at the same seqno as the other members.

#pragma once

#include <deque>
#include <optional>
#include <string>
#include <vector>

#include "agent/tasks/task.h"

namespace skep::agent::tasks {

class ChecksumTablesTask final : public Task {
 public:
  Result<Step> next(const TaskInput& input) override;
  std::vector<Effect> cleanup() const override { return {CloseSessions{}}; }

 private:
  /// Receives the result of the statements that were sent last.
  using Handler = Result<Step> (ChecksumTablesTask::*)(const TaskInput&, const Result<Rows>&);

  Result<Step> send(RunInSession statements, Handler handler);
  Result<Step> start(const TaskInput& input, const Result<Rows>& rows);
  Result<Step> on_signal(const TaskInput& input, const Result<Rows>& rows);
  Result<Step> continue_script(const TaskInput& input, const Result<Rows>& rows);
  Result<Step> on_snapshot(const TaskInput& input, const Result<Rows>& rows);
  Result<Step> on_names(const TaskInput& input, const Result<Rows>& rows);
  Result<Step> next_table(const TaskInput& input, const Result<Rows>& rows);
  Result<Step> on_definition(const TaskInput& input, const Result<Rows>& rows);
  Result<Step> next_chunk(const TaskInput& input, const Result<Rows>& rows);
  Result<Step> on_chunk(const TaskInput& input, const Result<Rows>& rows);
  Result<Step> skip_table(const Error& error);

  Handler handler_ = &ChecksumTablesTask::start;
  std::optional<RunInSession> awaited_;
  std::string activity_ = "starting a snapshot";

  std::deque<RunInSession> script_;  // Statements whose rows do not matter.
  Handler after_script_ = nullptr;   // Receives the rows of the last of them.

  std::vector<protocol::TableName> names_;
  std::uint64_t tables_left_ = 0;  // For display: those of this page and of all later ones.
  protocol::Table table_;
  std::uint64_t chunk_rows_ = 0;
  bool first_chunk_ = true;
  Duration chunk_started_{0};
  protocol::ChecksumResult result_;
};

}  // namespace skep::agent::tasks
