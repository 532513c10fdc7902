#include <algorithm>
#include <functional>
#include <utility>

#include "coordinator/model/ledger/ledger.h"

namespace skep::coordinator {
namespace {

class MemoryLedger : public Ledger {
 public:
  const Facts& facts() const override { return facts_; }

  Result<void> put(const FactUpdates& updates) override {
    if (undo_) {
      FactUpdates undo = facts_.undo_of(updates);
      undo.append(*undo_);  // The oldest value of a fact wins.
      undo_ = std::move(undo);
    }
    facts_.apply(updates);
    return {};
  }

  Result<std::int64_t> begin(const Intent& intent) override {
    intents_.push_back(intent);
    intents_.back().id = static_cast<std::int64_t>(intents_.size());
    intents_.back().state = IntentState::Open;
    intents_.back().outcome = {};
    return intents_.back().id;
  }

  Result<void> end(std::int64_t id, IntentState state, const IntentOutcome& outcome) override {
    const auto found = std::ranges::find(intents_, id, &Intent::id);
    if (found == intents_.end()) {
      return Error{Code::NotFound, "no intent " + std::to_string(id)};
    }
    found->state = state;
    found->outcome = outcome;
    return {};
  }

  std::vector<Intent> intents(std::optional<IntentKind> kind) const override {
    std::vector<Intent> found;
    for (const Intent& intent : intents_) {
      if (!kind || intent.kind() == *kind) found.push_back(intent);
    }
    return found;
  }

  Result<void> transact(const Writes& writes) override {
    undo_.emplace();
    auto intents = intents_;
    Result<void> done = writes(*this);
    const FactUpdates undo = *std::exchange(undo_, std::nullopt);
    if (done) return done;
    facts_.apply(undo);
    intents_ = std::move(intents);
    return done;
  }

  Result<void> record(const LedgerEvent& event) override {
    if (static_cast<std::int64_t>(events_.size()) >= kMaxEvents) events_.erase(events_.begin());
    events_.push_back(event);
    events_.back().number = ++number_;
    return {};
  }

  std::vector<LedgerEvent> events(const NodeId& node, std::size_t last) const override {
    std::vector<LedgerEvent> found;
    for (const LedgerEvent& event : events_) {
      if (node.empty() || event.node == node) found.push_back(event);
    }
    if (found.size() > last) found.erase(found.begin(), found.end() - static_cast<long>(last));
    return found;
  }

 private:
  Facts facts_;
  std::optional<FactUpdates> undo_;  // Set during transact(): rolls back its changes to facts.
  std::vector<Intent> intents_;
  std::vector<LedgerEvent> events_;
  std::int64_t number_ = 0;
};

}  // namespace

std::unique_ptr<Ledger> make_memory_ledger() {
  return std::make_unique<MemoryLedger>();
}

}  // namespace skep::coordinator
