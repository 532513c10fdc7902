// Combines the nodes' samples into the state of a classic swarm's managers.

#pragma once

#include <optional>
#include <vector>

#include "coordinator/model/view/view.h"

namespace skep::coordinator {

/// A problem is reported once a manager's status has not changed for this long. An election takes
/// up to 30 s, and a manager retries a Pending engine only after about 40 s.
inline constexpr Duration kManagerSettleTime{90'000};

struct ManagerSummary {
  std::vector<NodeId> primaries;  // Two only while a sample is out of date.
  std::vector<NodeId> replicas;
  std::vector<NodeId> down;
  /// As the primary sees them, or else a replica. Empty if no manager responds.
  std::vector<protocol::ManagedEngine> engines;

  bool has_managers() const { return !primaries.empty() || !replicas.empty() || !down.empty(); }
  std::optional<protocol::EngineHealth> health_of(const NodeId& node) const;
  std::size_t healthy_engines() const;
};

/// Returns the reconciler that cannot provide the node's manager or its image, or null.
const ReconcilerView* manager_failure(const NodeView& node);

/// Ignores the last sample of a lost node.
ManagerSummary summarize_managers(const View& view);

}  // namespace skep::coordinator
