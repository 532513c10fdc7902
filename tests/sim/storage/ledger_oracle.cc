#include "tests/sim/storage/ledger_oracle.h"

#include <limits>

#include "common/check.h"

namespace skep::sim {

using coordinator::Intent;
using coordinator::IntentState;
using coordinator::Ledger;
using coordinator::LedgerEvent;

namespace {

constexpr std::size_t kAllEvents = std::numeric_limits<std::int32_t>::max();

std::unique_ptr<Ledger> ledger_with(const LedgerState& state) {
  auto ledger = coordinator::make_memory_ledger();
  bool ok = ledger->put(state.facts.to_updates()).has_value();
  for (const Intent& intent : state.intents) {
    const auto id = ledger->begin(intent);
    ok = ok && id && *id == intent.id;
    if (intent.state == IntentState::Open) continue;
    ok = ok && ledger->end(intent.id, intent.state, intent.outcome).has_value();
  }
  for (const LedgerEvent& event : state.events) ok = ok && ledger->record(event).has_value();
  CHECK(ok, "a ledger in memory cannot fail");
  return ledger;
}

}  // namespace

LedgerState read_ledger_state(const Ledger& ledger) {
  return {.facts = ledger.facts(),
          .intents = ledger.intents(),
          .events = ledger.events({}, kAllEvents)};
}

LedgerOracle::LedgerOracle() : current_(coordinator::make_memory_ledger()) {}

Result<void> LedgerOracle::acknowledged(Kind kind, const Write& write) {
  CHECK(!failed_, "the ledger must be reopened after a failed write");
  if (auto result = write(*current_); !result) return result;
  unsynced_ = kind == Kind::Synced ? 0 : unsynced_ + 1;
  return {};
}

std::size_t LedgerOracle::outcome_count() const {
  return acknowledged_outcomes() + (failed_ ? 1 : 0);
}

LedgerState LedgerOracle::outcome(std::size_t index) const {
  LedgerState state = read_ledger_state(*current_);
  if (index < acknowledged_outcomes()) {
    state.events.resize(state.events.size() - index);
    return state;
  }
  const auto with_failed_write = ledger_with(state);
  CHECK(failed_(*with_failed_write).has_value(), "a ledger in memory cannot fail");
  return read_ledger_state(*with_failed_write);
}

void LedgerOracle::on_reopened(const LedgerState& found) {
  current_ = ledger_with(found);
  on_reopened();
}

void LedgerOracle::on_reopened() {
  unsynced_ = 0;
  failed_ = nullptr;
  power_lost_ = false;
}

}  // namespace skep::sim
