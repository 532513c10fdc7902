// Tests the SQLite ledger on a disk that loses, tears and reorders unsynced writes, and checks that
// the in-memory model behaves the same way.

#include "tests/sim/storage/ledger_storage.h"

#include <gmock/gmock.h>

#include <algorithm>
#include <array>
#include <set>

#include "tests/sim/storage/lossy_vfs.h"

namespace skep::sim {
namespace ledger_storage_test {

using coordinator::IntentState;
using coordinator::Ledger;
using testing::ElementsAre;

constexpr std::uint64_t kSeeds = 120;
constexpr int kSteps = 150;

Utc at(std::uint64_t number) {
  return Utc(Duration(static_cast<std::int64_t>(number)));
}

/// Counts the situations that occurred over all seeds.
struct Coverage {
  int writes_failed = 0;
  int failed_but_persisted = 0;
  int failed_and_lost = 0;
  int events_lost = 0;
  int openings_failed = 0;
};

/// Performs random ledger writes under random faults.
class Trial {
 public:
  Trial(std::uint64_t seed, Coverage& coverage)
      : random_(seed), storage_(make_sqlite_storage(random_)), coverage_(coverage) {}

  void run() {
    for (int i = 0; i < kSteps && storage_->violation().empty(); ++i) step();
    storage_->set_full(false);
    ledger_.reset();
    storage_->lose_power();
    open();
    EXPECT_NE(ledger_, nullptr) << "the ledger must open once the faults stop";
  }
  const std::string& violation() const { return storage_->violation(); }

 private:
  void step() {
    if (ledger_ == nullptr) return open();
    switch (random_.below(24)) {
      case 0:
        return end_process([this] { storage_->kill(); });
      case 1:
        return end_process([this] { storage_->lose_power(); });
      case 2:
        return end_process([] {});
      case 3:
        return storage_->set_full(random_.one_in(2));
      case 4:
        storage_->arm(LossyDisk::Fault::PowerLoss);
        break;
      case 5:
        storage_->arm(LossyDisk::Fault::IoError);
        break;
      case 6:
        storage_->arm(LossyDisk::Fault::DiskFull);
        break;
      default:
        break;
    }
    const auto result = write();
    coverage_.writes_failed += result ? 0 : 1;
    if (!storage_->has_power()) return end_process([this] { storage_->lose_power(); });
    if (!result) end_process([this] { random_.one_in(2) ? storage_->kill() : void(); });
  }

  template <typename Action>
  void end_process(const Action& action) {
    action();
    ledger_.reset();
  }

  void open() {
    if (random_.one_in(8)) storage_->set_full(false);
    const std::size_t events = storage_->acknowledged().events({}, 1'000'000).size();
    const std::size_t synced =
        storage_->acknowledged().facts().size() + storage_->acknowledged().intents().size();
    auto opened = storage_->open();
    if (!opened) {
      ++coverage_.openings_failed;
      storage_->set_full(false);
      return;
    }
    ledger_ = std::move(*opened);
    const std::size_t events_now = ledger_->events({}, 1'000'000).size();
    const std::size_t synced_now = ledger_->facts().size() + ledger_->intents().size();
    coverage_.events_lost += events_now < events ? 1 : 0;
    coverage_.failed_but_persisted += events_now > events || synced_now > synced ? 1 : 0;
    coverage_.failed_and_lost += events_now == events && synced_now == synced ? 1 : 0;
  }

  Result<void> write() {
    const std::uint64_t number = ++writes_;
    const std::string text = std::to_string(number);
    const std::size_t intents = storage_->acknowledged().intents().size();
    const coordinator::FactUpdates facts{{coordinator::fact::kHostKey.of(NodeId(text)), text},
                                         {coordinator::fact::kSwarmId, text}};
    const coordinator::Intent intent{
        .node = NodeId("sw1"), .params = coordinator::DiskGrantIntent{text}, .at = at(number)};
    switch (random_.below(6)) {
      case 5:
        return ledger_->transact([=](Ledger& open) -> Result<void> {
          auto id = open.begin(intent);
          if (!id) return std::move(id).error();
          auto put = open.put(facts);
          return put ? open.end(*id, IntentState::Failed, {text}) : put;
        });
      case 0:
        return ledger_->put(facts);
      case 1: {
        auto id = ledger_->begin(intent);
        return id ? Result<void>{} : Result<void>(std::move(id).error());
      }
      case 2:
        if (intents == 0) break;
        return ledger_->end(1 + static_cast<std::int64_t>(random_.below(intents)),
                            IntentState::Done, {text});
      default:
        break;
    }
    return ledger_->record({.at = at(number),
                            .node = NodeId("sw2"),
                            .reconciler = "galera",
                            .kind = coordinator::EventKind::ReconcilerReady,
                            .message = std::string(random_.below(3'000), 'w') + text,
                            .duration = Duration(7)});
  }

  SeededRandom random_;
  std::unique_ptr<LedgerStorage> storage_;
  Coverage& coverage_;
  std::unique_ptr<Ledger> ledger_;
  std::uint64_t writes_ = 0;
};

TEST(SqliteOnLossyDisk, StaysDurableThroughCrashes) {
  Coverage coverage;
  for (std::uint64_t seed = 1; seed <= kSeeds; ++seed) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    Trial trial(seed, coverage);
    trial.run();
    ASSERT_EQ(trial.violation(), "");
  }
  // The test is only meaningful if the faults had an effect.
  EXPECT_GT(coverage.writes_failed, 0);
  EXPECT_GT(coverage.failed_but_persisted, 0);
  EXPECT_GT(coverage.failed_and_lost, 0);
  EXPECT_GT(coverage.events_lost, 0);
}

/// Writes a fact and five events, then cuts the power. Returns the numbers of surviving events over
/// many seeds, or an empty set if a durability guarantee was broken.
std::set<std::size_t> surviving_event_counts(std::unique_ptr<LedgerStorage> (*make)(Random&)) {
  std::set<std::size_t> counts;
  for (std::uint64_t seed = 1; seed <= 400; ++seed) {
    SeededRandom random(seed);
    const auto storage = make(random);
    auto ledger = storage->open();
    EXPECT_TRUE((*ledger)->put({{coordinator::fact::kEpoch, 1U}}));
    for (int i = 0; i < 5; ++i)
      EXPECT_TRUE((*ledger)->record({.kind = coordinator::EventKind::ReconcilerReady}));
    storage->lose_power();
    ledger->reset();
    ledger = storage->open();
    if (!storage->violation().empty() || (*ledger)->get(coordinator::fact::kEpoch) != 1) return {};
    counts.insert((*ledger)->events({}, 10).size());
  }
  return counts;
}

TEST(LedgerStorage, ModelLosesTheSameEventsAsSqlite) {
  EXPECT_THAT(surviving_event_counts(make_sqlite_storage), ElementsAre(0, 1, 2, 3, 4, 5));
  EXPECT_THAT(surviving_event_counts(make_memory_storage), ElementsAre(0, 1, 2, 3, 4, 5));
}

/// Injects `fault` into a write and reopens the ledger. Returns, over many seeds, whether the write
/// survived.
std::set<bool> failed_write_outcomes(std::unique_ptr<LedgerStorage> (*make)(Random&),
                                     LossyDisk::Fault fault) {
  std::set<bool> present;
  for (std::uint64_t seed = 1; seed <= 400; ++seed) {
    SeededRandom random(seed);
    const auto storage = make(random);
    auto ledger = storage->open();
    storage->arm(fault);
    if ((*ledger)->put({{coordinator::fact::kEpoch, 1U}})) continue;
    storage->has_power() ? storage->kill() : storage->lose_power();
    ledger->reset();
    ledger = storage->open();
    if (!storage->violation().empty()) return {};
    present.insert((*ledger)->has(coordinator::fact::kEpoch));
  }
  return present;
}

TEST(LedgerStorage, FailedWriteMaySurviveInBothModelAndSqlite) {
  for (const auto fault : {LossyDisk::Fault::PowerLoss, LossyDisk::Fault::IoError}) {
    EXPECT_THAT(failed_write_outcomes(make_sqlite_storage, fault), ElementsAre(false, true));
    EXPECT_THAT(failed_write_outcomes(make_memory_storage, fault), ElementsAre(false, true));
  }
}

TEST(SqliteOnLossyDisk, CreationIsAtomic) {
  int cut = 0;
  for (std::uint64_t seed = 1; seed <= 400; ++seed) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    SeededRandom random(seed);
    const auto storage = make_sqlite_storage(random);
    storage->arm(LossyDisk::Fault::PowerLoss);
    auto first = storage->open();
    if (!storage->has_power()) {
      ++cut;
      storage->lose_power();
    }
    if (first) first->reset();
    const auto reopened = storage->open();
    ASSERT_TRUE(reopened) << reopened.error().message;
    EXPECT_EQ(storage->violation(), "");
    EXPECT_EQ((*reopened)->get(coordinator::fact::kClusterId).value.size(), 16U);
    EXPECT_EQ((*reopened)->get(coordinator::fact::kTerm), 1U);
  }
  EXPECT_GT(cut, 100);
}

TEST(SqliteOnLossyDisk, IsDeterministic) {
  std::array<std::string, 2> files;
  for (std::string& bytes : files) {
    SeededRandom random(7);
    LossyDisk disk(random);
    const LossyVfs vfs(disk, random);
    auto ledger = coordinator::open_sqlite_ledger("ledger.db", vfs.name(), random);
    ASSERT_TRUE((*ledger)->put({{coordinator::fact::kEpoch, 1U}}));
    ASSERT_TRUE((*ledger)->record({.kind = coordinator::EventKind::ReconcilerReady}));
    for (const char* name : {"ledger.db", "ledger.db-wal"}) {
      const auto file = disk.find(name);
      ASSERT_TRUE(file) << name;
      bytes += disk.read(*file, 0, disk.size(*file));
    }
  }
  const auto differs = std::ranges::mismatch(files[0], files[1]).in1 - files[0].begin();
  EXPECT_TRUE(files[0] == files[1]) << "from byte " << differs;
}

TEST(LossyDisk, KeepsSyncedWritesAndMayLoseOthers) {
  std::set<std::string> contents;
  for (std::uint64_t seed = 1; seed <= 200; ++seed) {
    SeededRandom random(seed);
    LossyDisk disk(random);
    LossyDisk::File file = 0;
    ASSERT_EQ(disk.create("a", file), LossyDisk::IoStatus::Done);
    ASSERT_EQ(disk.write(file, 0, "old "), LossyDisk::IoStatus::Done);
    ASSERT_EQ(disk.sync(file), LossyDisk::IoStatus::Done);
    ASSERT_EQ(disk.sync_directory(), LossyDisk::IoStatus::Done);
    ASSERT_EQ(disk.write(file, 0, "new "), LossyDisk::IoStatus::Done);
    ASSERT_EQ(disk.write(file, 4, "end"), LossyDisk::IoStatus::Done);
    EXPECT_EQ(disk.read(file, 0, 99), "new end");

    disk.lose_power();
    disk.resume();

    ASSERT_TRUE(disk.find("a"));
    contents.insert(std::string(disk.read(file, 0, 99)));
  }
  EXPECT_EQ(contents, (std::set<std::string>{"old ", "new ", "old end", "new end"}));
}

TEST(LossyDisk, MayLoseUnsyncedFile) {
  std::set<bool> present;
  for (std::uint64_t seed = 1; seed <= 50; ++seed) {
    SeededRandom random(seed);
    LossyDisk disk(random);
    LossyDisk::File file = 0;
    ASSERT_EQ(disk.create("a", file), LossyDisk::IoStatus::Done);
    disk.lose_power();
    present.insert(disk.find("a").has_value());
  }
  EXPECT_EQ(present, (std::set<bool>{false, true}));
}

}  // namespace ledger_storage_test
}  // namespace skep::sim
