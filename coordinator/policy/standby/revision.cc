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
  constexpr std::array kTransient{kHighestSeqno.id,     kGeneration.id,       kLastSeen.id,
                                  kLastStage.id,        kLastTask.id,         kDataCheck.id,
                                  kDataCheckHistory.id, kStepDuration.id,     kRequestNumber.id,
                                  kRequestHolder.id,    kSubmittedRequest.id, kActiveAlert.id};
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
    return node != nullptr && node->phase == Phase::Online && node->spec.sent && node->health &&
           node->health->instance == input.state.get(fact::kInstanceId) &&
           node->health->ledger == ledger_version(input.state.facts);
  };
  return 2 * std::ranges::count_if(witnesses, has_acknowledged) > std::ssize(witnesses);
}

bool may_change_machines(const PolicyInput& input) {
  return !input.config.watch.standby || !input.request.maintains() ||
         is_revision_acknowledged(input);
}

}  // namespace skep::coordinator
