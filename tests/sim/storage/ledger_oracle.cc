#include "tests/sim/storage/ledger_oracle.h"

#include <limits>

#include "common/check.h"

namespace skep::sim {

using coordinator::Intent;
using coordinator::IntentState;
using coordinator::Ledger;
using coordinator::LedgerEvent;

namespace {

// More than any history records: a store is read whole.
constexpr std::size_t kAll = std::numeric_limits<std::int32_t>::max();

std::unique_ptr<Ledger> ledger_with(const LedgerState& state) {
  auto made = coordinator::make_memory_ledger();
  bool done = made->put(state.facts.to_updates()).has_value();
  for (const Intent& intent : state.intents) {
    const auto id = made->begin(intent);
    done = done && id && *id == intent.id;
    if (intent.state == IntentState::Open) continue;
    done = done && made->end(intent.id, intent.state, intent.outcome).has_value();
  }
  for (const LedgerEvent& event : state.events) done = done && made->record(event).has_value();
  CHECK(done, "a ledger in memory cannot fail");
  return made;
}

}  // namespace

LedgerState state_of(const Ledger& ledger) {
  return {.facts = ledger.facts(), .intents = ledger.intents(), .events = ledger.events({}, kAll)};
}

LedgerRules::LedgerRules() : now_(coordinator::make_memory_ledger()) {}

Result<void> LedgerRules::acknowledged(Kind kind, const Write& write) {
  CHECK(!failed_, "a ledger that failed is opened again before it is written");
  if (auto done = write(*now_); !done) return done;
  unsynced_ = kind == Kind::Synced ? 0 : unsynced_ + 1;
  return {};
}

std::size_t LedgerRules::ways() const {
  return acknowledged_ways() + (failed_ ? 1 : 0);
}

LedgerState LedgerRules::way(std::size_t index) const {
  LedgerState state = state_of(*now_);
  if (index < acknowledged_ways()) {
    state.events.resize(state.events.size() - index);
    return state;
  }
  const auto with_it = ledger_with(state);
  CHECK(failed_(*with_it).has_value(), "a ledger in memory cannot fail");
  return state_of(*with_it);
}

void LedgerRules::settle(const LedgerState& found) {
  now_ = ledger_with(found);
  settle();
}

void LedgerRules::settle() {
  unsynced_ = 0;
  failed_ = nullptr;
  power_lost_ = false;
}

}  // namespace skep::sim
