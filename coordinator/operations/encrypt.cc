// `skep disk encrypt`: gives existing nodes encrypted data disks, one at a time.
//
// A disk is not encrypted in place: the header needs space that the volumes already use. The node
// gives up its data as in a resync, wipes the disk, and then comes up as with a new one. All nodes
// try the tools and the Tang servers first, so that none finds out only when its disk is empty.
//
// An abort needs no unwinding. Once WipeDisk has run, the agent continues by itself. It needs a
// coordinator only for the recovery passphrase, which comes with any spec.

#include "common/explanation.h"
#include "common/reasons/storage.h"
#include "coordinator/model/limits.h"
#include "coordinator/operations/definitions.h"
#include "coordinator/operations/steps/support.h"
#include "coordinator/operations/targets.h"
#include "coordinator/policy/maintenance/permit.h"
#include "coordinator/policy/maintenance/wipe.h"

namespace skep::coordinator::operations {
namespace {

/// Each Tang server may take half a minute to fail.
constexpr Duration kEncryptionTrialTimeout{360'000};

}  // namespace

Result<Plan> plan(const PolicyInput& input, const EncryptParams& params) {
  using enum StepKind;
  RETURN_IF_ERROR(require_running_cluster(input));
  if (input.config.disk.encryption.mode == protocol::Encryption::None) {
    return refusal(Reason::CannotEncryptDisk, "the cluster has no setting for encryption",
                   {.fix = {"Set disks.encryption in skep.yaml, and run `skep up` first."}});
  }
  ASSIGN_OR_RETURN(auto nodes, rolling_order(input, params.nodes));
  std::erase_if(nodes,
                [&](const NodeId& name) { return input.fleet.find(name)->has_encrypted_disk(); });
  if (nodes.empty()) return refusal(Reason::CannotEncryptDisk, "the disks are encrypted already");

  Plan result{.title = "Encrypt the disks of " + join_names(nodes)};
  for (const NodeId& node : nodes) {
    const NodeState& state = *input.fleet.find(node);
    // Nothing shows that the others have all transactions of a member that is down.
    if (!is_known_serving(input, state)) {
      return refusal(Reason::CannotEncryptDisk, node.value + " is not serving. No disk was changed",
                     {.fix = {"skep why " + node.value}});
    }
    RETURN_IF_ERROR(check_can_wipe(input, state));
    RETURN_IF_ERROR(check_data_will_fit(input.config.disk, state));
    append_steps(result.steps, node, {TryEncryption});
  }
  for (const NodeId& node : nodes) {
    // The first trial may be hours old by then.
    if (node != nodes.front()) append_steps(result.steps, node, {TryEncryption});
    append_steps(result.steps, node, {Reserve, Drain, Stop, WipeDisk, AwaitWipe, Start});
  }
  return result;
}

/// This is the last step in which the member still runs, and so can be compared with the others.
Outcome try_encryption(const StepInput& input) {
  if (input.node != nullptr) {
    if (auto same = check_has_not_diverged(input.state, input.node->name); !same)
      return Failed{std::move(same).error()};
  }
  return run_task(input, {.kind = protocol::TaskKind::TryEncryption}, kEncryptionTrialTimeout);
}

/// Waits until the agent has claimed the disk again. Overwriting a large one takes hours.
Outcome await_wipe(const StepInput& input) {
  if (input.node == nullptr || input.node->has_encrypted_disk()) return Done{};
  const NodeState& node = *input.node;
  if (node.phase != Phase::Online && input.now.tick - node.phase_since <= kEnrollTimeout)
    return Wait{"rebooting"};
  const ReconcilerStatus* wipe = node.reconciler(protocol::reconciler::kWipe);
  const bool is_working = node.phase == Phase::Online && wipe != nullptr &&
                          wipe->report.state == protocol::ReconcilerState::Working;
  if (is_working) return Wait{wipe->report.message};
  if (auto stall = find_stall(input, node)) return Failed{std::move(*stall)};
  return Wait{""};
}

}  // namespace skep::coordinator::operations
