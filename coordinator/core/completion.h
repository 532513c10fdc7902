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

/// Returns whether every node has either reported its health or is known to have no agent running.
bool is_fleet_observed(const PolicyInput& input);

class CompletionChecker {
 public:
  /// `run` must outlive this object, and must not have saved anything yet.
  explicit CompletionChecker(RunState& run)
      : run_(run), intents_before_(run.state().intents.size()) {}

  /// Returns the outcome, or nullopt while the run should continue. Monitoring never completes.
  /// The arguments are the results of OperationRunner::is_busy() and evaluate().
  std::optional<RunOutcome> check(bool operating, const std::optional<Error>& operation_error);

  /// Returns whether all agents have reported, or have had the time that `skep status` gives them.
  bool has_observed() const { return check_observe().has_value(); }

  /// Returns true if the requested recovery has started, in this run or an earlier one.
  bool recovery_started() const { return recovery_started_; }

 private:
  std::optional<RunOutcome> check_observe() const;
  std::optional<RunOutcome> check_up();
  std::optional<RunOutcome> check_pending_rebuild() const;
  std::optional<RunOutcome> check_erasure();
  std::optional<RunOutcome> check_operating();
  std::optional<RunOutcome> after_specs_arrive(RunOutcome outcome) const;
  std::optional<RunOutcome> check_nodes();
  std::optional<RunOutcome> check_endpoint();
  /// Returns whether `gate` is closed, but has not been for too long.
  bool waits_for_endpoint(const Gate& gate);
  std::optional<RunOutcome> check_pause() const;
  std::optional<RunOutcome> check_recover();
  std::optional<RunOutcome> check_down();
  std::optional<RunOutcome> check_still_down() const;
  std::optional<RunOutcome> check_unlisted_nodes() const;
  std::optional<RunOutcome> check_server_roles() const;

  RunState& run_;
  /// How many intents (records of irreversible actions) existed when the run began. Any further
  /// ones belong to this run. Timestamps cannot show that, because the wall clock may jump.
  std::size_t intents_before_;
  bool recovery_started_ = false;
  std::optional<Tick> endpoint_wait_since_;
};

}  // namespace skep::coordinator
