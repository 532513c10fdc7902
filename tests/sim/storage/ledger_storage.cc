#include "tests/sim/storage/ledger_storage.h"

#include <utility>

#include "common/check.h"
#include "tests/sim/storage/lossy_vfs.h"

namespace skep::sim {

using coordinator::Intent;
using coordinator::IntentState;
using coordinator::Ledger;
using coordinator::LedgerEvent;

namespace {

using Kind = LedgerRules::Kind;
using Write = LedgerRules::Write;

Error failed_write(LedgerHome::Strike strike) {
  const bool full = strike == LedgerHome::Strike::IsFull;
  return {Code::Internal, full ? "ledger: database or disk is full" : "ledger: disk I/O error"};
}

/// How a store writes, and where it is read.
class Store {
 public:
  virtual ~Store() = default;
  virtual Result<void> write(Kind kind, const Write& write) = 0;
  virtual const Ledger& read() const = 0;
  virtual void close() = 0;
};

/// What a process holds; its end is an orderly one, unless it was killed before.
class OpenLedger : public Ledger {
 public:
  explicit OpenLedger(Store& store) : store_(store) {}
  OpenLedger(const OpenLedger&) = delete;
  OpenLedger& operator=(const OpenLedger&) = delete;
  ~OpenLedger() override { store_.close(); }

  const coordinator::Facts& facts() const override { return store_.read().facts(); }
  std::vector<Intent> intents(std::optional<coordinator::IntentKind> kind) const override {
    return store_.read().intents(kind);
  }
  std::vector<LedgerEvent> events(const NodeId& node, std::size_t last) const override {
    return store_.read().events(node, last);
  }

  Result<void> put(const coordinator::FactUpdates& facts) override {
    return store_.write(Kind::Synced, [facts](Ledger& ledger) { return ledger.put(facts); });
  }
  Result<std::int64_t> begin(const Intent& intent) override {
    auto done = store_.write(Kind::Synced, [intent](Ledger& ledger) -> Result<void> {
      auto id = ledger.begin(intent);
      if (!id) return std::move(id).error();
      return {};
    });
    if (!done) return std::move(done).error();
    return static_cast<std::int64_t>(store_.read().intents().size());
  }
  Result<void> end(std::int64_t id, IntentState state,
                   const coordinator::IntentOutcome& outcome) override {
    return store_.write(Kind::Synced,
                        [=](Ledger& ledger) { return ledger.end(id, state, outcome); });
  }
  Result<void> together(const Writes& writes) override {
    return store_.write(Kind::Synced, [writes](Ledger& ledger) { return ledger.together(writes); });
  }
  Result<void> record(const LedgerEvent& event) override {
    return store_.write(Kind::Telemetry, [event](Ledger& ledger) { return ledger.record(event); });
  }

 private:
  Store& store_;
};

class MemoryHome : public LedgerHome, private Store {
 public:
  explicit MemoryHome(Random& random) : random_(random) {}

  Result<std::unique_ptr<Ledger>> open() override {
    const std::size_t way = random_.below(rules_.ways());
    way == 0 ? rules_.settle() : rules_.settle(rules_.way(way));
    has_power_ = true;
    return std::unique_ptr<Ledger>(std::make_unique<OpenLedger>(static_cast<Store&>(*this)));
  }
  void kill() override {}
  void lose_power() override { rules_.power_lost(); }
  void arm(Strike strike) override { strike_ = strike; }
  void fill(bool full) override { full_ = full; }
  bool has_power() const override { return has_power_; }
  const Ledger& truth() const override { return rules_.now(); }

 private:
  Result<void> write(Kind kind, const Write& write) override {
    Strike strike = std::exchange(strike_, Strike::None);
    if (strike == Strike::None && full_) strike = Strike::IsFull;
    if (strike == Strike::None) return rules_.acknowledged(kind, write);
    rules_.failed(write);
    has_power_ = strike != Strike::PowerFails;
    return failed_write(strike);
  }
  const Ledger& read() const override { return rules_.now(); }
  void close() override {}

  Random& random_;
  LedgerRules rules_;
  Strike strike_ = Strike::None;
  bool full_ = false;
  bool has_power_ = true;
};

class SqliteHome : public LedgerHome, private Store {
 public:
  explicit SqliteHome(Random& random) : random_(random), disk_(random), vfs_(disk_, random) {}

  Result<std::unique_ptr<Ledger>> open() override {
    CHECK(real_ == nullptr, "one process at a time has the ledger open");
    disk_.go_on();
    auto opened = coordinator::open_sqlite_ledger(kName, vfs_.name(), random_);
    if (!opened) {
      if (opened.error().code == Code::Corrupt) broken_ = opened.error().message;
      return std::move(opened).error();
    }
    real_ = std::move(*opened);
    hold_to_the_rules();
    return std::unique_ptr<Ledger>(std::make_unique<OpenLedger>(static_cast<Store&>(*this)));
  }
  void kill() override {
    disk_.halt();
    real_.reset();
  }
  void lose_power() override {
    kill();
    disk_.lose_power();
    rules_.power_lost();
  }
  void arm(Strike strike) override {
    // A write is some six changes of files; more where the WAL is brought home.
    constexpr std::uint64_t kChanges = 9;
    disk_.arm(strike, random_.below(kChanges));
  }
  void fill(bool full) override { disk_.fill(full); }
  bool has_power() const override { return disk_.runs(); }
  const Ledger& truth() const override { return rules_.now(); }

 private:
  static constexpr const char* kName = "ledger.db";

  Result<void> write(Kind kind, const Write& write) override {
    CHECK(real_ != nullptr, "a ledger is open while it is written");
    auto done = write(*real_);
    disk_.disarm();
    if (done) {
      CHECK(rules_.acknowledged(kind, write).has_value(), "both take the same writes");
    } else {
      rules_.failed(write);
    }
    return done;
  }
  const Ledger& read() const override { return *real_; }
  void close() override { real_.reset(); }

  void hold_to_the_rules() {
    LedgerState found = state_of(*real_);
    if (!known_) {
      // A new one is somebody, whom it drew itself.
      known_ = true;
      const auto put = [&](Ledger& ledger) { return ledger.put(found.facts.to_updates()); };
      CHECK(rules_.acknowledged(Kind::Synced, put).has_value(), "a ledger in memory cannot fail");
    }
    ++held_;
    std::size_t way = 0;
    while (way < rules_.ways() && !(rules_.way(way) == found)) ++way;
    if (way == rules_.ways()) {
      broken_ = "the ledger holds " + std::to_string(found.facts.size()) + " facts, " +
                std::to_string(found.intents.size()) + " intents, " +
                std::to_string(found.events.size()) + " events: not what was acknowledged";
    }
    rules_.settle(found);
  }

  Random& random_;
  FrailDisk disk_;
  FrailVfs vfs_;
  LedgerRules rules_;
  std::unique_ptr<Ledger> real_;
  bool known_ = false;
};

}  // namespace

std::unique_ptr<LedgerHome> make_memory_home(Random& random) {
  return std::make_unique<MemoryHome>(random);
}

std::unique_ptr<LedgerHome> make_sqlite_home(Random& random) {
  return std::make_unique<SqliteHome>(random);
}

}  // namespace skep::sim
