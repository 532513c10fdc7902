// What the coordinator is asked to do in one run, such as `skep up`, and its options.

#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "common/ids.h"
#include "common/time.h"
#include "coordinator/model/ledger/data_report.h"
#include "coordinator/model/ledger/operation.h"
#include "protocol/stage.h"

namespace skep::coordinator {

/// Observe only reads the cluster's status. Watch monitors and maintains it, as `skep serve` does
/// between commands. Operate starts, resumes or aborts an operation, and waits for its result.
/// Record stores the result of `verify --data`, `acknowledge` or `uninstall`.
/// The others are the commands of the same name. See coordinator/README.md.
enum class RunKind : std::uint8_t { Observe, Up, Down, Recover, Pause, Watch, Operate, Record };

/// The comment of each option starts with the kinds of run to which it applies.
struct Request {
  RunKind kind = RunKind::Observe;
  bool purge = false;      // Down: also remove the packages that Skep installed.
  bool wipe_data = false;  // Down: also delete the databases.
  Duration timeout{0};     // Observe, Record: how long to wait for agents.
  bool watch = false;      // Observe: continue until stopped.
  /// Up: the stage at which nodes stop. Ignored once the cluster is bootstrapped.
  protocol::Stage until = protocol::Stage::Serving;
  /// Up, Recover: accept losing the transactions after this seqno, if no member has them.
  std::optional<std::int64_t> lose_after = {};
  std::vector<NodeId> missing;     // Recover: the nodes to exclude.
  std::vector<NodeId> assume_off;  // Recover: nodes that the operator confirms are off.
  std::vector<NodeId> pause;       // Pause: the nodes to pause.
  std::vector<NodeId> resume;      // Up: the nodes to resume.
  /// Operate: the operation to start. Without this or `abort_operation`, the current one resumes.
  std::optional<OperationParams> operation = {};
  std::optional<OperationId> abort_operation = {};  // Operate: the operation to abort.
  bool rebuild = false;  // Up: first stop the cluster and erase Docker and Consul. Needs `token`.
  /// Up, Operate: unique for each command, so that a repeated request starts nothing a second time.
  std::string token = {};
  OrderApproval approved_orders = {};  // Up, Operate: the machines that may be bought.
  /// Up: the machines that are no longer in skep.yaml and that the operator agreed to destroy.
  std::vector<NodeId> confirmed_removals = {};
  bool backup_confirmed = false;  // Up: the operator has a backup, as a major upgrade requires.
  bool skip_checks = false;       // Up, Operate: do not check new hosts before installing.
  /// Record: the report to store. Without one, the recorded conditions are acknowledged.
  std::optional<DataReport> data_report = {};
  /// Record: instead, the nodes that Skep was removed from. `wipe_data` if they were erased.
  std::vector<NodeId> uninstalled = {};

  /// Returns whether the run provisions nodes and waits for them to come up.
  bool brings_up() const { return kind == RunKind::Up || kind == RunKind::Recover; }

  /// Returns whether the run looks after a running cluster, but does not bring up a stopped one.
  bool maintains() const { return kind == RunKind::Watch || kind == RunKind::Operate; }
  /// Returns whether unfinished operations make progress during the run.
  bool runs_operations() const { return kind == RunKind::Up || maintains(); }

  bool operator==(const Request&) const = default;
};

}  // namespace skep::coordinator
