#include "coordinator/model/cluster_state.h"

#include <algorithm>
#include <utility>

#include "common/check.h"

namespace skep::coordinator {
namespace {

bool closes(const End& end, const Intent& intent) {
  return intent.state == IntentState::Open && intent.node == end.node &&
         intent.params == end.params;
}

Result<void> write_one(Ledger& ledger, const Entry& entry) {
  if (const auto* put = std::get_if<Put>(&entry)) return ledger.put(put->facts);
  if (const auto* begin = std::get_if<Begin>(&entry)) {
    auto id = ledger.begin(begin->intent);
    return id ? Result<void>{} : Result<void>(std::move(id).error());
  }
  const End& end = std::get<End>(entry);
  const std::vector<Intent> all = ledger.intents(Intent{.params = end.params}.kind());
  const auto open =
      std::find_if(all.rbegin(), all.rend(), [&](const Intent& one) { return closes(end, one); });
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

const Intent* Record::intent(const IntentParams& params) const {
  const auto found = std::find_if(intents.rbegin(), intents.rend(), [&](const Intent& one) {
    return one.params.index() == params.index() && one.params == params;
  });
  return found == intents.rend() ? nullptr : &*found;
}

const Intent* Record::open(IntentKind kind, const NodeId& node) const {
  const auto found = std::find_if(intents.rbegin(), intents.rend(), [&](const Intent& one) {
    return one.state == IntentState::Open && one.kind() == kind && one.node == node;
  });
  return found == intents.rend() ? nullptr : &*found;
}

void Record::apply(const Entry& entry) {
  if (const auto* put = std::get_if<Put>(&entry)) {
    facts.apply(put->facts);
  } else if (const auto* begin = std::get_if<Begin>(&entry)) {
    intents.push_back(begin->intent);
  } else if (const auto* end = std::get_if<End>(&entry)) {
    const auto found = std::find_if(intents.rbegin(), intents.rend(),
                                    [&](const Intent& one) { return closes(*end, one); });
    CHECK(found != intents.rend(), "an end without its beginning");
    found->state = end->state;
    found->outcome = end->outcome;
  }
}

std::string joined(const std::vector<NodeId>& nodes) {
  std::string text;
  for (const NodeId& node : nodes) text += (text.empty() ? "" : " ") + node.value;
  return text;
}

std::vector<NodeId> installed_at(const Record& record, std::string_view address) {
  std::vector<NodeId> nodes = record.facts.nodes_with(fact::kAgentKey);
  std::erase_if(nodes, [&](const NodeId& node) {
    return record.get(fact::kPrivateAddress.of(node)) != address;
  });
  return nodes;
}

Incarnation round_of(const Record& record) {
  return record.find(fact::kIncarnation).value_or(1);
}

bool opened(const Record& record, Fact<Incarnation> gate) {
  return record.get(gate) == round_of(record);
}

bool down_begun(const Record& record) {
  return record.get(fact::kDown) == DownState::InProgress;
}

bool down_done(const Record& record) {
  return record.get(fact::kDown) == DownState::Done;
}

Record read_record(const Ledger& ledger) {
  return {.facts = ledger.facts(), .intents = ledger.intents()};
}

Result<void> write(Ledger& ledger, const std::vector<Entry>& entries) {
  // By value: a ledger may keep what failed, to try it on another.
  return ledger.together([entries](Ledger& open) -> Result<void> {
    for (const Entry& entry : entries) {
      if (auto done = write_one(open, entry); !done) return done;
    }
    return {};
  });
}

FactUpdates without_machines(const Ledger& ledger, std::span<const NodeId> nodes) {
  FactUpdates gone;
  const NodeId survivor = ledger.get(fact::kQuorumRecovery).survivor;
  for (const NodeId& node : nodes) {
    for (FactId id = 0; id < kFactCount; ++id) {
      if (kFactSchema[id].scope == FactScope::Node) gone.add({id, node.value, kUnset});
    }
    // A replacement takes over the overlay address and the roles of the old machine.
    gone.keep(fact::kNodeNumber.of(node));
    // A replacement has no Raft state to recover a quorum from.
    if (node == survivor) gone.unset(fact::kQuorumRecovery);
  }
  return gone;
}

}  // namespace skep::coordinator
