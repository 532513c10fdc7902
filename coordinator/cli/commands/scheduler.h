// What `skep scheduler` shares with the commands that leave events off.

#pragma once

#include "coordinator/cluster/cluster_context.h"

namespace skep::coordinator {

/// Names the held events on standard error. Prints nothing if it cannot list them.
void print_held_events(const ClusterContext& context);

}  // namespace skep::coordinator
