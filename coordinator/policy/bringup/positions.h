// The contents of a node's data directory, as input for the choice of a bootstrap node.

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "common/ids.h"
#include "coordinator/model/ledger/cluster_state.h"
#include "coordinator/model/nodes/fleet.h"

namespace skep::coordinator {

using protocol::DataState;
using protocol::kZeroUuid;
using protocol::parse_position;
using protocol::Position;

/// What is known about one node's data. A position is a Galera state UUID and a seqno.
struct RecoveredPosition {
  NodeId node;
  std::string unavailable;  // Why nothing is known ("sw3 is unreachable"), or empty.
  DataState data = DataState::Unknown;
  bool foreign = false;  // The data does not come from a bootstrap of this cluster.
  Position position;     // Valid if `data` is HasState and MariaDB is not running.
  /// If the member aborted because it was ahead of its cluster: the cluster's seqno (divergence.h).
  std::optional<std::int64_t> ahead_of;
  /// The highest epoch (bootstrap attempt number) that the agent has acknowledged. It will not
  /// carry out an earlier attempt.
  Epoch promised_epoch = 0;
  bool running = false;          // The MariaDB container is running.
  bool primary = false;          // The member is Synced in a Primary Component.
  std::string uuid;              // The state UUID of the running member.
  bool excluded = false;         // A recovery continued without the node, which has not rejoined.
  bool interrupted_ddl = false;  // MariaDB stopped during a schema change.
  bool inconsistent = false;     // Galera declared the data inconsistent.
  bool arbitrator = false;       // It has no data, and `running` refers to garbd.
  bool force_sst = false;        // The data has diverged and must be replaced by a full copy.
};

/// Returns what the agent reported. The second form also sets `excluded` and `force_sst`.
RecoveredPosition recovered_position(const NodeState& node);
RecoveredPosition recovered_position(const ClusterState& state, const NodeState& node);

}  // namespace skep::coordinator
