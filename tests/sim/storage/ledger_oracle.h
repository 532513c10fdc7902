// LedgerRules: what a ledger holds, and what may be left of it: the durability rules of
// coordinator/model/ledger.h, as a model.
//
// Facts and intents that were acknowledged survive everything, and so does all that was written
// before them.  Events since then survive the end of the process; after a power cut a first part of
// them is there.  A write that failed is there whole, behind all others, or not at all.  What an
// opening has found stays.

#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "coordinator/model/ledger.h"

namespace skep::sim {

struct LedgerState {
  coordinator::Facts facts;
  std::vector<coordinator::Intent> intents;
  std::vector<coordinator::LedgerEvent> events;

  bool operator==(const LedgerState&) const = default;
};
LedgerState read_ledger_state(const coordinator::Ledger& ledger);

class LedgerOracle {
 public:
  using Write = std::function<Result<void>(coordinator::Ledger&)>;
  enum class Kind { Synced, Telemetry };

  LedgerOracle();

  /// All that was acknowledged, as far as it is known to be there.
  const coordinator::Ledger& current() const { return *current_; }

  /// What is wrong by itself, say the end of what was never begun, is refused and changes nothing.
  Result<void> acknowledged(Kind kind, const Write& write);
  /// The last before the ledger is opened again.
  void failed(Write write) { failed_ = std::move(write); }
  void power_lost() { power_lost_ = true; }

  /// Everything that whoever opens it may find; the first is all that was acknowledged.
  std::size_t outcome_count() const;
  LedgerState outcome(std::size_t index) const;
  /// It was opened, and this is what was found: from now on that is what there is, allowed or not.
  void on_reopened(const LedgerState& found);
  /// It was found as it was acknowledged: the first way.
  void on_reopened();

 private:
  std::size_t acknowledged_outcomes() const { return power_lost_ ? unsynced_ + 1 : 1; }

  std::unique_ptr<coordinator::Ledger> current_;
  std::size_t unsynced_ = 0;  // events, the last ones
  Write failed_;
  bool power_lost_ = false;
};

}  // namespace skep::sim
