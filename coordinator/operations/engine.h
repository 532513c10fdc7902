// The operation engine: starts, advances and aborts operations. Pure. See README.md.

#pragma once

#include <optional>
#include <string>

#include "coordinator/model/command_report.h"
#include "coordinator/operations/step.h"
#include "coordinator/policy/plan.h"

namespace skep::coordinator::operations {

/// Returns the decision that starts an operation, or that resumes the current one if it has equal
/// parameters. Fails if its plan does, or with Reason::OperationInProgress.
Result<Decision> submit(const PolicyInput& input, const OperationParams& params);

/// Returns the decision that makes the current operation unwind. Fails if it can only go forward.
/// Requires a current operation that is not unwinding yet.
Result<Decision> abort_current(const PolicyInput& input);

/// Puts a drained or stopped member back into service if the cluster needs a new bootstrap, which
/// may have to start from that member. Its operation repeats the steps for it afterwards.
std::optional<Decision> preempt(const PolicyInput& input);

/// Returns the next decision that ends an operation whose command is no longer running, even if a
/// repair has suspended that operation.
std::optional<Decision> end_command(const PolicyInput& input, const CommandReports& reports);

struct Progress {
  std::optional<Decision> decision{};  // If set, record it and call advance() again.
  std::optional<MachineEffect> effect{};
  std::string activity{};
};

/// Runs the current step of the current operation, which must exist. `elapsed` is passed to it.
Progress advance(const PolicyInput& input, Duration elapsed);

}  // namespace skep::coordinator::operations
