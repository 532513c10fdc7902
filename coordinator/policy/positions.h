// Census: what one node's data directory holds, as its agent told it for the epoch it promised.

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "common/ids.h"
#include "coordinator/model/cluster_state.h"
#include "coordinator/model/fleet.h"

namespace skep::coordinator {

using protocol::DataState;
using protocol::kZeroUuid;
using protocol::parse_position;
using protocol::Position;

struct RecoveredPosition {
  NodeId node;
  std::string unavailable;  // why it is not known: "sw3 is lost"; empty: it is
  DataState data = DataState::Unknown;
  bool foreign = false;  // of a state that no seed of this cluster began
  Position position;     // where data is HasState and it does not run
  /// It disowned its state for a group that had not seen all of it, and stood here (parting.h).
  std::optional<std::int64_t> ahead_of;
  Epoch promised_epoch = 0;
  bool running = false;   // its container runs
  bool primary = false;   // and is Synced in a Primary component
  std::string uuid;       // of that component
  bool excluded = false;  // by a recovery: its data is no candidate (plan_recover.h)
  bool interrupted_ddl = false;    // it ended in a schema change, which it may have or not (parting.h)
  bool force_sst = false;      // it is to join by a whole copy (parting.h)
};

RecoveredPosition recovered_position(const NodeState& node);
RecoveredPosition recovered_position(const ClusterState& state, const NodeState& node);

}  // namespace skep::coordinator
