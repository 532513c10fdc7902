// Finds a member that is denied CPU time. Such a member is late to acknowledge write sets, which
// delays every commit without any flow control (agent/workload/README.md).

#pragma once

#include "coordinator/model/nodes/fleet.h"
#include "coordinator/model/view/condition.h"

namespace skep::coordinator {

/// Adds Reason::MemberSlow if `node` waits for the CPU most of the time, and much longer than the
/// other members although it is not the busiest one.
void check_cpu_starvation(const Fleet& fleet, const NodeState& node, Conditions& conditions);

}  // namespace skep::coordinator
