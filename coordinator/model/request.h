// What one run of the coordinator is asked to do.

#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "common/ids.h"
#include "common/time.h"
#include "protocol/stage.h"

namespace skep::coordinator {

/// Watch: what stands is kept as it is, for good; nothing is ordered or installed.  An outage of
/// all is recovered where the YAML allows it.
enum class OperationKind : std::uint8_t { Observe, Up, Down, Recover, Pause, Watch };

struct Request {
  OperationKind kind = OperationKind::Observe;
  bool purge = false;
  bool wipe_data = false;
  Duration timeout{0};  // Look: how long to wait for agents to speak before the view is given
  bool watch = false;    // Look: goes on until `stop`, as Aim::Watch always does
  /// Up: nodes go no further.  A cluster that was seeded is not held back by it.
  protocol::Stage until = protocol::Stage::Serving;
  /// Up, Recover: what was committed after this seqno is given up, where no member holds it any
  /// more.
  std::optional<std::int64_t> lose_after = {};
  /// Recover: goes on without these; and a person vouches that these are off.
  std::vector<NodeId> missing;
  std::vector<NodeId> assume_off;
  std::vector<NodeId> pause;   // Pause: these are not touched from here on
  std::vector<NodeId> resume;  // Up: these are taken up again

  /// Nodes climb; a recovery ends as `up` does.
  bool brings_up() const { return kind == OperationKind::Up || kind == OperationKind::Recover; }

  bool operator==(const Request&) const = default;
};

}  // namespace skep::coordinator
