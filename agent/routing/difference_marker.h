// Records on the data volume that the node's own member has other accounts or schemas than a
// majority. The Galera reconciler then lets no SST overwrite its data, even after a reboot.

#pragma once

#include <map>
#include <optional>

#include "agent/effects/effect.h"
#include "agent/routing/snapshot.h"

namespace skep::agent::routing {

class DifferenceMarker {
 public:
  /// Returns the effect that creates or removes the marker, if one is due. The marker stays as it
  /// is unless the member is Synced and a majority of the members agree with each other. Call
  /// on_result() exactly once for each effect.
  std::optional<Effect> next(const protocol::NodeSpec& spec, const Snapshot& snapshot,
                             const LocalMember& local, Tick now);
  void on_result(const EffectResult& result, Tick now);

 private:
  std::map<NodeId, CatalogRecord> catalogs_;  // Of the members that are up.
  Tick unchanged_since_{};
  std::optional<bool> marked_;  // Unset while the file's state is unknown.
  bool in_flight_ = false;
  Tick retry_at_{};
};

}  // namespace skep::agent::routing
