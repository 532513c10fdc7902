// `skep-agent witness`: tells a coordinator or a standby who manages this node. It runs over SSH,
// needs no running agent, and changes nothing.

#pragma once

#include "agent/runtime/config.h"
#include "agent/runtime/presence.h"
#include "common/result.h"
#include "protocol/report/witness.h"

namespace skep::agent {

/// The report has no cluster if the agent's state is missing or damaged.
protocol::WitnessReport observe_coordinators(const Paths& paths, const Presence& presence);

/// Writes a report to `out` every protocol::kWitnessInterval, until that fails.
Result<void> witness(const Paths& paths, int out, bool for_standby);

}  // namespace skep::agent
