#include <gmock/gmock.h>

#include <set>

#include "coordinator/policy/node_number.h"
#include "tests/fakes/coordinator/bring_up.h"

namespace skep::coordinator {
namespace number_test {

using testing::ElementsAre;
using testing::IsEmpty;
using testing::Pair;

Config with(std::vector<std::string> names) {
  Config config = three_nodes();
  const NodeConfig one = config.nodes.front();
  config.nodes.assign(names.size(), one);
  for (std::size_t i = 0; i < names.size(); ++i) config.nodes[i].name = NodeId(names[i]);
  return config;
}

std::vector<std::string> names_of(const Config& config) {
  std::vector<std::string> names;
  for (const NodeConfig& node : config.nodes) names.push_back(node.name.value);
  return names;
}

TEST(Number, ANodeKeepsItsOwnWhereverTheYamlNamesIt) {
  Record record;
  record.apply(Put{new_numbers(with({"sw1", "sw2", "sw3"}), record)});
  const Config later = in_order(with({"sw3", "new", "sw1", "sw2"}), record);
  EXPECT_THAT(names_of(later), ElementsAre("sw1", "sw2", "sw3", "new"));
  EXPECT_THAT(new_numbers(later, record), ElementsAre(Pair("node/new/number", "3")));
}

TEST(Number, OneThatIsNotInTheYamlKeepsItsOwnUntilTheLedgerForgetsIt) {
  Record record;
  record.apply(Put{new_numbers(with({"sw1", "sw2", "sw3"}), record)});
  record.apply(Put{{{"node/sw1/agent_key", "k"}}});
  const Config less = in_order(with({"sw2", "sw3", "sw4"}), record);
  EXPECT_EQ(number_of(record, NodeId("sw2"), 0), 1U);
  EXPECT_THAT(new_numbers(less, record), ElementsAre(Pair("node/sw4/number", "3")));
}

TEST(Number, WhomAnAdoptionLeftBehindSharesItsAddressWithNobody) {
  Record record;
  record.apply(Put{new_numbers(with({"sw1", "sw2", "sw3"}), record)});
  record.apply(Put{{{"node/sw3/left_behind", "yes"}}});
  EXPECT_THAT(new_numbers(with({"sw1", "sw2", "sw4"}), record),
              ElementsAre(Pair("node/sw4/number", "3")));
}

TEST(Number, WhoIsInstalledInALedgerOfBeforeKeepsItsAddress) {
  Record record;
  record.apply(Put{{{"node/sw1/agent_key", "k"}, {"node/sw3/agent_key", "k"}}});
  // Its machine is being replaced.
  record.apply(Begin{{.kind = "install", .node = NodeId("sw2")}});
  EXPECT_THAT(names_of(in_order(with({"new", "sw1", "sw2", "sw3"}), record)),
              ElementsAre("sw1", "sw2", "sw3", "new"));
}

TEST(Number, TwoNamesThatWereMisspelledInTurnDoNotShareOne) {
  Record record;
  record.apply(Put{new_numbers(with({"sw11", "sw2", "sw3"}), record)});
  record.apply(Put{new_numbers(with({"sw1", "sw2", "sw33"}), record)});
  record.apply(Put{new_numbers(with({"sw1", "sw2", "sw3"}), record)});
  const std::set<std::uint32_t> all{number_of(record, NodeId("sw1"), 0),
                                    number_of(record, NodeId("sw2"), 0),
                                    number_of(record, NodeId("sw3"), 0)};
  EXPECT_EQ(all.size(), 3U);
}

TEST(Number, WhereTheyRunOutOneThatWasGivenUpIsGivenAgain) {
  Record record;
  record.apply(Put{{{"node/sw1/number", "0"}, {"node/sw2/number", "79"}}});
  EXPECT_THAT(new_numbers(with({"sw1", "sw2", "sw3"}), record),
              ElementsAre(Pair("node/sw3/number", "1")));
}

TEST(Number, WhereTheLedgerHasNoneItIsThePlaceInTheYaml) {
  const Record record;
  EXPECT_EQ(number_of(record, NodeId("sw2"), 1), 1U);
  EXPECT_THAT(names_of(in_order(with({"b", "a"}), record)), ElementsAre("b", "a"));
  EXPECT_THAT(new_numbers(with({}), record), IsEmpty());
  EXPECT_EQ(overlay_address("10.78.0.0/24", 2), "10.78.0.13");
}

}  // namespace number_test
}  // namespace skep::coordinator
