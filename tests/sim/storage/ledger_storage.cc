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

using Kind = LedgerOracle::Kind;
using Write = LedgerOracle::Write;

Error failed_write(LedgerStorage::Fault fault) {
  const bool full = fault == LedgerStorage::Fault::DiskFull;
  return {Code::Internal, full ? "ledger: database or disk is full" : "ledger: disk I/O error"};
}

/// The backend of an OpenLedger.
class Store {
 public:
  virtual ~Store() = default;
  virtual Result<void> write(Kind kind, const Write& write) = 0;
  virtual const Ledger& read() const = 0;
  virtual void close() = 0;
};

/// One process's handle. Destroying it closes the store cleanly, unless the process was killed.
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
    auto result = store_.write(Kind::Synced, [intent](Ledger& ledger) -> Result<void> {
      auto id = ledger.begin(intent);
      if (!id) return std::move(id).error();
      return {};
    });
    if (!result) return std::move(result).error();
    return static_cast<std::int64_t>(store_.read().intents().size());
  }
  Result<void> end(std::int64_t id, IntentState state,
                   const coordinator::IntentOutcome& outcome) override {
    return store_.write(Kind::Synced,
                        [=](Ledger& ledger) { return ledger.end(id, state, outcome); });
  }
  Result<void> transact(const Writes& writes) override {
    return store_.write(Kind::Synced, [writes](Ledger& ledger) { return ledger.transact(writes); });
  }
  Result<void> record(const LedgerEvent& event) override {
    return store_.write(Kind::Telemetry, [event](Ledger& ledger) { return ledger.record(event); });
  }

 private:
  Store& store_;
};

class MemoryStorage : public LedgerStorage, private Store {
 public:
  explicit MemoryStorage(Random& random) : random_(random) {}

  Result<std::unique_ptr<Ledger>> open() override {
    const std::size_t index = random_.below(oracle_.outcome_count());
    index == 0 ? oracle_.on_reopened() : oracle_.on_reopened(oracle_.outcome(index));
    has_power_ = true;
    return std::unique_ptr<Ledger>(std::make_unique<OpenLedger>(static_cast<Store&>(*this)));
  }
  void kill() override {}
  void lose_power() override { oracle_.power_lost(); }
  void arm(Fault fault) override { fault_ = fault; }
  void set_full(bool full) override { full_ = full; }
  bool has_power() const override { return has_power_; }
  const Ledger& acknowledged() const override { return oracle_.current(); }

 private:
  Result<void> write(Kind kind, const Write& write) override {
    Fault fault = std::exchange(fault_, Fault::None);
    if (fault == Fault::None && full_) fault = Fault::DiskFull;
    if (fault == Fault::None) return oracle_.acknowledged(kind, write);
    oracle_.failed(write);
    has_power_ = fault != Fault::PowerLoss;
    return failed_write(fault);
  }
  const Ledger& read() const override { return oracle_.current(); }
  void close() override {}

  Random& random_;
  LedgerOracle oracle_;
  Fault fault_ = Fault::None;
  bool full_ = false;
  bool has_power_ = true;
};

class SqliteStorage : public LedgerStorage, private Store {
 public:
  explicit SqliteStorage(Random& random) : random_(random), disk_(random), vfs_(disk_, random) {}

  Result<std::unique_ptr<Ledger>> open() override {
    CHECK(real_ == nullptr, "the ledger is already open");
    disk_.resume();
    auto opened = coordinator::open_sqlite_ledger(kName, vfs_.name(), random_);
    if (!opened) {
      if (opened.error().code == Code::Corrupt) violation_ = opened.error().message;
      return std::move(opened).error();
    }
    real_ = std::move(*opened);
    check_against_oracle();
    return std::unique_ptr<Ledger>(std::make_unique<OpenLedger>(static_cast<Store&>(*this)));
  }
  void kill() override {
    disk_.halt();
    real_.reset();
  }
  void lose_power() override {
    kill();
    disk_.lose_power();
    oracle_.power_lost();
  }
  void arm(Fault fault) override {
    // A ledger write takes about six disk operations, and more with a WAL checkpoint.
    constexpr std::uint64_t kMaxDiskOperations = 9;
    disk_.arm(fault, random_.below(kMaxDiskOperations));
  }
  void set_full(bool full) override { disk_.set_full(full); }
  bool has_power() const override { return disk_.is_running(); }
  const Ledger& acknowledged() const override { return oracle_.current(); }

 private:
  static constexpr const char* kName = "ledger.db";

  Result<void> write(Kind kind, const Write& write) override {
    CHECK(real_ != nullptr, "the ledger is not open");
    auto result = write(*real_);
    disk_.disarm();
    if (result) {
      CHECK(oracle_.acknowledged(kind, write).has_value(),
            "the oracle rejected a write that SQLite accepted");
    } else {
      oracle_.failed(write);
    }
    return result;
  }
  const Ledger& read() const override { return *real_; }
  void close() override { real_.reset(); }

  void check_against_oracle() {
    LedgerState found = read_ledger_state(*real_);
    if (!initialized_) {
      // A new ledger generates its own identity, which the oracle has to learn.
      initialized_ = true;
      const auto put = [&](Ledger& ledger) { return ledger.put(found.facts.to_updates()); };
      CHECK(oracle_.acknowledged(Kind::Synced, put).has_value(), "a ledger in memory cannot fail");
    }
    ++oracle_checks_;
    std::size_t index = 0;
    while (index < oracle_.outcome_count() && !(oracle_.outcome(index) == found)) ++index;
    if (index == oracle_.outcome_count()) {
      violation_ = "the ledger holds " + std::to_string(found.facts.size()) + " facts, " +
                   std::to_string(found.intents.size()) + " intents, " +
                   std::to_string(found.events.size()) +
                   " events, which does not match the acknowledged writes";
    }
    oracle_.on_reopened(found);
  }

  Random& random_;
  LossyDisk disk_;
  LossyVfs vfs_;
  LedgerOracle oracle_;
  std::unique_ptr<Ledger> real_;
  bool initialized_ = false;
};

}  // namespace

std::unique_ptr<LedgerStorage> make_memory_storage(Random& random) {
  return std::make_unique<MemoryStorage>(random);
}

std::unique_ptr<LedgerStorage> make_sqlite_storage(Random& random) {
  return std::make_unique<SqliteStorage>(random);
}

}  // namespace skep::sim
