#include "coordinator/model/nodes/roster.h"

#include <gtest/gtest.h>

#include "tests/fakes/coordinator/bring_up.h"

namespace skep::coordinator {

TEST(RosterTest, KeepsADeletedNodeOnlyIfItHasAMachine) {
  Config config = three_nodes();
  config.nodes.resize(1);
  const Facts facts({roster_update({.name = node(2), .address = "b.example.com", .port = 2222}),
                     {fact::kNodeNumber.of(node(3)), 2U}});
  const auto roster = resolve_roster(config, facts).nodes;
  ASSERT_EQ(roster.size(), 2U);
  EXPECT_EQ(roster[1].listing, Listing::Deleted);
  EXPECT_EQ(roster[1].address, "b.example.com");
  EXPECT_EQ(roster[1].port, 2222);
}

TEST(RosterTest, TheNodeNameMeansTheOldMachineDuringAReplacement) {
  const Facts facts({{fact::kCurrentMachine.of("sw2"), NodeId("sw2-gen2")},
                     roster_update({.name = NodeId("sw2-gen3")})});
  const auto roster = resolve_roster(three_nodes(), facts).nodes;
  ASSERT_EQ(roster.size(), 4U);
  EXPECT_EQ(find_in_roster(roster, node(2))->name.value, "sw2-gen2");
  EXPECT_EQ(find_in_roster(roster, NodeId("sw2-gen3"))->listing, Listing::Replacement);
  EXPECT_EQ(find_in_roster(roster, node(4)), nullptr);
}

TEST(RosterTest, ANewHostOverridesOnlyTheAddressThatItReplaced) {
  Config config = three_nodes();
  const Facts facts({roster_update({.name = node(1), .address = "new"}),
                     {fact::kReplacedAddress.of(node(1)), "old"}});
  config.nodes[0].address = "old";
  EXPECT_EQ(resolve_roster(config, facts).nodes[0].address, "new");
  config.nodes[0].address = "renumbered";
  EXPECT_EQ(resolve_roster(config, facts).nodes[0].address, "renumbered");
}

}  // namespace skep::coordinator
