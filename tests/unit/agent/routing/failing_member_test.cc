// Members that are corrupt, keep dropping out, or have stopped applying.

#include "common/strings.h"
#include "tests/unit/agent/routing/routed_cluster.h"

namespace skep::agent::routing {
namespace {

class FailingMemberTest : public RoutedCluster {
 protected:
  void mark_corrupt(std::vector<NodeId> members) {
    spec.endpoint.corrupt = std::move(members);
    send_spec();
    run(15s);
  }
  void stop_and_start_sw3() {
    nodes[2].running = false;
    install_view({0, 1});
    run(15s);
    nodes[2].running = true;
    install_view({0, 1, 2});
    run(20s);
  }
  std::vector<protocol::PeerHistory> lapses_seen_by_sw1() const {
    std::vector<protocol::PeerHistory> peers;
    nodes[0].router.observer().add_lapses(peers, current_time());
    return peers;
  }
  /// Returns the nodes that find their own member to be the furthest behind.
  std::string furthest_behind(const std::array<std::int64_t, 3>& seqnos) {
    for (std::size_t i = 0; i < nodes.size(); ++i) nodes[i].member.last_committed = seqnos[i];
    run(10s);
    std::vector<std::string> names;
    for (std::size_t i = 0; i < nodes.size(); ++i) {
      spec.node = spec.peers[i].node;
      if (nodes[i].router.observer().is_furthest_behind(spec)) names.push_back(spec.node.value);
    }
    return join(names, " ");
  }
};

TEST_F(FailingMemberTest, ACorruptWriterLosesItsRoleAndItsClientsUntilItIsRepaired) {
  connect(1, "a:1");
  mark_corrupt({NodeId("sw1")});
  EXPECT_EQ(writer_port(0), "sw2");
  EXPECT_EQ(reader_port(0), "sw3 (sw2)");
  EXPECT_EQ(resolve(), "sw2 sw3");
  EXPECT_EQ(clients(), "");
  mark_corrupt({});
  EXPECT_EQ(resolve(), "sw1 sw2 sw3");
}

TEST_F(FailingMemberTest, ACorruptMemberServesAgainWhenItIsTheLast) {
  mark_corrupt({NodeId("sw1")});
  nodes[1].running = nodes[2].running = false;
  install_view({0});
  run(15s);
  EXPECT_EQ(writer_port(0), "sw1");
}

TEST_F(FailingMemberTest, NothingMovesIfAllMembersAreCorrupt) {
  mark_corrupt({NodeId("sw1"), NodeId("sw2"), NodeId("sw3")});
  EXPECT_EQ(writer_port(1), "sw1");
  EXPECT_EQ(resolve(), "sw1 sw2 sw3");
}

TEST_F(FailingMemberTest, EachOutageIsOneLapse) {
  stop_and_start_sw3();
  stop_and_start_sw3();
  const std::vector<protocol::PeerHistory> peers = lapses_seen_by_sw1();
  ASSERT_EQ(peers.size(), 1U);
  EXPECT_EQ(peers[0].node.value, "sw3");
  EXPECT_EQ(peers[0].lapses.size(), 2U);
}

TEST_F(FailingMemberTest, APlannedRestartIsNoLapse) {
  spec.peers[2].drained = true;
  send_spec();
  stop_and_start_sw3();
  EXPECT_TRUE(lapses_seen_by_sw1().empty());
}

TEST_F(FailingMemberTest, OnlyOneMemberIsFurthestBehindAndNeverTheOneAhead) {
  EXPECT_EQ(furthest_behind({5, 5, 5}), "");
  EXPECT_EQ(furthest_behind({20, 10, 10}), "sw2");
  EXPECT_EQ(furthest_behind({30, 22, 21}), "sw3");
  nodes[2].running = false;
  install_view({0, 1});
  EXPECT_EQ(furthest_behind({30, 22, 21}), "sw2") << "its turn comes once sw3 has left";
}

}  // namespace
}  // namespace skep::agent::routing
