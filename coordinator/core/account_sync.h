// The last part of `skep up`: one member applies the databases and users of skep.yaml, and then
// runs the init scripts (agent/tasks/accounts).
//
// This is not an operation, because there is nothing to resume or unwind. Every `skep up` repeats
// both tasks, which find out from the database what is left to do.

#pragma once

#include <optional>

#include "coordinator/core/completion.h"
#include "coordinator/core/run_state.h"
#include "coordinator/model/view/view.h"

namespace skep::coordinator {

class AccountSync {
 public:
  explicit AccountSync(RunState& run) : run_(run) {}

  /// Call this whenever the run would otherwise end with `outcome`, unless an operation has failed.
  /// Returns the final outcome, or nullopt while a task is unfinished. In that case a node's spec
  /// may have changed.
  std::optional<RunOutcome> complete(RunOutcome outcome);
  /// Sets View::accounts, and adds to View::changes.
  void describe(View& view) const;

 private:
  bool is_needed(const RunOutcome& outcome) const;
  /// Returns whether it is still worth waiting for a closed member.
  bool may_open_soon();
  void start_task(protocol::TaskKind kind);
  /// Returns whether the last task has succeeded.
  Result<bool> follow_task();

  RunState& run_;
  NodeId member_;  // Empty until the first task has started.
  Tick last_report_;
  std::optional<Tick> closed_since_;
  AccountsView done_;
};

}  // namespace skep::coordinator
