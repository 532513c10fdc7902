// Connects the operation engine to a run: submits what the request asks for, keeps the current
// operation moving, and reports its result.

#pragma once

#include <optional>
#include <string>
#include <vector>

#include "coordinator/core/run_state.h"
#include "coordinator/model/view/view.h"
#include "coordinator/operations/engine.h"

namespace skep::coordinator {

class OperationRunner {
 public:
  explicit OperationRunner(RunState& run) : run_(run), step_began_(run.started_at().tick) {}

  /// Fails if `skep up` would need an operation that is not allowed or was not confirmed.
  Result<void> check_request() const;
  void on_commands_observed(CommandReports reports) { commands_ = std::move(reports); }

  /// Carries out the whole request, which needs no agent. Fails if another operation is unfinished.
  Result<void> accept(const CommandRequest& request);

  /// Records all decisions that are due. Fails if the request is refused, or if the operation that
  /// it follows is blocked, has failed or was aborted.
  Result<void> evaluate();
  /// Starts an ejection of a member that has long been slow, if this is the service and may do so.
  void on_slow_member(const NodeState& node);
  /// Likewise starts a resync of a member whose data is corrupt.
  void on_corrupt_member(const NodeState& node);
  /// Starts an operation that the service has decided on. The run does not end with it.
  Result<void> submit_unasked(const OperationParams& params, OrderApproval approved_orders);

  /// Returns whether the request still has an operation to start or to wait for.
  bool is_busy() const;
  /// Returns false while an unfinished operation has not been checked against fresh reports. Its
  /// recorded instructions may be out of date, so they must not be sent yet.
  bool may_publish() const;
  /// Returns what the current step needs from the provider.
  const std::optional<operations::MachineEffect>& effect() const { return progress_.effect; }
  /// Adds the operations to `view`.
  void describe(View& view) const;

 private:
  bool may_act_unasked() const;
  Result<void> accept_request();
  Result<void> accept_abort(OperationId id);
  Result<void> continue_up();
  Result<void> submit(const OperationParams& params);
  void end_commands();
  void advance();
  /// Returns whether the followed operation is unfinished.
  bool is_following() const;
  Result<void> check_followed() const;
  void record(Decision decision);

  RunState& run_;
  bool observed_ = false;     // Agents have had time to connect.
  OperationId followed_ = 0;  // The operation whose result this run reports.
  Tick step_began_;
  CommandReports commands_;
  operations::Progress progress_;
};

}  // namespace skep::coordinator
