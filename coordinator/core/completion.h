// Decides when a run (the execution of one command, such as `skep up`) is over: either its request
// is fulfilled, or it cannot continue without an operator.

#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>

#include "coordinator/core/run_state.h"

namespace skep::coordinator {

struct RunOutcome {
  std::optional<Error> error;  // Empty on success.
  NodeId node;                 // The node that the error is about; empty for the whole cluster.
  /// If continuing could lose transactions: the seqno to pass as `--lose-after` to accept that.
  std::optional<std::int64_t> lose_after;
};

class CompletionChecker {
 public:
  /// `run` must outlive this object, and must not have saved anything yet.
  explicit CompletionChecker(RunState& run)
      : run_(run), intents_before_(run.state().intents.size()) {}

  /// Returns the outcome, or nullopt while the run should continue. Monitoring never completes.
  std::optional<RunOutcome> check();

  /// Returns true if the requested recovery has started, in this run or an earlier one.
  bool recovery_started() const { return recovery_started_; }

 private:
  std::optional<RunOutcome> check_observe() const;
  std::optional<RunOutcome> check_up() const;
  std::optional<RunOutcome> check_nodes() const;
  std::optional<RunOutcome> check_pause() const;
  std::optional<RunOutcome> check_recover();
  std::optional<RunOutcome> check_down();
  std::optional<RunOutcome> check_unlisted_nodes() const;

  RunState& run_;
  /// How many intents (records of irreversible actions) existed when the run began. Any further
  /// ones belong to this run. Timestamps cannot show that, because the wall clock may jump.
  std::size_t intents_before_;
  bool recovery_started_ = false;
};

}  // namespace skep::coordinator
