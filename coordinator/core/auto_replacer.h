// Times and starts automatic replacements (policy/maintenance/auto_replace.h), and has the provider
// power off or destroy the machines that they leave behind.

#pragma once

#include <optional>

#include "coordinator/core/operation_runner.h"
#include "coordinator/core/run_state.h"

namespace skep::coordinator {

class AutoReplacer {
 public:
  /// Both must outlive this object.
  AutoReplacer(RunState& run, OperationRunner& operations) : run_(run), operations_(operations) {}

  /// Submits a replacement if one is due. The wait starts over with each run of the service.
  void evaluate();

  /// Emits the calls that are due for kept machines. `effect` is what the current operation needs.
  void start_due_calls(const std::optional<operations::MachineEffect>& effect);

  void on_approved(const MachineApproved& event);
  void on_powered_off(const MachinePoweredOff& event);
  void on_destroyed(const MachineDestroyed& event);

 private:
  Result<void> replace(NodeState& node);

  RunState& run_;
  OperationRunner& operations_;
};

}  // namespace skep::coordinator
