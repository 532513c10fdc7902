// A run with two coordinators: the service and its standby. Both lose power and are partitioned
// from the nodes, while the cluster has outages, loses machines and is changed by the operator. All
// invariants must hold, and in the end one coordinator must manage a serving cluster.

#pragma once

#include "tests/sim/simulation.h"

namespace skep::sim {

RunResult run_standby_test(const Options& options);

}  // namespace skep::sim
