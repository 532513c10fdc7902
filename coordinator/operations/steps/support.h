// Building blocks for steps.

#pragma once

#include <optional>

#include "coordinator/operations/step.h"
#include "protocol/spec/task.h"

namespace skep::coordinator::operations {

/// Returns whether the current step has written to the ledger, or has asked for an effect.
bool has_step_begun(const StepInput& input);

/// Returns whether the ledger has a task for the step's node. The node may be running it already,
/// so it is too late for any check that is meant to prevent the task.
bool is_task_assigned(const StepInput& input);

/// Returns whether something will bootstrap a cluster that is not running: this command, or a
/// recovery in progress. Otherwise a step that needs the cluster would wait forever.
bool is_cluster_starting(const StepInput& input);

/// Returns whether `skep down` has stopped the cluster, and this command does not start it.
bool stays_down(const StepInput& input);

/// Returns how far the step's node is out of service.
Maintenance maintenance_of(const StepInput& input);

/// Returns the entry that changes the maintenance state of the step's node.
Entry set_maintenance(const StepInput& input, Maintenance maintenance);

/// Returns whether kStallTimeout has passed since the step began, and since any member last
/// advanced in a join. A join takes as long as the data requires, and the other nodes may depend on
/// it.
bool has_waited_too_long(const StepInput& input);

/// Returns why waiting for `node` is pointless without the operator, or nullopt while it may still
/// come up. A node that is booting or joining gets as long as it keeps making progress.
std::optional<Error> find_stall(const StepInput& input, const NodeState& node);

/// Returns nullopt if the step's node is serving, has its task already, or has been removed.
/// Otherwise returns Wait, or Failed once the node has stalled. Returns Blocked if `skep down` has
/// stopped the cluster and this command does not start it.
std::optional<Outcome> await_serving(const StepInput& input);

/// Returns nullopt unless `skep down` has stopped the cluster. Otherwise returns Wait if this
/// command starts its nodes again, and Blocked if it does not. Only for the steps of a restore.
std::optional<Outcome> await_restart_after_down(const StepInput& input);

/// Returns Blocked, unless a lost node is holding up the rollback of settings and this command is
/// an abort. That ends the operation: the ledger has each node's settings, so `skep up` can finish.
Outcome block_or_end_rollback(const StepInput& input, Error obstacle);

/// Describes the nodes, other than the step's own, that are not serving.
struct OtherNodes {
  const NodeState* coming_up = nullptr;  // One that is making progress.
  std::optional<Error> stall{};          // Why one of them needs the operator.
};
OtherNodes check_other_nodes(const StepInput& input);

/// Returns what the fullest data volume can take before it is 85 % full.
Bytes spare_space(const Fleet& fleet);

/// Returns the entry that records how fast the current step has copied the data of its node.
Entry record_copy_rate(const StepInput& input);

/// Has the step's node run `task`, whose ID is assigned here. Returns Done once it has succeeded,
/// and Failed if it fails or has no result after `timeout`. Work that grows with the data has no
/// timeout here, because the node ends it once it stops making progress.
Outcome run_task(const StepInput& input, protocol::TaskSpec task,
                 Duration timeout = Duration::max());

}  // namespace skep::coordinator::operations
