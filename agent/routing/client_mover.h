// Closes those connections to the node's own member that the proxies have listed in skep.handover.

#pragma once

#include <optional>

#include "agent/routing/snapshot.h"

namespace skep::agent::routing {

/// Returns whether a proxy is waiting for connections to be closed.
bool has_clients_to_close(const Snapshot& snapshot);

class ClientMover {
 public:
  /// Returns the statements to run now, if any. Call on_result() exactly once for them.
  std::optional<RunSql> next(const protocol::NodeSpec& spec, const Snapshot& snapshot, Tick now);
  void on_result(const EffectResult& result, Tick now);

 private:
  bool in_flight_ = false;
  Tick not_before_{};
};

}  // namespace skep::agent::routing
