#include "common/strings.h"
#include "tests/unit/agent/routing/routed_cluster.h"

namespace skep::agent::routing {
namespace single_writer_test {

constexpr const char* kAllProxies = "10.0.0.1,10.0.0.2,10.0.0.3";

class SingleWriterTest : public RoutedCluster {
 protected:
  SingleWriterTest() {
    connect(1, "idle:1");
    connect(2, "busy:2");
    spec.endpoint.single_writer = true;
    send_spec();
    run(5s);
    invariant = [this] { expect_one_member_in_use(); };
  }

  void switch_to(const char* node) {
    spec.endpoint.switchover = {spec.endpoint.switchover.number + 1, NodeId(node)};
    send_spec();
  }

  void crash_first_member() {
    nodes[0].running = false;
    nodes[0].member.role = {};
    install_view({1, 2});
  }

  std::string roles() const {
    return nodes[0].member.role.name + " " + nodes[1].member.role.name + " " +
           nodes[2].member.role.name;
  }

  /// A port that listens without a member holds its new connections.
  std::string writer_ports() const {
    return writer_port(0) + "," + writer_port(1) + "," + writer_port(2);
  }

 private:
  void expect_one_member_in_use() const {
    std::set<NodeId> in_use;
    for (const Node& node : nodes) {
      for (const haproxy::Server& server : node.proxy.state().writer.servers) {
        const auto& member = nodes[static_cast<std::size_t>(server.node.value.back() - '1')];
        const bool is_open = server.state == haproxy::ServerState::Ready && !node.agent_is_down;
        if (member.running && (is_open || server.connections > 0)) in_use.insert(server.node);
        if (is_open) {
          ASSERT_NE(member.member.role.name, "reader");
        }
      }
    }
    ASSERT_LE(in_use.size(), 1U);
  }
};

TEST_F(SingleWriterTest, TurningItOnAndOffDisturbsNoClient) {
  EXPECT_EQ(roles(), "writer reader reader");
  EXPECT_EQ(nodes[0].member.role.sync_wait, 7U);
  EXPECT_EQ(nodes[1].member.role.sync_wait, 0U);
  spec.endpoint.single_writer = false;
  send_spec();
  run(3s);
  EXPECT_EQ(nodes[0].member.role, fakes::FakeRole{});
  EXPECT_EQ(roles(), "  ");
  EXPECT_EQ(clients(), "busy:2 idle:1");
}

TEST_F(SingleWriterTest, ASwitchoverMovesTheRoleAndAllPorts) {
  switch_to("sw2");
  run(500ms);
  EXPECT_EQ(clients(), "");
  EXPECT_EQ(roles(), "reader writer reader");
  run(3s);
  EXPECT_EQ(writer_ports(), "sw2,sw2,sw2");
  EXPECT_EQ(reader_port(0), "sw1 sw3 (sw2)");
}

TEST_F(SingleWriterTest, TheDnsNameWaitsForTheRole) {
  causal_reads_wait = true;
  switch_to("sw2");
  run(2s);
  EXPECT_EQ(tables.record.writer, NodeId("sw2"));
  EXPECT_EQ(resolve("writer"), "");
  causal_reads_wait = false;
  run(3s);
  EXPECT_EQ(resolve("writer"), "sw2");
}

TEST_F(SingleWriterTest, ALongTransactionDelaysTheHandoverAndNotTheOtherClients) {
  in_transaction = {"busy:2"};
  switch_to("sw2");
  run(20s);
  EXPECT_EQ(writer_ports(), "sw1,sw1,sw1");
  EXPECT_EQ(clients(), "busy:2 idle:1");
  in_transaction.clear();
  run(4s);
  EXPECT_EQ(writer_ports(), "sw2,sw2,sw2");
}

TEST_F(SingleWriterTest, SoDoesASuccessorThatIsStillApplyingIt) {
  readers_lag = true;
  switch_to("sw2");
  run(10s);
  EXPECT_EQ(writer_ports(), "sw1,sw1,sw1");
  readers_lag = false;
  run(8s);
  EXPECT_EQ(writer_ports(), "sw2,sw2,sw2");
}

TEST_F(SingleWriterTest, EachLongSessionIsClosedAsItsTransactionEnds) {
  connect(0, "batch:3");
  in_transaction = {"busy:2", "batch:3"};
  switch_to("sw2");
  run(2s);
  in_transaction = {"busy:2"};
  run(200ms);
  EXPECT_EQ(clients(), "busy:2 idle:1");
  EXPECT_EQ(tables.record.writer, NodeId("sw1"));
}

TEST_F(SingleWriterTest, AnEndlessTransactionIsRolledBackAfterTheDrainTimeout) {
  in_transaction = {"busy:2"};
  switch_to("sw2");
  run(29s);
  EXPECT_EQ(clients(), "busy:2 idle:1");
  run(2500ms);
  EXPECT_EQ(clients(), "");
  EXPECT_EQ(roles(), "reader writer reader");
}

TEST_F(SingleWriterTest, WithoutASuccessorClientsGetTheWholeDrainTimeout) {
  in_transaction = {"busy:2"};
  for (protocol::Peer& peer : spec.peers) peer.drained = true;
  send_spec();
  run(29s);
  EXPECT_EQ(clients(), "busy:2 idle:1");
  run(5s);
  EXPECT_EQ(clients(), "busy:2");
}

TEST_F(SingleWriterTest, AFailoverWaitsForNoTransactionAndNoDeadNode) {
  in_transaction = {"busy:2"};
  nodes[0].agent_is_down = true;
  crash_first_member();
  run(500ms);
  EXPECT_EQ(writer_port(2), "sw2");
  EXPECT_EQ(nodes[1].member.role.name, "writer");
}

TEST_F(SingleWriterTest, TheSuccessorGetsNoClientUntilItHasCaughtUp) {
  causal_reads_wait = true;
  crash_first_member();
  run(25s);
  EXPECT_EQ(writer_ports(), ",,");
  EXPECT_EQ(tables.record.writer, NodeId("sw2")) << "another member would be no faster";
  EXPECT_EQ(nodes[2].router.status().handover_obstacle, "sw2 has not taken over as the writer");
  causal_reads_wait = false;
  run(5s);
  EXPECT_EQ(writer_ports(), "sw2,sw2,sw2");
  EXPECT_EQ(nodes[2].router.status().handover_obstacle, "");
}

TEST_F(SingleWriterTest, ThereIsNoStandInWhileCommitsAreBlocked) {
  commits_blocked = true;
  crash_first_member();
  run(10s);
  EXPECT_EQ(writer_port(2), "refuses");
}

TEST_F(SingleWriterTest, ASuccessorWithoutAnAgentIsPassedOver) {
  nodes[1].agent_is_down = true;
  crash_first_member();
  run(4s);
  EXPECT_EQ(writer_port(0), "sw3");
  EXPECT_EQ(writer_port(2), "sw3");
}

TEST_F(SingleWriterTest, TheOldWriterStepsDownForAProxyWithoutAnAgent) {
  nodes[2].agent_is_down = true;
  switch_to("sw2");
  run(3500ms);
  EXPECT_EQ(roles(), "reader writer reader");
  EXPECT_EQ(clients(), "");
  EXPECT_EQ(writer_port(1), "sw2");
}

TEST_F(SingleWriterTest, OnlyTheOldWriterRefusesThatProxyAndOnlyUntilItFollows) {
  nodes[2].agent_is_down = true;
  invariant = [this] {
    const bool has_stepped_down = nodes[0].member.role.name == "reader";
    ASSERT_EQ(contains(nodes[0].member.proxy_networks, "10.0.0.3"), !has_stepped_down);
  };
  switch_to("sw2");
  run(5s);
  nodes[0].router = {};
  send_spec();
  run(5s);
  EXPECT_EQ(nodes[0].member.proxy_networks, "10.0.0.1,10.0.0.2");
  EXPECT_EQ(nodes[1].member.proxy_networks, kAllProxies);
  EXPECT_EQ(nodes[2].member.proxy_networks, kAllProxies);

  invariant = {};
  nodes[2].agent_is_down = false;
  run(8s);
  EXPECT_EQ(nodes[0].member.proxy_networks, kAllProxies);
  EXPECT_EQ(writer_ports(), "sw2,sw2,sw2");
}

TEST_F(SingleWriterTest, NoProxyIsRefusedWhileAllAgentsRun) {
  invariant = [this] {
    for (const Node& node : nodes) ASSERT_EQ(node.member.proxy_networks, kAllProxies);
  };
  for (const char* node : {"sw2", "sw3", "sw1", "sw3"}) {
    switch_to(node);
    run(1s);
  }
}

TEST_F(SingleWriterTest, TheProxiesEmptyAnOldWriterWithoutAnAgent) {
  nodes[0].agent_is_down = true;
  switch_to("sw2");
  run(32s);
  EXPECT_EQ(writer_port(1), "sw1");
  run(13s);
  EXPECT_EQ(clients(), "");
  EXPECT_EQ(writer_port(1), "sw2");
}

TEST_F(SingleWriterTest, SurvivesARestartedAgentAndProxyDuringQuickSwitchovers) {
  for (int delay = 0; delay < 400; delay += 15) {
    switch_to("sw2");
    run(Duration(delay));
    Node& node = nodes[static_cast<std::size_t>(delay / 15 % 3)];
    node.router = {};
    node.results.clear();
    node.proxy.state() = {};
    switch_to("sw1");
    run(6s);
    ASSERT_EQ(writer_ports(), "sw1,sw1,sw1") << delay;
    ASSERT_EQ(roles(), "writer reader reader") << delay;
  }
}

TEST_F(SingleWriterTest, ARoleThatSomebodyHasRemovedComesBack) {
  nodes[0].member.role.sync_wait = 0;
  nodes[1].member.role = {};
  run(3s);
  EXPECT_EQ(roles(), "writer reader reader");
  EXPECT_EQ(nodes[0].member.role.sync_wait, 7U);
  EXPECT_EQ(clients(), "busy:2 idle:1");
}

TEST_F(SingleWriterTest, TheOperatorsOwnSyncWaitIsLeftAlone) {
  spec.galera.settings = {"wsrep_sync_wait=1"};
  for (Node& node : nodes) node.member.role.sync_wait = 1;
  switch_to("sw2");
  run(4s);
  EXPECT_EQ(writer_ports(), "sw2,sw2,sw2");
  for (const Node& node : nodes) EXPECT_EQ(node.member.role.sync_wait, 1U);
}

}  // namespace single_writer_test
}  // namespace skep::agent::routing
