#include "coordinator/model/ledger/ledger.h"

#include <gmock/gmock.h>
#include <sqlite3.h>
#include <sys/stat.h>

#include "common/files.h"
#include "common/reasons/state.h"
#include "coordinator/render/errors.h"
#include "tests/support/temp_directory.h"

namespace skep::coordinator {
namespace ledger_test {

using testing::HasSubstr;
using testing::SizeIs;
using testing::UnorderedElementsAre;

class LedgerTest : public testing::TestWithParam<bool> {
 protected:
  std::string path() const { return directory.path() + "/ledger.db"; }
  std::unique_ptr<Ledger> open() {
    if (!GetParam()) return make_memory_ledger();
    auto ledger = open_sqlite_ledger(path());
    EXPECT_TRUE(ledger) << ledger.error().message;
    return std::move(*ledger);
  }
  test::TempDirectory directory;
};

INSTANTIATE_TEST_SUITE_P(Each, LedgerTest, testing::Bool(), [](const auto& kind) {
  return std::string(kind.param ? "Sqlite" : "Memory");
});

TEST_P(LedgerTest, SetsOverwritesAndRemovesFacts) {
  const auto ledger = open();
  ASSERT_TRUE(ledger->put({{fact::kEpoch, 3U},
                           {fact::kAgentKey.of(NodeId("sw1")), "k1"},
                           {fact::kAgentKey.of(NodeId("sw2")), "k2"}}));
  ASSERT_TRUE(ledger->put({{fact::kEpoch, 4U}}));

  EXPECT_EQ(ledger->get(fact::kEpoch), 4U);
  EXPECT_FALSE(ledger->has(fact::kStateUuid));
  EXPECT_EQ(ledger->get(fact::kAgentKey.of(NodeId("sw1"))), "k1");

  ASSERT_TRUE(ledger->put({{fact::kAgentKey.of(NodeId("sw1")), kUnset}}));
  EXPECT_THAT(ledger->facts().nodes_with(fact::kAgentKey), UnorderedElementsAre(NodeId("sw2")));
}

TEST_P(LedgerTest, OpensAndClosesAnIntent) {
  const auto ledger = open();
  const auto id = ledger->begin({.node = NodeId("sw1"), .params = BootstrapIntent{.epoch = 1}});
  ASSERT_TRUE(id);
  ASSERT_TRUE(ledger->end(*id, IntentState::Done, {.message = "uuid"}));

  const auto intents = ledger->intents(IntentKind::Bootstrap);
  ASSERT_THAT(intents, SizeIs(1));
  EXPECT_EQ(intents[0].state, IntentState::Done);
  EXPECT_EQ(intents[0].as<BootstrapIntent>().epoch, 1U);
  EXPECT_EQ(intents[0].outcome.message, "uuid");
  EXPECT_THAT(ledger->intents(IntentKind::Provision), SizeIs(0));
  EXPECT_EQ(ledger->end(99, IntentState::Done, {}).error().code, Code::NotFound);
}

TEST_P(LedgerTest, TransactionsAreAtomic) {
  const auto ledger = open();
  const auto writes = [](std::int64_t ends) {
    return [ends](Ledger& own) -> Result<void> {
      auto id = own.begin({.params = RecoveryIntent{1, {NodeId("sw3")}}});
      if (!id) return std::move(id).error();
      auto put = own.put({{fact::kQuorumRecovery, QuorumRecoveryRequest{1, NodeId("sw1")}}});
      return put ? own.end(ends, IntentState::Failed, {}) : put;
    };
  };
  EXPECT_EQ(ledger->transact(writes(99)).error().code, Code::NotFound);
  EXPECT_THAT(ledger->intents(), SizeIs(0));
  EXPECT_FALSE(ledger->has(fact::kQuorumRecovery));

  ASSERT_TRUE(ledger->transact(writes(1)));
  ASSERT_THAT(ledger->intents(IntentKind::Recovery), SizeIs(1));
  EXPECT_EQ(ledger->intents(IntentKind::Recovery)[0].state, IntentState::Failed);
  EXPECT_EQ(ledger->get(fact::kQuorumRecovery), (QuorumRecoveryRequest{1, NodeId("sw1")}));
  ASSERT_TRUE(ledger->put({{fact::kQuorumRecovery, QuorumRecoveryRequest{2, NodeId("sw2")}}}));
  EXPECT_FALSE(ledger->transact(writes(99)));
  EXPECT_EQ(ledger->get(fact::kQuorumRecovery), (QuorumRecoveryRequest{2, NodeId("sw2")}));
}

TEST_P(LedgerTest, ReturnsTheNewestEventsOldestFirst) {
  const auto ledger = open();
  for (int i = 0; i < 5; ++i) {
    ASSERT_TRUE(ledger->record({.node = NodeId(i % 2 == 0 ? "sw1" : "sw2"),
                                .kind = EventKind::ReconcilerReady,
                                .message = std::to_string(i),
                                .duration = Duration(i)}));
  }
  const auto all = ledger->events({}, 2);
  ASSERT_THAT(all, SizeIs(2));
  EXPECT_EQ(all[0].message, "3");
  EXPECT_EQ(all[1].message, "4");
  EXPECT_THAT(ledger->events(NodeId("sw2"), 10), SizeIs(2));
}

class SqliteLedgerTest : public testing::Test {
 protected:
  std::string path() const { return directory.path() + "/ledger.db"; }
  void run(const char* text) {
    sqlite3* database = nullptr;
    ASSERT_EQ(sqlite3_open(path().c_str(), &database), SQLITE_OK);
    EXPECT_EQ(sqlite3_exec(database, text, nullptr, nullptr, nullptr), SQLITE_OK);
    sqlite3_close(database);
  }
  int synced_writes() {
    sqlite3* database = nullptr;
    EXPECT_EQ(sqlite3_open(path().c_str(), &database), SQLITE_OK);
    sqlite3_stmt* row = nullptr;
    sqlite3_prepare_v2(database, "SELECT count FROM writes", -1, &row, nullptr);
    EXPECT_EQ(sqlite3_step(row), SQLITE_ROW);
    const int count = sqlite3_column_int(row, 0);
    sqlite3_finalize(row);
    sqlite3_close(database);
    return count;
  }
  test::TempDirectory directory;
};

TEST_F(SqliteLedgerTest, NewLedgerIsPrivateAndHasAnIdentity) {
  const auto ledger = open_sqlite_ledger(path());
  ASSERT_TRUE(ledger);

  for (const char* end : {"", "-wal", "-shm"}) {
    struct stat file {};
    ASSERT_EQ(::stat((path() + end).c_str(), &file), 0) << end;
    EXPECT_EQ(file.st_mode & 0777U, 0600U) << end;
  }
  EXPECT_THAT((*ledger)->get(fact::kClusterId).value, SizeIs(16));
  EXPECT_EQ((*ledger)->get(fact::kTerm), 1U);
}

TEST_F(SqliteLedgerTest, PersistsAcrossReopening) {
  ClusterId cluster;
  {
    const auto ledger = open_sqlite_ledger(path());
    ASSERT_TRUE((*ledger)->put({{fact::kEpoch, 7U}}));
    cluster = (*ledger)->get(fact::kClusterId);
  }
  const auto again = open_sqlite_ledger(path());
  EXPECT_EQ((*again)->get(fact::kEpoch), 7U);
  EXPECT_EQ((*again)->get(fact::kClusterId), cluster);
}

TEST_F(SqliteLedgerTest, FillsInMissingMembersOnlyInAnEarlierFormat) {
  { ASSERT_TRUE(open_sqlite_ledger(path())); }
  run(R"(INSERT INTO facts VALUES ('node.task', 'sw1', '{"id":7}'))");
  EXPECT_FALSE(open_sqlite_ledger(path()));

  run("PRAGMA user_version = 2");
  const auto ledger = open_sqlite_ledger(path());
  ASSERT_TRUE(ledger) << ledger.error().message;
  EXPECT_EQ((*ledger)->get(fact::kTask.of(NodeId("sw1"))).id, 7U);
}

TEST_F(SqliteLedgerTest, RefusesANewerFormat) {
  { ASSERT_TRUE(open_sqlite_ledger(path())); }
  run("PRAGMA user_version = 99");

  const auto ledger = open_sqlite_ledger(path());

  ASSERT_FALSE(ledger);
  EXPECT_EQ(ledger.error().code, Code::Refused);
  EXPECT_EQ(ledger.error().reason, Reason::LedgerFormatTooNew);
}

TEST_F(SqliteLedgerTest, RefusesALedgerOfSkep01AndLeavesItUnchanged) {
  run("PRAGMA journal_mode = WAL; PRAGMA user_version = 1;"
      "CREATE TABLE facts (name TEXT PRIMARY KEY, value TEXT NOT NULL) WITHOUT ROWID;"
      "INSERT INTO facts VALUES ('cluster', '00112233aabbccdd'), ('gate/seeded', '1')");
  const auto before = read_file(path());

  const auto ledger = open_sqlite_ledger(path());

  ASSERT_FALSE(ledger);
  EXPECT_EQ(ledger.error().code, Code::Refused);
  EXPECT_EQ(ledger.error().reason, Reason::LedgerFormatTooOld);
  EXPECT_THAT(ledger.error().message, HasSubstr("Skep 0.1"));
  EXPECT_EQ(read_file(path()).value(), before.value());
}

TEST_F(SqliteLedgerTest, ReportsAMalformedRowAsCorruptionWhenOpened) {
  for (const char* insert : {"INSERT INTO facts VALUES ('highest_seqno', '', '4x')",
                             "INSERT INTO intents VALUES (1, 'bootstrap', '', '{}', 'open', 0, '')",
                             "INSERT INTO events VALUES (1, 0, '', '', 'no_such_kind', '', 0)"}) {
    { ASSERT_TRUE(open_sqlite_ledger(path())); }
    run(insert);

    const auto ledger = open_sqlite_ledger(path());

    ASSERT_FALSE(ledger) << insert;
    EXPECT_EQ(ledger.error().code, Code::Corrupt) << insert;
    EXPECT_EQ(ledger.error().reason, Reason::LedgerCorrupt) << insert;
    ASSERT_TRUE(remove_file(path()));
  }
}

TEST_F(SqliteLedgerTest, DoesNotStoreAValueThatItCouldNotLoad) {
  const auto ledger = open_sqlite_ledger(path());
  const protocol::Position malformed{"not a UUID", 7};

  EXPECT_FALSE((*ledger)->put({{fact::kEpoch, 2U}, {fact::kLastStoppedPosition, malformed}}));
  EXPECT_FALSE((*ledger)->begin({.params = BootstrapIntent{2, malformed}}));

  EXPECT_FALSE((*ledger)->has(fact::kEpoch));
  EXPECT_TRUE(open_sqlite_ledger(path()));
}

TEST_F(SqliteLedgerTest, ReportsACorruptFile) {
  ASSERT_TRUE(replace_file(path(), std::string(8'192, 'x')));

  const auto ledger = open_sqlite_ledger(path());

  ASSERT_FALSE(ledger);
  EXPECT_EQ(ledger.error().code, Code::Corrupt);
  EXPECT_THAT(ledger.error().message, HasSubstr("Nothing was changed"));
}

TEST_F(SqliteLedgerTest, SyncedWritesCanBeCountedFromOutside) {
  const auto ledger = open_sqlite_ledger(path());
  const int before = synced_writes();
  ASSERT_TRUE((*ledger)->put({{fact::kEpoch, 1U}, {fact::kGeneration, 2U}}));
  ASSERT_TRUE((*ledger)->begin({.params = BootstrapIntent{}}));
  ASSERT_TRUE((*ledger)->record({.kind = EventKind::StageReached}));

  EXPECT_EQ(synced_writes() - before, 2);
}

TEST_F(SqliteLedgerTest, OpeningMakesASyncedCommit) {
  { ASSERT_TRUE(open_sqlite_ledger(path())); }
  const int before = synced_writes();

  const auto ledger = open_sqlite_ledger(path());

  EXPECT_EQ(synced_writes() - before, 1);
}

TEST_F(SqliteLedgerTest, ExitsInsteadOfReturningAPartialRead) {
  const auto read_after_damage = [&] {
    const auto ledger = open_sqlite_ledger(path());
    // Reading the second row fails.
    run("DROP TABLE facts; CREATE TABLE half (name, value);"
        "INSERT INTO half VALUES ('epoch', 1), ('term', -9223372036854775808);"
        "CREATE VIEW facts AS SELECT name, '' AS subject, abs(value) AS value FROM half");
    (*ledger)->facts();
  };

  EXPECT_EXIT(read_after_damage(), testing::ExitedWithCode(static_cast<int>(Exit::Failed)),
              "cannot read .*ledger.db: .*integer overflow");
  EXPECT_FALSE(open_sqlite_ledger(path()));
}

}  // namespace ledger_test
}  // namespace skep::coordinator
