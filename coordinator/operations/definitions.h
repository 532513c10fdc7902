// The definitions of the operations. Each kind has one file with an overload of plan(), and an
// overload of unwind() if stopping it halfway leaves something to clean up.

#pragma once

#include <optional>
#include <string>
#include <vector>

#include "coordinator/model/ledger/operation.h"
#include "coordinator/model/policy_input.h"

namespace skep::coordinator::operations {

using Steps = std::vector<Step>;

struct Plan {
  std::string title;  // "Replace sw2"
  Steps steps{};
  /// The operation may be what an unfinished operation is waiting for, or its only way out. That
  /// operation is suspended until this one has ended.
  bool is_repair = false;
  /// The operation destroys the cluster, so all unfinished operations are dropped.
  bool supersedes_all = false;
};

/// Returns the operation's steps, or why it cannot start. Agents have had time to connect.
Result<Plan> plan(const PolicyInput& input, const RestartParams& params);
Result<Plan> plan(const PolicyInput& input, const ReplaceParams& params);
Result<Plan> plan(const PolicyInput& input, const RemoveParams& params);
Result<Plan> plan(const PolicyInput& input, const ReconfigureParams& params);
Result<Plan> plan(const PolicyInput& input, const UpgradeParams& params);
Result<Plan> plan(const PolicyInput& input, const GiveDiskParams& params);
Result<Plan> plan(const PolicyInput& input, const EncryptParams& params);
Result<Plan> plan(const PolicyInput& input, const ResyncParams& params);
Result<Plan> plan(const PolicyInput& input, const RepairParams& params);
Result<Plan> plan(const PolicyInput& input, const AlterParams& params);
Result<Plan> plan(const PolicyInput& input, const SwitchoverParams& params);
Result<Plan> plan(const PolicyInput& input, const EjectParams& params);
Result<Plan> plan(const PolicyInput& input, const RotatePasswordParams& params);
Result<Plan> plan(const PolicyInput& input, const RotateParams& params);
Result<Plan> plan(const PolicyInput& input, const RestoreParams& params);
Result<Plan> plan(const PolicyInput& input, const AddReplicaParams& params);
Result<Plan> plan(const PolicyInput& input, const RemoveReplicaParams& params);
Result<Plan> plan(const PolicyInput& input, const CommandParams& params);
Result<Plan> plan(const PolicyInput& input, const SiteSwitchParams& params);
Result<Plan> plan(const PolicyInput& input, const SitePromoteParams& params);
Result<Plan> plan(const PolicyInput& input, const SiteConfirmParams& params);
Result<Plan> plan(const PolicyInput& input, const SiteStopParams& params);
Result<Plan> plan(const PolicyInput& input, const SiteResumeParams& params);

/// Returns the steps that replace the current and all later ones after a failure or an abort. They
/// undo what is reversible and finish what is not. An error means that the operation can only go
/// forward: an abort is refused, and a failed step blocks it until a later command retries.
///
/// The default needs no steps, because the engine ends the maintenance of the operation's nodes.
template <typename Params>
Result<Steps> unwind(const PolicyInput& /*input*/, const Operation& /*operation*/, const Params&) {
  return Steps{};
}
Result<Steps> unwind(const PolicyInput& input, const Operation& operation, const RestartParams&);
Result<Steps> unwind(const PolicyInput& input, const Operation& operation, const ReplaceParams&);
Result<Steps> unwind(const PolicyInput& input, const Operation& operation, const RemoveParams&);
Result<Steps> unwind(const PolicyInput& input, const Operation& operation,
                     const ReconfigureParams&);
Result<Steps> unwind(const PolicyInput& input, const Operation& operation, const UpgradeParams&);
Result<Steps> unwind(const PolicyInput& input, const Operation& operation, const RepairParams&);
Result<Steps> unwind(const PolicyInput& input, const Operation& operation, const AlterParams&);
Result<Steps> unwind(const PolicyInput& input, const Operation& operation, const RotateParams&);
Result<Steps> unwind(const PolicyInput& input, const Operation& operation, const RestoreParams&);
Result<Steps> unwind(const PolicyInput& input, const Operation& operation, const AddReplicaParams&);
Result<Steps> unwind(const PolicyInput& input, const Operation& operation, const CommandParams&);
Result<Steps> unwind(const PolicyInput& input, const Operation& operation, const SiteSwitchParams&);
Result<Steps> unwind(const PolicyInput& input, const Operation& operation,
                     const SitePromoteParams&);
Result<Steps> unwind(const PolicyInput& input, const Operation& operation,
                     const SiteConfirmParams&);

/// Each returns the operation that `skep up` needs to make the cluster match skep.yaml, if any.
/// They fail if the change is not allowed, or if the request lacks the operator's confirmation.
/// They are also called before any agent has connected, so that a refused `up` changes nothing.
Result<std::optional<OperationParams>> implied_removal(const PolicyInput& input);
Result<std::optional<OperationParams>> implied_settings_change(const PolicyInput& input);

/// Returns the ejection with which the service answers a member that has long been slow, if any.
std::optional<EjectParams> implied_ejection(const PolicyInput& input, const NodeState& slow);

}  // namespace skep::coordinator::operations
