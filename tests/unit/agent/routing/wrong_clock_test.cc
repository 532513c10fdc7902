#include "tests/unit/agent/routing/routed_cluster.h"

namespace skep::agent::routing {
namespace wrong_clock_test {

class WrongClockTest : public RoutedCluster {
 protected:
  static constexpr std::int64_t kDay = 86'400;

  /// Returns the writer once the members' clocks have been ahead by these seconds for a while.
  std::string writer_with_leads(const std::array<std::int64_t, 3>& leads) {
    for (std::size_t i = 0; i < nodes.size(); ++i)
      nodes[i].member.clock = std::to_string(1'800'000'000 + leads[i]);
    run(15s);
    return tables.record.writer.value;
  }
};

TEST_F(WrongClockTest, TheWriterMovesAwayFromItAndStaysThere) {
  EXPECT_EQ(writer_with_leads({60, 0, -5}), "sw1");
  EXPECT_EQ(writer_with_leads({9 * kDay, 0, 0}), "sw2");
  EXPECT_EQ(writer_with_leads({0, 0, 0}), "sw2");
  EXPECT_EQ(writer_with_leads({0, -3'600, 0}), "sw1");
}

TEST_F(WrongClockTest, NobodyIsBlamedWithoutAMajority) {
  EXPECT_EQ(writer_with_leads({kDay, 0, -kDay}), "sw1");
  nodes[2].running = false;
  install_view({0, 1});
  EXPECT_EQ(writer_with_leads({kDay, 0, 0}), "sw1");
}

TEST_F(WrongClockTest, ItIsStillBetterThanNoWriter) {
  EXPECT_EQ(writer_with_leads({0, 0, kDay}), "sw1");
  nodes[0].member.read_only = nodes[1].member.read_only = true;
  EXPECT_EQ(writer_with_leads({0, 0, kDay}), "sw3");
}

}  // namespace wrong_clock_test
}  // namespace skep::agent::routing
