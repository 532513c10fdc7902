// Controls and inspects systemd units over D-Bus.

#pragma once

#include <atomic>
#include <string>

#include "agent/effects/effect.h"

namespace skep::agent::executor {

/// Applies the change and waits for its job to finish. Fails with Code::NotFound for an unknown
/// unit, Code::TimedOut on a timeout, and Code::Unavailable if D-Bus or the job fails or `cancel`
/// is set. The job keeps running after a timeout or cancellation.
Result<void> change_unit(const ChangeUnit& change, const std::atomic<bool>& cancel);

/// Returns the unit's state. An unknown unit is not an error: its load state is "not-found".
Result<UnitStatus> inspect_unit(const std::string& unit);

}  // namespace skep::agent::executor
