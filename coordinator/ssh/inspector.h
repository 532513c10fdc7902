// Runs the host checks over SSH.

#pragma once

#include <span>

#include "coordinator/model/nodes/check_target.h"
#include "coordinator/ssh/agent_session.h"
#include "protocol/report/check_result.h"

namespace skep::coordinator {

/// Inspects all `targets` in parallel, and blocks until they have cleaned up. A host that cannot be
/// inspected fails Check::Ssh.
protocol::CheckResults inspect_hosts(const SessionOptions& options,
                                     std::span<const CheckTarget> targets);

}  // namespace skep::coordinator
