// A model of the durability guarantees in coordinator/model/ledger/ledger.h.
//
// Acknowledged facts and intents survive any failure, and so does everything written before them.
// Later events survive a process crash, but only a prefix of them survives a power cut. A failed
// write is either absent, or complete and preceded by all earlier writes. Whatever is found when
// the ledger is reopened is durable.

#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "coordinator/model/ledger/ledger.h"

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

  /// Returns a ledger with all acknowledged writes.
  const coordinator::Ledger& current() const { return *current_; }

  /// Applies a successful write. An invalid one, such as ending an unknown intent, fails without
  /// effect.
  Result<void> acknowledged(Kind kind, const Write& write);
  /// Records a failed write. The ledger must be reopened before the next write.
  void failed(Write write) { failed_ = std::move(write); }
  void power_lost() { power_lost_ = true; }

  /// Enumerate the states that reopening may find. Outcome 0 is current().
  std::size_t outcome_count() const;
  LedgerState outcome(std::size_t index) const;
  /// Continues from `found`, whether or not it is an allowed outcome.
  void on_reopened(const LedgerState& found);
  /// Continues from outcome 0.
  void on_reopened();

 private:
  std::size_t acknowledged_outcomes() const { return power_lost_ ? unsynced_ + 1 : 1; }

  std::unique_ptr<coordinator::Ledger> current_;
  std::size_t unsynced_ = 0;  // Events since the last synced write.
  Write failed_;
  bool power_lost_ = false;
};

}  // namespace skep::sim
