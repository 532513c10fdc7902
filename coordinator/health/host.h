// Ground: what holds of one node below its database: agent, engine, volumes, time, certificate,
// drift.  Pure.

#pragma once

#include "common/time.h"
#include "coordinator/health/trend.h"
#include "coordinator/model/cluster_state.h"
#include "coordinator/model/condition.h"
#include "coordinator/model/fleet.h"

namespace skep::coordinator {

/// `verify`: clocks further apart than this do not pass.  Certificates and Consul bear seconds; a
/// synchronised clock is within milliseconds.
inline constexpr Duration kMaxClockOffset{500};

void check_host_health(const NodeState& node, const Trend& trend, const ClusterState& state, Now now,
                    Conditions& conditions);

}  // namespace skep::coordinator
