// Health checks for everything on a node except the database: agent, Docker, volumes, time
// service and drift (changes that moved the machine away from its desired state).

#pragma once

#include "common/time.h"
#include "coordinator/health/trend.h"
#include "coordinator/model/nodes/fleet.h"
#include "coordinator/model/view/condition.h"

namespace skep::coordinator {

/// Adds the conditions that currently apply to `node`. Ignores the samples of a silent agent.
void check_host_health(const NodeState& node, const Trend& trend, Now now, Conditions& conditions);

/// Like check_host_health(), but only for what no operation does to a host.
void check_host_in_maintenance(const NodeState& node, const Trend& trend, Now now,
                               Conditions& conditions);

}  // namespace skep::coordinator
