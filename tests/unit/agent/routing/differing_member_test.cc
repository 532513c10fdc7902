// A member that is known to differ becomes the writer only if no other can, and marks its data.

#include "tests/unit/agent/routing/routed_cluster.h"

namespace skep::agent::routing {
namespace {

class DifferingMemberTest : public RoutedCluster {
 protected:
  void scan_schemas(const std::array<std::uint64_t, 3>& checksums) {
    for (std::size_t i = 0; i < nodes.size(); ++i)
      nodes[i].catalog = {.series = "11.8", .accounts = 1, .schemas = checksums[i]};
    run(10s);
  }
  std::string writer_after_failover(Duration wait = 1s) {
    nodes[0].running = false;
    install_view({1, 2});
    run(wait);
    return tables.record.writer.value;
  }
  bool is_marked(std::size_t node) { return !nodes[node].files.empty(); }
};

TEST_F(DifferingMemberTest, FailoverSkipsOtherSchemas) {
  scan_schemas({5, 6, 5});
  EXPECT_EQ(writer_after_failover(), "sw3");
}

TEST_F(DifferingMemberTest, FailoverSkipsOtherAccounts) {
  scan_schemas({5, 5, 5});
  nodes[1].catalog->accounts = 2;
  run(10s);
  EXPECT_EQ(writer_after_failover(), "sw3");
}

TEST_F(DifferingMemberTest, FailoverSkipsOtherRows) {
  spec.endpoint.differing = {NodeId("sw2")};
  send_spec();
  EXPECT_EQ(writer_after_failover(), "sw3");
}

TEST_F(DifferingMemberTest, DrainSkipsIt) {
  scan_schemas({5, 6, 5});
  spec.peers[0].drained = true;
  send_spec();
  run(3s);
  EXPECT_EQ(tables.record.writer.value, "sw3");
}

TEST_F(DifferingMemberTest, AnotherSeriesIsNoDifference) {
  scan_schemas({5, 5, 5});
  nodes[1].catalog = {.series = "10.11", .accounts = 1, .schemas = 6};
  run(10s);
  EXPECT_EQ(writer_after_failover(), "sw2");
}

TEST_F(DifferingMemberTest, StaysKnownWhileDdlIsBeingScanned) {
  scan_schemas({5, 6, 5});
  scan_schemas({5, 6, 7});
  EXPECT_EQ(writer_after_failover(), "sw3");
}

TEST_F(DifferingMemberTest, IsForgottenAfterAResync) {
  scan_schemas({5, 6, 5});
  scan_schemas({5, 5, 5});
  EXPECT_EQ(writer_after_failover(), "sw2");
}

TEST_F(DifferingMemberTest, WaitsForAMemberThatAnswersLate) {
  scan_schemas({5, 6, 5});
  nodes[2].member.too_many_connections = true;
  EXPECT_EQ(writer_after_failover(2s), "sw1");
  nodes[2].member.too_many_connections = false;
  run(10s);
  EXPECT_EQ(tables.record.writer.value, "sw3");
}

TEST_F(DifferingMemberTest, IsBetterThanNoWriter) {
  nodes[2].member.read_only = true;
  scan_schemas({5, 6, 5});
  EXPECT_EQ(writer_after_failover(10s), "sw2");
}

TEST_F(DifferingMemberTest, DoesNotMoveTheCurrentWriter) {
  scan_schemas({6, 5, 5});
  run(30s);
  EXPECT_EQ(writer_port(1), "sw1");
}

TEST_F(DifferingMemberTest, MarksItsDataUntilItAgreesAgain) {
  scan_schemas({5, 6, 5});
  run(15s);
  EXPECT_TRUE(is_marked(1));
  EXPECT_FALSE(is_marked(0) || is_marked(2));
  scan_schemas({5, 5, 5});
  EXPECT_FALSE(is_marked(1));
}

TEST_F(DifferingMemberTest, TheFirstMemberToBeScannedAfterDdlIsNotMarked) {
  scan_schemas({5, 5, 5});
  scan_schemas({5, 6, 5});
  EXPECT_FALSE(is_marked(1));
}

TEST_F(DifferingMemberTest, TheMarkOutlastsARestartWithoutAMajority) {
  scan_schemas({5, 6, 5});
  run(15s);
  nodes[1].router = {};
  nodes[1].results.clear();
  nodes[2].running = false;
  install_view({0, 1});
  send_spec();
  run(30s);
  EXPECT_TRUE(is_marked(1));
}

}  // namespace
}  // namespace skep::agent::routing
