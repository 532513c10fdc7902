// Decides whether a machine is lost, and whether the service may replace it now. The timer and the
// calls to the provider are in core/auto_replacer.cc.
//
// Nobody confirms this decision, and the service may itself be the one that is cut off. The
// invariant is that it acts only for a majority of the nodes, and only against a machine that their
// Primary Component (the members that may commit) has already dropped. Shutting that machine out
// then costs Galera no vote. Its disk is kept, in case it has rows that the others lack.

#include "coordinator/policy/maintenance/auto_replace.h"

#include <algorithm>
#include <chrono>
#include <string>

#include "common/reasons/operations.h"
#include "common/strings.h"
#include "coordinator/model/errors.h"
#include "coordinator/model/nodes/roster.h"
#include "coordinator/model/nodes/serving.h"
#include "coordinator/policy/maintenance/pause.h"

namespace skep::coordinator {
namespace {

/// Returns whether the spare is a node already, or is a replaced machine that still keeps its data.
bool is_in_use(const PolicyInput& input, const SpareHost& spare) {
  const auto has_address = [&](const auto& machine) {
    return machine.private_address == spare.private_address;
  };
  return std::ranges::any_of(input.config.nodes, has_address) ||
         std::ranges::count(input.config.nodes, spare.address, &NodeConfig::address) > 0 ||
         std::ranges::any_of(input.state.facts.all(fact::kKeptMachine),
                             [&](const auto& kept) { return has_address(kept.second); });
}

/// `attempt` counts the replacements that could not be started, and each moves on to the next
/// spare. A host that has been a node before comes last: it may be broken, or still have its old
/// data.
const SpareHost* choose_spare(const PolicyInput& input, const std::string& zone,
                              std::size_t attempt) {
  std::vector<const SpareHost*> spares;
  for (const SpareHost& spare : input.config.auto_replace.spares) {
    if (spare.zone == zone && !is_in_use(input, spare)) spares.push_back(&spare);
  }
  const auto was_never_a_node = [&](const SpareHost* spare) {
    return std::ranges::count(input.state.get(fact::kRemovedPeers), spare->private_address,
                              &protocol::Peer::private_address) == 0;
  };
  std::ranges::stable_partition(spares, was_never_a_node);
  return spares.empty() ? nullptr : spares[attempt % spares.size()];
}

/// Returns whether an operation has stopped the node on purpose, or is adding or removing it. An
/// ejection does not count, as it stops only MariaDB, and may last for long.
bool is_subject_of_operation(const ClusterState& state, const NodeId& node) {
  return std::ranges::any_of(state.get(fact::kOperations), [&](const Operation& operation) {
    const bool changes_roster = std::holds_alternative<ReplaceParams>(operation.params) ||
                                std::holds_alternative<RemoveParams>(operation.params);
    if (changes_roster) return std::ranges::count(operation.steps, node, &Step::node) > 0;
    if (std::holds_alternative<EjectParams>(operation.params)) return false;
    return operation.steps[operation.current].node == node &&
           state.has(fact::kMaintenance.of(node));
  });
}

/// Returns whether the replacement of `gone` may suspend `operation` for the time of a full copy.
/// It may if that is blocked, probably by the lost node, or only waits for work that goes on
/// meanwhile. Any other operation soon ends or gets blocked.
bool may_suspend(const ClusterState& state, const Operation& operation, const NodeId& gone) {
  const NodeId& subject = operation.steps[operation.current].node;
  // That node would stay out of service for the whole copy, in addition to the lost one.
  const bool holds_other_node = subject != gone && state.has(fact::kMaintenance.of(subject));
  const bool only_waits = std::holds_alternative<AlterParams>(operation.params) ||
                          std::holds_alternative<CommandParams>(operation.params) ||
                          std::holds_alternative<EjectParams>(operation.params);
  return !holds_other_node && (only_waits || operation.state == OperationState::Blocked);
}

}  // namespace

bool is_gone(const PolicyInput& input, const NodeState& node) {
  // A refused node needs the operator, so it never counts as lost.
  if (node.phase == Phase::Online || node.phase == Phase::Refused) return false;
  const std::string& uuid = input.state.get(fact::kStateUuid);
  const Membership members = membership(input.fleet, uuid);
  std::size_t present = 0;
  std::size_t largest_view = 0;
  for (const NodeState& other : input.fleet.nodes) {
    const bool answers_in_primary = holds_data(other, uuid);
    if (answers_in_primary)
      largest_view = std::max<std::size_t>(largest_view, other.health->galera.size);
    if (answers_in_primary || is_arbitrating(other, members)) ++present;
  }
  // Without a majority this is an outage, or the service is on the small side of a partition.
  const bool reaches_majority = 2 * present > input.fleet.nodes.size();
  // A larger view has a member that the service cannot see. It may be this node, healthy and
  // serving, with only its agent or its link to the service down.
  const bool accounts_for_whole_view = largest_view == present;
  return reaches_majority && accounts_for_whole_view;
}

bool awaits_replacement(const PolicyInput& input, const NodeState& node) {
  const ClusterState& state = input.state;
  const bool is_running = is_gate_open(state, fact::kBootstrapGate) && !state.has(fact::kDown);
  if (!input.config.auto_replace.enabled() || !is_running) return false;
  // The silence of a node without an agent means nothing, and a paused one may be off on purpose.
  const bool should_answer = has_agent(state, node.name) && !is_paused(state, node.name);
  return should_answer && is_gone(input, node) && !is_subject_of_operation(state, node.name);
}

Result<ReplaceParams> plan_automatic_replacement(const PolicyInput& input, const NodeState& node) {
  const std::size_t limit = input.config.auto_replace.per_day;
  if (recent_replacements(input).size() >= limit) {
    return refusal(Reason::ReplacementHeld, "auto_replace.per_day allows only " +
                                                plural(limit, "replacement") + " in 24 hours");
  }
  for (const Operation& operation : input.state.get(fact::kOperations)) {
    if (may_suspend(input.state, operation, node.name)) continue;
    return refusal(Reason::ReplacementHeld, "operation " + std::to_string(operation.id) + " (" +
                                                operation.title + ") comes first");
  }
  ReplaceParams params{.nodes = {node.name}, .automatic = true};
  if (input.config.capabilities.manages_machines) return params;

  const std::string& zone = find_in_roster(input.config.nodes, node.name)->zone;
  const SpareHost* spare = choose_spare(input, zone, node.replacement.approving.failures);
  if (spare == nullptr) {
    return refusal(Reason::ReplacementHeld, "auto_replace.spares has no unused host" +
                                                (zone.empty() ? "" : " in the zone " + zone));
  }
  const bool has_one_address = spare->address == spare->private_address;
  params.addresses = {spare->address + (has_one_address ? "" : "=" + spare->private_address)};
  return params;
}

std::vector<Utc> recent_replacements(const PolicyInput& input) {
  std::vector<Utc> times = input.state.get(fact::kAutomaticReplacements);
  std::erase_if(times, [&](Utc at) { return input.now.utc - at >= std::chrono::days(1); });
  return times;
}

}  // namespace skep::coordinator
