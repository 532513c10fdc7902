#include <gtest/gtest.h>

#include "coordinator/model/cluster_state.h"

namespace skep::coordinator {
namespace record_test {

TEST(RecordTest, AGateStaysOpenForItsRoundOnly) {
  Record record;
  record.apply(Put{{{"gate/quorate", "1"}}});
  EXPECT_TRUE(opened(record, "quorate"));

  record.apply(Put{{{"round", "2"}}});
  EXPECT_FALSE(opened(record, "quorate"));
}

TEST(RecordTest, AnEndMeetsItsOwnOpenBeginning) {
  Record record;
  record.apply(Begin{{.kind = "order", .node = NodeId("sw1"), .detail = "made"}});
  record.apply(Begin{{.kind = "order", .node = NodeId("sw2"), .detail = "made"}});
  record.apply(End{"order", NodeId("sw1"), "made", IntentState::Done, "10.77.0.11"});

  EXPECT_EQ(record.open("order", NodeId("sw1")), nullptr);
  EXPECT_NE(record.open("order", NodeId("sw2")), nullptr);
}

TEST(RecordTest, ANumberThatIsNoneIsWhatTheCallerSays) {
  Record record;
  record.apply(Put{{{"epoch", "4x"}, {"goal", "7"}}});

  EXPECT_EQ(record.number("epoch"), 0U);
  EXPECT_EQ(record.number("goal"), 7U);
  EXPECT_EQ(record.position("highest_seqno"), -1);
}

TEST(RecordTest, AHostIsKnownByItsAddressUntilItIsForgotten) {
  Record record;
  record.apply(Put{{{"node/sw2/agent_key", "k"},
                    {"node/sw2/private_address", "10.0.8.12"},
                    {"node/sw4/private_address", "10.0.8.12"}}});
  EXPECT_EQ(installed_at(record, "10.0.8.12"), std::vector{NodeId("sw2")});
  EXPECT_TRUE(installed_at(record, "10.0.8.11").empty());
  record.apply(Put{{{"node/sw2/agent_key", ""}}});
  EXPECT_TRUE(installed_at(record, "10.0.8.12").empty());
}

}  // namespace record_test
}  // namespace skep::coordinator
