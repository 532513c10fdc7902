// Queries on the report of a reconciler, the part of an agent that manages one thing (say, Docker).

#pragma once

#include <string>

#include "common/result.h"
#include "protocol/messages.h"

namespace skep::coordinator {

/// Returns "RECONCILER: MESSAGE" on one line, without the explanation.
std::string headline(const protocol::Report& report);

/// Returns a Code::TimedOut error with the headline, reason and explanation of `report`.
Error timeout_error(const protocol::Report& report);

/// Returns true if the reconciler awaits the coordinator's permission for a disruptive change.
bool waits_for_permit(const protocol::Report& report);

/// Returns true if the reconciler is waiting for the operator, and will then continue by itself.
bool waits_for_operator(const protocol::Report& report);

}  // namespace skep::coordinator
