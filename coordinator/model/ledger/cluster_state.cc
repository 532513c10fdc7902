#include "coordinator/model/ledger/cluster_state.h"

#include <algorithm>
#include <utility>

#include "common/check.h"

namespace skep::coordinator {
namespace {

bool closes(const End& end, const Intent& intent) {
  return intent.state == IntentState::Open && intent.node == end.node &&
         intent.params == end.params;
}

Result<void> write_entry(Ledger& ledger, const Entry& entry) {
  if (const auto* put = std::get_if<Put>(&entry)) return ledger.put(put->facts);
  if (const auto* begin = std::get_if<Begin>(&entry)) {
    auto id = ledger.begin(begin->intent);
    return id ? Result<void>{} : Result<void>(std::move(id).error());
  }
  const End& end = std::get<End>(entry);
  const std::vector<Intent> all = ledger.intents(Intent{.params = end.params}.kind());
  const auto open = std::find_if(all.rbegin(), all.rend(),
                                 [&](const Intent& candidate) { return closes(end, candidate); });
  if (open == all.rend()) return Error{Code::Internal, "ledger: no open intent to close"};
  return ledger.end(open->id, end.state, end.outcome);
}

}  // namespace

End End::done(const Intent& intent, std::string message) {
  return {intent.node, intent.params, IntentState::Done, {.message = std::move(message)}};
}

End End::failed(const Intent& intent, std::string message) {
  return {intent.node, intent.params, IntentState::Failed, {.message = std::move(message)}};
}

const Intent* ClusterState::intent(const IntentParams& params) const {
  const auto found = std::find_if(intents.rbegin(), intents.rend(), [&](const Intent& candidate) {
    return candidate.params.index() == params.index() && candidate.params == params;
  });
  return found == intents.rend() ? nullptr : &*found;
}

const Intent* ClusterState::open(IntentKind kind, const NodeId& node) const {
  const auto found = std::find_if(intents.rbegin(), intents.rend(), [&](const Intent& candidate) {
    return candidate.state == IntentState::Open && candidate.kind() == kind &&
           candidate.node == node;
  });
  return found == intents.rend() ? nullptr : &*found;
}

void ClusterState::apply(const Entry& entry) {
  if (const auto* put = std::get_if<Put>(&entry)) {
    facts.apply(put->facts);
  } else if (const auto* begin = std::get_if<Begin>(&entry)) {
    intents.push_back(begin->intent);
  } else if (const auto* end = std::get_if<End>(&entry)) {
    const auto found = std::find_if(intents.rbegin(), intents.rend(), [&](const Intent& candidate) {
      return closes(*end, candidate);
    });
    CHECK(found != intents.rend(), "no open intent to close");
    found->state = end->state;
    found->outcome = end->outcome;
  }
}

std::string join_names(const std::vector<NodeId>& nodes) {
  std::string text;
  for (const NodeId& node : nodes) text += (text.empty() ? "" : " ") + node.value;
  return text;
}

std::vector<NodeId> enrolled_nodes_at(const ClusterState& state, std::string_view address) {
  std::vector<NodeId> nodes = state.facts.nodes_with(fact::kAgentKey);
  std::erase_if(nodes, [&](const NodeId& node) {
    return state.get(fact::kPrivateAddress.of(node)) != address;
  });
  return nodes;
}

bool has_agent(const ClusterState& state, const NodeId& node) {
  return state.has(fact::kAgentKey.of(node)) && !state.has(fact::kUninstalled.of(node));
}

Incarnation current_incarnation(const ClusterState& state) {
  return state.find(fact::kIncarnation).value_or(1);
}

bool is_gate_open(const ClusterState& state, Fact<Incarnation> gate) {
  return state.get(gate) == current_incarnation(state);
}

bool is_down_in_progress(const ClusterState& state) {
  return state.get(fact::kDown) == DownState::InProgress;
}

bool is_down_complete(const ClusterState& state) {
  return state.get(fact::kDown) == DownState::Done;
}

const Operation* current_node_operation(const ClusterState& state) {
  const Operation* current = current_operation(state);
  const bool by_command =
      current != nullptr && std::holds_alternative<CommandParams>(current->params);
  return by_command ? nullptr : current;
}

const Operation* current_operation(const ClusterState& state) {
  const std::vector<Operation>& unfinished = state.get(fact::kOperations);
  return unfinished.empty() ? nullptr : &unfinished.back();
}

ClusterState read_cluster_state(const Ledger& ledger) {
  return {.facts = ledger.facts(), .intents = ledger.intents()};
}

Result<void> write(Ledger& ledger, const std::vector<Entry>& entries) {
  // Capture by value: a failed transaction may be retried later on a reopened ledger.
  return ledger.transact([entries](Ledger& open) -> Result<void> {
    for (const Entry& entry : entries) {
      RETURN_IF_ERROR(write_entry(open, entry));
    }
    return {};
  });
}

std::uint64_t next_task_id(const ClusterState& state) {
  // A restored ledger may not know the last ID. The generation is a safe lower bound, because it
  // is raised above any that an agent has seen.
  return std::max(state.get(fact::kLastTask), state.get(fact::kGeneration)) + 1;
}

}  // namespace skep::coordinator
