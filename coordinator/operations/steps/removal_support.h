// How the steps that remove a machine react when the cluster is not ready for that.

#pragma once

#include "coordinator/operations/step.h"

namespace skep::coordinator::operations {

/// Returns the time since the step began, or since another member last started to serve.
Duration time_since_progress(const StepInput& input);

/// Waits while `risk` may still pass by itself. Then fails, so that the machine is kept, or blocks
/// if the machine has left or its successor has taken over.
Outcome await_safe_removal(const StepInput& input, Error risk);

/// For a member that was taken for dead but is active: goes back to stop it cleanly if the
/// operation has the steps for that, and fails otherwise.
Outcome stop_or_keep_rejoined_member(const StepInput& input);

}  // namespace skep::coordinator::operations
