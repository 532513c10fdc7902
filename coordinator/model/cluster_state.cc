#include "coordinator/model/cluster_state.h"

#include <algorithm>
#include <charconv>
#include <utility>

#include "common/check.h"

namespace skep::coordinator {
namespace {

template <typename Number>
Number parse(const std::string& text, Number otherwise) {
  Number value = otherwise;
  const auto [end, fault] = std::from_chars(text.data(), text.data() + text.size(), value);
  return fault == std::errc{} && end == text.data() + text.size() ? value : otherwise;
}

Result<void> write_one(Ledger& ledger, const Entry& entry) {
  if (const auto* put = std::get_if<Put>(&entry)) return ledger.put(put->facts);
  if (const auto* begin = std::get_if<Begin>(&entry)) {
    auto id = ledger.begin(begin->intent);
    return id ? Result<void>{} : Result<void>(std::move(id).error());
  }
  const End& end = std::get<End>(entry);
  const std::vector<Intent> all = ledger.intents(end.kind);
  const auto open = std::find_if(all.rbegin(), all.rend(), [&](const Intent& one) {
    return one.node == end.node && one.detail == end.detail && one.state == IntentState::Begun;
  });
  if (open == all.rend()) {
    return Error{Code::Internal, "ledger: no open intent " + end.kind + " " + end.detail};
  }
  return ledger.end(open->id, end.state, end.result);
}

}  // namespace

const std::string& Record::fact(std::string_view name) const {
  static const std::string none;
  const auto found = facts.find(name);
  return found == facts.end() ? none : found->second;
}

std::uint64_t Record::number(std::string_view name, std::uint64_t otherwise) const {
  return parse<std::uint64_t>(fact(name), otherwise);
}

std::int64_t Record::position(std::string_view name) const {
  return parse<std::int64_t>(fact(name), -1);
}

const Intent* Record::intent(std::string_view kind, std::string_view detail) const {
  const auto found = std::find_if(intents.rbegin(), intents.rend(), [&](const Intent& one) {
    return one.kind == kind && one.detail == detail;
  });
  return found == intents.rend() ? nullptr : &*found;
}

const Intent* Record::open(std::string_view kind, const NodeId& node) const {
  const auto found = std::find_if(intents.rbegin(), intents.rend(), [&](const Intent& one) {
    return one.state == IntentState::Begun && one.kind == kind && one.node == node;
  });
  return found == intents.rend() ? nullptr : &*found;
}

void Record::apply(const Entry& entry) {
  if (const auto* put = std::get_if<Put>(&entry)) {
    for (const auto& [name, value] : put->facts) facts[name] = value;
  } else if (const auto* begin = std::get_if<Begin>(&entry)) {
    intents.push_back(begin->intent);
  } else if (const auto* end = std::get_if<End>(&entry)) {
    const auto found = std::find_if(intents.rbegin(), intents.rend(), [&](const Intent& one) {
      return one.kind == end->kind && one.node == end->node && one.detail == end->detail &&
             one.state == IntentState::Begun;
    });
    CHECK(found != intents.rend(), "an end without its beginning");
    found->state = end->state;
    found->result = end->result;
  }
}

std::string of_node(const NodeId& node, std::string_view what) {
  constexpr std::string_view kHead = "node/";
  std::string name(kHead.size() + node.value.size() + 1 + what.size(), '/');
  kHead.copy(name.data(), kHead.size());
  node.value.copy(name.data() + kHead.size(), node.value.size());
  what.copy(name.data() + name.size() - what.size(), what.size());
  return name;
}

std::string joined(const std::vector<NodeId>& nodes) {
  std::string text;
  for (const NodeId& node : nodes) text += (text.empty() ? "" : " ") + node.value;
  return text;
}

std::vector<NodeId> installed_at(const Record& record, std::string_view address) {
  constexpr std::string_view kHead = "node/";
  constexpr std::string_view kTail = "/agent_key";
  std::vector<NodeId> nodes;
  for (const auto& [name, key] : record.facts) {
    if (!name.starts_with(kHead) || !name.ends_with(kTail) || key.empty()) continue;
    NodeId node(name.substr(kHead.size(), name.size() - kHead.size() - kTail.size()));
    if (record.fact(of_node(node, "private_address")) == address) nodes.push_back(std::move(node));
  }
  std::ranges::sort(nodes);
  return nodes;
}

std::uint64_t round_of(const Record& record) {
  return record.number("round", 1);
}

std::string round_detail(const Record& record) {
  return "round " + std::to_string(round_of(record));
}

bool opened(const Record& record, std::string_view gate) {
  return record.number(std::string("gate/").append(gate)) == round_of(record);
}

bool down_begun(const Record& record) {
  return record.fact("down") == "begun";
}
bool down_done(const Record& record) {
  return record.fact("down") == "done";
}

Record read_record(const Ledger& ledger) {
  const auto facts = ledger.facts("");
  return {.facts = {facts.begin(), facts.end()}, .intents = ledger.intents()};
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

std::map<std::string, std::string> without_machines(const Ledger& ledger,
                                                    std::span<const NodeId> nodes) {
  std::map<std::string, std::string> gone;
  const std::string regain = ledger.fact("regain").value_or("");
  for (const NodeId& node : nodes) {
    for (const auto& [fact, value] : ledger.facts(of_node(node, ""))) gone[fact] = "";
    // Whoever comes in its place is at its address, and serves as it did.
    gone.erase(of_node(node, "number"));
    // Another machine has nothing from which it could go on alone.
    if (regain.ends_with(" " + node.value)) gone["regain"] = "";
  }
  return gone;
}

}  // namespace skep::coordinator
