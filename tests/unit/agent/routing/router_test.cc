#include "tests/unit/agent/routing/routed_cluster.h"

namespace skep::agent::routing {
namespace {

class RouterTest : public RoutedCluster {
 protected:
  void expect_writer_ports(const std::string& expected) {
    for (std::size_t i = 0; i < nodes.size(); ++i) EXPECT_EQ(writer_port(i), expected) << i;
  }
  void expect_undisturbed() {
    for (const Node& node : nodes) EXPECT_EQ(node.proxy_changes, 0);
    EXPECT_EQ(resolve(), "sw1 sw2 sw3");
    EXPECT_EQ(resolve("writer"), "sw1");
  }
  Usability verdict(std::size_t member) {
    return nodes[2].router.status().members.at(member).usability;
  }
};

TEST_F(RouterTest, ReportsTheDistanceToEachMember) {
  nodes[1].member.round_trip = 60ms;
  run(20s);
  EXPECT_EQ(nodes[2].router.status().members.at(0).round_trip, 0ms);
  EXPECT_EQ(nodes[2].router.status().members.at(1).round_trip, 60ms);
}

TEST_F(RouterTest, NewClusterGetsOneWriter) {
  expect_writer_ports("sw1");
  EXPECT_EQ(reader_port(0), "sw2 sw3");
  EXPECT_EQ(resolve("reader"), "sw2 sw3");
  run(60s);
  expect_undisturbed();
  EXPECT_EQ(tables.record.version, 1U);
  EXPECT_TRUE(tables.unreachable.empty());
}

TEST_F(RouterTest, AMemberThatOneListOfTheSameViewLacksIsNotDown) {
  nodes[1].member.incoming_addresses = "10.0.0.2:3306,10.0.0.3:3306";
  nodes[1].member.last_committed = 5;
  run(8s);
  expect_undisturbed();
  EXPECT_EQ(tables.record.version, 1U);
}

TEST_F(RouterTest, FailsOverAtOnceWithoutConsulAndNeverFailsBack) {
  for (Node& node : nodes) {
    node.consul_hangs = true;
    node.cannot_reach = {0};
  }
  run(5s);
  install_view({1, 2});
  run(100ms);
  expect_writer_ports("sw2");
  for (Node& node : nodes) node.cannot_reach.clear();
  install_view({0, 1, 2});
  run(30s);
  expect_writer_ports("sw2");
  EXPECT_EQ(reader_port(1), "sw1 sw3 (sw2)");
}

TEST_F(RouterTest, UnpublishedMembersFailOverInDnsWithTheirOverlayAddresses) {
  for (protocol::Peer& peer : spec.peers) {
    peer.published = false;
    peer.overlay_address = "10.78.0.1" + peer.node.value.substr(2);
  }
  EXPECT_EQ(probe_member(spec, spec.peers[0], true).source_address, "10.78.0.113");
  send_spec();
  install_view({1, 2});
  run(1s);
  EXPECT_NE(nodes[2].services.at("mariadb-writer").find("10.78.0.12"), std::string::npos);
  EXPECT_EQ(nodes[2].router.status().dns_writer, NodeId("sw2"));
  EXPECT_EQ(nodes[2].proxy_changes, 0);
}

TEST_F(RouterTest, AStandInGetsTheClientsOfACrashedWriterWhileCommitsAreBlocked) {
  commits_blocked = true;
  nodes[0].running = false;
  run(10s);  // The new view waits behind the commits as well.
  EXPECT_EQ(writer_port(0), "sw2");
  EXPECT_EQ(writer_port(2), "sw2 (sw1)");
  EXPECT_EQ(tables.record.writer, NodeId("sw1"));
  commits_blocked = false;
  install_view({1, 2});
  run(5s);
  expect_writer_ports("sw2");
  EXPECT_EQ(tables.record.writer, NodeId("sw2"));
}

TEST_F(RouterTest, AnExclusiveHandoverHasNoStandIn) {
  spec.endpoint.exclusive_handover = true;
  send_spec();
  commits_blocked = true;
  nodes[0].running = false;
  install_view({1, 2});
  run(10s);
  expect_writer_ports("refuses");
}

TEST_F(RouterTest, IsolatedNodeRefusesClients) {
  nodes[2].cannot_reach = {0, 1};
  install_view({0, 1});
  run(15s);
  EXPECT_EQ(writer_port(2), "refuses");
  EXPECT_EQ(reader_port(2), "refuses");
  EXPECT_EQ(writer_port(1), "sw1");
  EXPECT_TRUE(nodes[2].services.empty());
}

TEST_F(RouterTest, ReadOnlyMemberOnlyServesTheReaderPort) {
  nodes[0].member.read_only = true;
  run(4s);
  expect_writer_ports("sw2");
  EXPECT_EQ(reader_port(0), "sw1 sw3 (sw2)");
  EXPECT_EQ(resolve(), "sw2 sw3");
}

TEST_F(RouterTest, RemovesTheOnlyMemberThatDeniesLogins) {
  for (Node& node : nodes) node.denies_logins = true;
  run(60s);
  expect_undisturbed();
  nodes[1].denies_logins = nodes[2].denies_logins = false;
  run(22s);
  EXPECT_EQ(verdict(0), Usability::RejectsQueries);
  expect_writer_ports("sw2");
}

TEST_F(RouterTest, LastMemberStays) {
  nodes[0].member.rejects_queries = true;
  nodes[1].member.wsrep_on = false;
  run(4s);
  nodes[2].member.too_many_connections = true;
  run(60s);
  EXPECT_EQ(verdict(0), Usability::RejectsQueries);
  EXPECT_EQ(verdict(1), Usability::NotReplicating);
  EXPECT_EQ(verdict(2), Usability::TooManyConnections);
  expect_writer_ports("sw3");
  EXPECT_EQ(reader_port(0), "sw3");
  EXPECT_EQ(resolve("reader"), "sw3");
}

TEST_F(RouterTest, OnlyAMajorityRemovesAnUnreachableMember) {
  nodes[2].cannot_reach = {0};
  run(60s);
  expect_undisturbed();
  nodes[1].cannot_reach = {0};
  run(15s);
  expect_writer_ports("sw2");
  EXPECT_EQ(resolve(), "sw2 sw3");
  for (Node& node : nodes) node.cannot_reach.clear();
  run(10s);
  EXPECT_EQ(resolve(), "sw1 sw2 sw3");
}

TEST_F(RouterTest, IntermittentTimeoutsChangeNothing) {
  for (int round = 0; round < 10; ++round) {
    for (Node& node : nodes) node.cannot_reach = {0, 1, 2};
    run(4s);
    for (Node& node : nodes) node.cannot_reach.clear();
    run(4s);
  }
  expect_undisturbed();
}

TEST_F(RouterTest, OverloadOfAllMembersClosesNothing) {
  for (Node& node : nodes) node.cannot_reach = {0, 1, 2};
  run(120s);
  expect_writer_ports("sw1");
  EXPECT_EQ(reader_port(0), "sw1 (sw2) (sw3)");
  EXPECT_EQ(resolve(), "sw1 sw2 sw3");
}

TEST_F(RouterTest, LagIsStaleOnlyOutsideFlowControl) {
  nodes[2].member.last_committed = 50;
  nodes[0].member.receive_queue = nodes[1].member.receive_queue = 50;
  run(120s);
  expect_undisturbed();
  nodes[0].member.state = "Donor/Desynced";
  nodes[1].member.receive_queue = 5'000;
  run(15s);
  EXPECT_EQ(verdict(0), Usability::Stale);
  EXPECT_EQ(verdict(1), Usability::Stale);
  expect_writer_ports("sw3");
}

TEST_F(RouterTest, DonorIsALastResort) {
  nodes[0].member.state = "Donor/Desynced";
  run(8s);
  expect_undisturbed();
  run(8s);
  expect_writer_ports("sw2 (sw1)");
  install_view({0});
  run(1s);
  expect_writer_ports("sw1");
}

TEST_F(RouterTest, MemberThatLacksCommittedRowsGetsNoClients) {
  install_view({});
  run(1s);
  spec.galera.highest_seqno = 10;
  send_spec();
  install_view({0, 1, 2});
  run(10s);
  expect_writer_ports("refuses");
  EXPECT_EQ(resolve(), "");
}

TEST_F(RouterTest, DrainedWriterKeepsItsConnectionsUntilTheTimeout) {
  spec.peers[0].drained = true;
  send_spec();
  run(29s);
  EXPECT_EQ(writer_port(0), "refuses (sw1)");
  EXPECT_EQ(writer_port(1), "sw2 (sw1)");
  EXPECT_EQ(resolve(), "sw2 sw3");
  run(2s);
  EXPECT_EQ(writer_port(1), "sw2");
}

TEST_F(RouterTest, SwitchoverHappensOnce) {
  spec.endpoint.switchover = {.number = 7, .node = NodeId("sw3")};
  send_spec();
  run(100ms);
  expect_writer_ports("sw3 (sw1)");
  install_view({0, 1});
  run(1s);
  install_view({0, 1, 2});
  run(10s);
  expect_writer_ports("sw1");
}

TEST_F(RouterTest, AgentRestartDisturbsNothing) {
  nodes[1].router = {};
  nodes[1].results.clear();
  send_spec();
  run(10s);
  expect_undisturbed();
}

TEST_F(RouterTest, RestartedAgentClosesRoutesToDownMembersWithoutTheRecord) {
  install_view({});
  nodes[1].router = {};
  nodes[1].results.clear();
  nodes[1].cannot_reach = {1, 2};
  send_spec();
  run(20s);
  EXPECT_EQ(writer_port(1), "refuses");
  EXPECT_EQ(reader_port(1), "sw2 sw3");
}

TEST_F(RouterTest, RestartedAgentToleratesLagBehindTheHighWaterMark) {
  nodes[1].router = {};
  nodes[1].results.clear();
  spec.galera.highest_seqno = 10;
  send_spec();
  run(200ms);
  nodes[2].member.last_committed = 10;
  run(10s);
  expect_undisturbed();
}

TEST_F(RouterTest, ReconnectedNodeDoesNotReplaceAWriterThatOnlyLags) {
  nodes[2].cannot_reach = {0};
  run(20s);
  spec.galera.highest_seqno = nodes[2].member.last_committed = 10;
  send_spec();
  nodes[2].cannot_reach.clear();
  run(8s);
  EXPECT_EQ(verdict(0), Usability::Down);
  for (Node& node : nodes) node.member.last_committed = 10;
  run(5s);
  expect_writer_ports("sw1");
}

TEST_F(RouterTest, RestoresDroppedTablesAndAccount) {
  const fakes::FakeRoutingTables before = std::exchange(tables, {});
  run(4s);
  EXPECT_FALSE(tables.exist) << "a dump may be about to create them";
  run(20s);
  EXPECT_EQ(tables, before);
  expect_undisturbed();
}

TEST_F(RouterTest, OldDumpDoesNotMoveTheWriter) {
  const fakes::FakeRoutingTables dump = tables;
  spec.endpoint.switchover = {.number = 1, .node = NodeId("sw2")};
  send_spec();
  run(40s);
  tables = dump;
  run(10s);
  expect_writer_ports("sw2");
  EXPECT_EQ(tables.record.writer.value, "sw2");
}

TEST_F(RouterTest, RestoresRestartedProxyAndConsul) {
  nodes[1].proxy.start(std::string(haproxy::kContainer), {});
  nodes[1].router.on_proxy_event();
  nodes[1].services.clear();
  run(50ms);
  EXPECT_EQ(writer_port(1), "sw1");
  run(10s);
  EXPECT_EQ(resolve("reader"), "sw2 sw3");
}

TEST_F(RouterTest, AvoidsMemberThatRejectsProxyHeaders) {
  nodes[1].member.proxy_networks = "10.0.0.1";
  nodes[1].member.client_address = "172.18.0.1";
  run(3s);
  EXPECT_EQ(reader_port(0), "sw3 (sw2)");
}

}  // namespace
}  // namespace skep::agent::routing
