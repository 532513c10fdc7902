// Provider: where machines come from.  Blocking; called by the coordinator's worker, never by its
// loop.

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

class Provider {
 public:
  using Progress = std::function<void(const NodeId&, const std::string& message)>;

  virtual ~Provider() = default;

  /// Network, package depot, registry, keys: idempotent, quick when it stands.
  virtual Result<ProviderEnvironment> prepare() = 0;

  /// Makes the machine where it is not, starts it where it is off.  Idempotent: the node's name is
  /// the key.  One that does not run yet comes by itself, and is asked after again.
  virtual Result<Machine> order(const NodeId& node) = 0;

  /// All machines of this cluster in one call.
  virtual Result<std::vector<Machine>> describe() = 0;
};

}  // namespace skep::coordinator
