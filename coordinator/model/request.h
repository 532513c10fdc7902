// The operation that the coordinator is asked to run, such as `skep up`, and its options.

#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "common/ids.h"
#include "common/time.h"
#include "protocol/stage.h"

namespace skep::coordinator {

/// Observe only reads the cluster's status. Watch monitors and maintains it, as `skep serve` does
/// between commands. The others are the commands of the same name. See coordinator/README.md.
enum class RunKind : std::uint8_t { Observe, Up, Down, Recover, Pause, Watch };

/// The comment of each option starts with the kinds of operation to which it applies.
struct Request {
  RunKind kind = RunKind::Observe;
  bool purge = false;      // Down: also remove the packages that Skep installed.
  bool wipe_data = false;  // Down: also delete the databases.
  Duration timeout{0};     // Observe: how long to wait for agents.
  bool watch = false;      // Observe: continue until stopped.
  /// Up: the stage at which nodes stop. Ignored once the cluster is bootstrapped.
  protocol::Stage until = protocol::Stage::Serving;
  /// Up, Recover: accept losing the transactions after this seqno, if no member has them.
  std::optional<std::int64_t> lose_after = {};
  std::vector<NodeId> missing;     // Recover: the nodes to exclude.
  std::vector<NodeId> assume_off;  // Recover: nodes that the operator confirms are off.
  std::vector<NodeId> pause;       // Pause: the nodes to pause.
  std::vector<NodeId> resume;      // Up: the nodes to resume.

  /// Returns whether the run provisions nodes and waits for them to come up.
  bool brings_up() const { return kind == RunKind::Up || kind == RunKind::Recover; }

  bool operator==(const Request&) const = default;
};

}  // namespace skep::coordinator
