// Whatever is done to the routing tables, the nodes agree on a writer and can still move it.

#include <gmock/gmock.h>

#include <limits>

#include "tests/unit/agent/routing/routed_cluster.h"

namespace skep::agent::routing {
namespace {

constexpr std::uint64_t kHighestNumber = std::numeric_limits<std::uint64_t>::max();

class UntrustedTablesTest : public RoutedCluster {
 protected:
  void expect_writer(const std::string& writer) {
    EXPECT_EQ(tables.record.writer.value, writer);
    for (std::size_t i = 0; i < nodes.size(); ++i) {
      if (nodes[i].running) {
        EXPECT_EQ(writer_port(i), writer) << "on node " << i;
      }
    }
  }
  void kill_first_member() {
    nodes[0].running = false;
    install_view({1, 2});
  }
  void set_seqno(std::int64_t seqno) {
    tables.seqno = seqno;
    for (Node& node : nodes) node.member.last_committed = seqno;
  }
  AccountRecord& account() { return tables.accounts.begin()->second; }
};

TEST_F(UntrustedTablesTest, IntactTablesAreLeftAlone) {
  run(60s);
  EXPECT_EQ(repairs, 0);
}

TEST_F(UntrustedTablesTest, HighestVersionDisturbsNoClient) {
  tables.record = {.version = kHighestNumber, .writer = NodeId("x")};
  run(30s);
  expect_writer("sw1");
  for (const Node& node : nodes) EXPECT_EQ(node.proxy_changes, 0);
  kill_first_member();
  run(1s);
  expect_writer("sw2");
}

TEST_F(UntrustedTablesTest, AgentsThatStartWithTheHighestVersionAgree) {
  tables.record = {.version = kHighestNumber - 1, .writer = NodeId("x")};
  for (Node& node : nodes) {
    node.router = {};
    node.results.clear();
  }
  send_spec();
  run(30s);
  expect_writer("sw1");
}

TEST_F(UntrustedTablesTest, LastValidVersionHasASuccessor) {
  tables.record.version = max_writer_version(0);
  run(5s);
  set_seqno(1);  // The commit of the successor.
  kill_first_member();
  run(1s);
  expect_writer("sw2");
}

TEST_F(UntrustedTablesTest, ForgetsAVersionThatARecoveryHasMadeInvalid) {
  set_seqno(500);
  tables.record.version = max_writer_version(500);
  run(5s);
  set_seqno(100);
  run(40s);
  EXPECT_LE(tables.record.version, max_writer_version(100));
  repairs = 0;
  run(40s);
  expect_writer("sw1");
  EXPECT_EQ(repairs, 0);
}

TEST_F(UntrustedTablesTest, HighestSwitchoverNumberHasASuccessor) {
  tables.record.switchover = kHighestNumber;
  run(5s);
  spec.endpoint.switchover = {.number = 0, .node = NodeId("sw3")};
  send_spec();
  run(40s);
  expect_writer("sw3");
  EXPECT_EQ(tables.record.version, 2U);
}

TEST_F(UntrustedTablesTest, DamageDelaysAFailoverOnlyBriefly) {
  tables.damage = fakes::TableDamage::IgnoresWrites;
  kill_first_member();
  run(30s);
  expect_writer("sw2");
}

TEST_F(UntrustedTablesTest, FindsDamageBeforeItMatters) {
  using enum fakes::TableDamage;
  for (const auto damage : {Unreadable, RejectsWrites, IgnoresWrites}) {
    tables.damage = damage;
    run(30s);
    EXPECT_EQ(tables.damage, None);
    expect_writer("sw1");
  }
  for (const Node& node : nodes) EXPECT_EQ(node.proxy_changes, 0);
}

TEST_F(UntrustedTablesTest, ImpossibleRevisionDoesNotKeepTheAccountDropped) {
  account().revision = kHighestNumber;
  tables.passwords.clear();
  run(15s);
  EXPECT_THAT(tables.passwords, testing::ElementsAre("secret"));
  EXPECT_EQ(account().revision, 1U);
}

TEST_F(UntrustedTablesTest, OnlyACurrentSpecOverrulesAPlausibleRevision) {
  account().revision = 3;
  run(60s);
  EXPECT_EQ(account().revision, 3U);
  nodes[1].spec_is_current = true;
  run(10s);
  EXPECT_EQ(account().revision, 3U) << "a newer spec may be on its way";
  run(10s);
  EXPECT_EQ(account().revision, 1U);
}

TEST(TableUpdaterTest, SettlesARecordOnWhichTheMembersDisagree) {
  const protocol::Peer peer{.node = NodeId("sw1"), .private_address = "10.0.0.1"};
  protocol::NodeSpec spec;
  spec.node = peer.node;
  spec.peers = {peer};
  const WriterRecord record{.version = 7, .writer = peer.node};
  const Snapshot snapshot{
      .members = {{.peer = peer, .usability = Usability::Usable, .responds = true}},
      .record = record,
      .record_disputed = true,
      .tables = Tables{.record = record}};
  TableUpdater updater;
  std::vector<Request> requests;
  updater.advance(spec, snapshot, {}, {}, Tick{1h}, requests);
  EXPECT_TRUE(requests.empty());
  updater.advance(spec, snapshot, {}, {}, Tick{1h} + 5s, requests);
  ASSERT_EQ(requests.size(), 1U);
  EXPECT_EQ(std::get<RunRemoteSql>(requests[0].effect).statements.back(),
            store_record(spec, {.version = 8, .writer = peer.node}));
}

}  // namespace
}  // namespace skep::agent::routing
