// Decides which changes to the ledger a standby must not miss, and when the nodes protect one.
//
// A standby takes over with a copy of the ledger, which may lag. Each lasting change raises the
// ledger's revision, which the agents store. An agent refuses a takeover from a copy that is older
// than what it has stored, and a takeover needs most of the witnesses (the nodes of the cluster).
//
// Two majorities share a node, as in Raft's election restriction. So the invariant is: once most
// witnesses have stored a revision, every later takeover includes it.

#include "coordinator/policy/standby/revision.h"

#include <algorithm>
#include <array>

#include "coordinator/model/nodes/roster.h"

namespace skep::coordinator {

protocol::LedgerVersion ledger_version(const Facts& facts) {
  return {facts.get(fact::kTerm), facts.get(fact::kRevision)};
}

bool is_lasting(FactId fact) {
  using namespace fact;
  // If these raised the revision, the copy of a busy cluster would hardly ever be current. The
  // high-water mark is safe to miss, because each agent keeps its own.
  constexpr std::array kTransient{kHighestSeqno.id,     kGeneration.id,       kLastSeen.id,
                                  kLastStage.id,        kLastTask.id,         kDataCheck.id,
                                  kDataCheckHistory.id, kStepDuration.id,     kRequestNumber.id,
                                  kRequestHolder.id,    kSubmittedRequest.id, kActiveAlert.id,
                                  kConditionAges.id,    kTrendHistory.id,     kAvailability.id};
  return std::ranges::count(kTransient, fact) == 0;
}

bool has_lasting_change(const std::vector<Entry>& entries) {
  return std::ranges::any_of(entries, [](const Entry& entry) {
    const auto* put = std::get_if<Put>(&entry);
    return put == nullptr || std::ranges::any_of(put->facts, is_lasting, &FactUpdate::id);
  });
}

std::vector<NodeId> witness_nodes(const ClusterState& state) {
  std::vector<NodeId> nodes = state.facts.nodes_with(fact::kAgentKey);
  std::erase_if(nodes, [&](const NodeId& node) {
    return !has_agent(state, node) || is_detached(state, node) ||
           state.has(fact::kExcluded.of(node));
  });
  return nodes;
}

bool is_revision_acknowledged(const PolicyInput& input) {
  const std::vector<NodeId> witnesses = witness_nodes(input.state);
  const auto has_acknowledged = [&](const NodeId& name) {
    const NodeState* node = input.fleet.find(name);
    const bool is_connected =
        node != nullptr && node->phase == Phase::Online && node->spec.sent && node->health;
    // Two copies of a ledger can have the same term and revision. Only the instance differs.
    return is_connected && node->health->instance == input.state.get(fact::kInstanceId) &&
           node->health->ledger == ledger_version(input.state.facts);
  };
  return 2 * std::ranges::count_if(witnesses, has_acknowledged) > std::ssize(witnesses);
}

bool may_change_machines(const PolicyInput& input) {
  // Otherwise the service could record an order, send it and be cut off. A standby whose copy lacks
  // the order would take over, and its ledger would not know of the machine. `skep up` does not
  // wait: when it orders the first machines, there is no node to acknowledge anything.
  const bool needs_acknowledgment = input.config.watch.standby && input.request.maintains();
  return !needs_acknowledgment || is_revision_acknowledged(input);
}

}  // namespace skep::coordinator
