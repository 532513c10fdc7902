// The steps that bring a new machine into the cluster. The usual gates and specs do the work, and
// these steps follow it. A machine that does not come up blocks the operation, so that the operator
// can choose between repairing it and aborting.
//
// When a machine replaces an active member, Join is what allows the old one to retire. It therefore
// ends only when the new member could take the old one's place.

#include <algorithm>

#include "common/explanation.h"
#include "common/machine_name.h"
#include "common/reasons/policy.h"
#include "coordinator/model/nodes/roster.h"
#include "coordinator/model/nodes/serving.h"
#include "coordinator/operations/roster_changes.h"
#include "coordinator/operations/steps/support.h"
#include "coordinator/operations/targets.h"
#include "coordinator/policy/bringup/gate_join.h"
#include "coordinator/policy/maintenance/permit.h"
#include "coordinator/policy/spec/spec_builder.h"

namespace skep::coordinator::operations {
namespace {

/// File systems refuse writes slightly before they are completely full.
constexpr std::uint32_t kFullVolumePercent = 99;

/// The join gate compares sizes beforehand, but an SST also needs space for temporary files.
std::optional<Error> check_volume_not_full(const StepInput& input, const NodeState& node) {
  if (!node.health || is_member(input.state, node.name)) return std::nullopt;
  const auto percent = node.health->disk_percent.find("mysql");
  const auto volume = node.health->volumes.find("mysql");
  const bool is_full =
      percent != node.health->disk_percent.end() && percent->second >= kFullVolumePercent;
  if (!is_full || volume == node.health->volumes.end()) return std::nullopt;
  return refusal(Reason::DiskTooSmall,
                 node.name.value + ": the disk is too small: its mysql volume of " +
                     format_bytes(volume->second.size) + " filled up while copying the data",
                 {.fix = {"Abort, choose a larger disk, and run `skep replace " +
                          configured_name(node.name).value + "` again."}});
}

std::optional<Error> find_arrival_obstacle(const StepInput& input, const NodeState& node) {
  if (node.phase == Phase::Online) {
    if (auto full = check_volume_not_full(input, node)) return full;
    return find_stall(input, node);
  }
  if (auto stuck = stuck_error(node, input.now.tick))
    return std::move(*stuck).within(node.name.value);
  if (node.phase != Phase::Unknown || input.elapsed <= kStallTimeout) return std::nullopt;
  return Error{Code::Unavailable, node.phase_message, Reason::AwaitingProvider};
}

/// Keeps the machine running and its agent installed, for as long as it makes progress.
Outcome await_new_machine(const StepInput& input, std::string activity) {
  const MachineEffect effect{MachineEffect::Kind::Provision, input.name};
  if (auto running = require_running_cluster(input); !running) {
    if (!is_cluster_starting(input)) return Blocked{std::move(running).error()};
    return Perform{effect, "waiting for the cluster to be bootstrapped"};
  }
  auto obstacle = find_arrival_obstacle(input, *input.node);
  if (!obstacle) return Perform{effect, std::move(activity)};
  if (find_in_roster(input.config.nodes, input.name)->listing == Listing::Replacement) {
    obstacle->message += input.config.capabilities.billed
                             ? ". The new machine is billed until an abort cancels it"
                             : ". An abort removes the new machine and keeps the old one";
  }
  return Blocked{std::move(*obstacle), effect};
}

std::string describe_setup(const NodeState& node) {
  if (node.provisioning.calls.failures > 0) return node.provisioning.calls.message;
  if (node.provisioning.calls.provisioning && node.machine) return node.machine->message;
  return describe_node(node);
}

}  // namespace

/// Adds the machine to the roster, and waits until its agent is online.
Outcome provision_machine(const StepInput& input) {
  if (input.node != nullptr) {
    if (input.node->phase == Phase::Online) return Done{};
    return await_new_machine(input, describe_setup(*input.node));
  }
  for (const NodeConfig& old : input.config.nodes) {
    if (old.listing == Listing::Current && successor_name(old.name) == input.name)
      return Record{add_successor(input, std::get<ReplaceParams>(input.operation.params), old)};
  }
  // The node was deleted from skep.yaml in the meantime.
  return Failed{unknown_node_error(configured_name(input.name))};
}

/// Waits until the machine is attached to the overlay network.
Outcome prepare_machine(const StepInput& input) {
  if (input.node == nullptr) return Failed{unknown_node_error(input.name)};
  if (verified_stage(*input.node, true) >= protocol::Stage::Networked) return Done{};
  return await_new_machine(input, describe_setup(*input.node));
}

/// Waits until the new member has its data and is serving.
Outcome join_cluster(const StepInput& input) {
  if (input.node == nullptr) return Failed{unknown_node_error(input.name)};
  const NodeState& node = *input.node;
  // The ledger counts it as a member, a fresh sample shows it Synced and up to date, and all of its
  // reconcilers have confirmed their part in this run.
  const bool has_arrived = is_member(input.state, input.name) && is_known_serving(input, node) &&
                           verified_stage(node, true) == protocol::Stage::Serving;
  if (has_arrived) {
    return Done{{record_copy_rate(input)}};
  }
  const std::string& uuid = input.state.get(fact::kStateUuid);
  const Gate gate = stage_limit(input, node).gate;
  return await_new_machine(
      input,
      gate.open ? describe_not_serving(node, membership(input.fleet, uuid), uuid) : gate.message);
}

}  // namespace skep::coordinator::operations
