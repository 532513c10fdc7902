// The interface to whatever supplies a cluster's machines.

#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "common/ids.h"
#include "common/result.h"
#include "coordinator/model/machine.h"

namespace skep::coordinator {

/// All methods block, so the coordinator calls them on worker threads, never on its event loop.
class Provider {
 public:
  virtual ~Provider() = default;

  /// Sets up what all machines share, such as the network, registry and SSH keys. Idempotent.
  virtual Result<ProviderEnvironment> prepare() = 0;

  /// Creates the node's machine if it does not exist, and starts it if it is off. Idempotent for
  /// each node. If the result is not `running`, the machine is still being provisioned: call again
  /// later.
  virtual Result<Machine> order(const NodeId& node) = 0;

  /// Returns all machines of this cluster, without changing any.
  virtual Result<std::vector<Machine>> describe() = 0;
};

}  // namespace skep::coordinator
