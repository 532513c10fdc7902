#include <gmock/gmock.h>

#include <set>

#include "coordinator/policy/node_number.h"
#include "tests/fakes/coordinator/bring_up.h"

namespace skep::coordinator {
namespace number_test {

using testing::ElementsAre;
using testing::IsEmpty;
using testing::Pair;

std::map<std::string, std::uint64_t> assigned_numbers(const Config& config, const Record& record) {
  std::map<std::string, std::uint64_t> numbers;
  for (const FactUpdate& update : new_numbers(config, record)) {
    EXPECT_EQ(update.id, fact::kNodeNumber.id);
    numbers[update.subject] = std::get<std::uint64_t>(update.value.value());
  }
  return numbers;
}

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
  EXPECT_THAT(assigned_numbers(later, record), ElementsAre(Pair("new", 3U)));
}

TEST(Number, OneThatIsNotInTheYamlKeepsItsOwnUntilTheLedgerForgetsIt) {
  Record record;
  record.apply(Put{new_numbers(with({"sw1", "sw2", "sw3"}), record)});
  record.apply(Put{{{fact::kAgentKey.of(NodeId("sw1")), "k"}}});
  const Config less = in_order(with({"sw2", "sw3", "sw4"}), record);
  EXPECT_EQ(number_of(record, NodeId("sw2"), 0), 1U);
  EXPECT_THAT(assigned_numbers(less, record), ElementsAre(Pair("sw4", 3U)));
}

TEST(Number, WhomAnAdoptionLeftBehindSharesItsAddressWithNobody) {
  Record record;
  record.apply(Put{new_numbers(with({"sw1", "sw2", "sw3"}), record)});
  record.apply(Put{{{fact::kNotAdopted.of(NodeId("sw3")), true}}});
  EXPECT_THAT(assigned_numbers(with({"sw1", "sw2", "sw4"}), record), ElementsAre(Pair("sw4", 3U)));
}

TEST(Number, WhoIsInstalledInALedgerOfBeforeKeepsItsAddress) {
  Record record;
  record.apply(
      Put{{{fact::kAgentKey.of(NodeId("sw1")), "k"}, {fact::kAgentKey.of(NodeId("sw3")), "k"}}});
  // Its machine is being replaced.
  record.apply(Begin{{.node = NodeId("sw2"), .params = InstallIntent{}}});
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
  record.apply(
      Put{{{fact::kNodeNumber.of(NodeId("sw1")), 0U}, {fact::kNodeNumber.of(NodeId("sw2")), 79U}}});
  EXPECT_THAT(assigned_numbers(with({"sw1", "sw2", "sw3"}), record), ElementsAre(Pair("sw3", 1U)));
}

TEST(Number, WhereTheLedgerHasNoneItIsThePlaceInTheYaml) {
  const Record record;
  EXPECT_EQ(number_of(record, NodeId("sw2"), 1), 1U);
  EXPECT_THAT(names_of(in_order(with({"b", "a"}), record)), ElementsAre("b", "a"));
  EXPECT_THAT(assigned_numbers(with({}), record), IsEmpty());
  EXPECT_EQ(overlay_address("10.78.0.0/24", 2), "10.78.0.13");
}

}  // namespace number_test
}  // namespace skep::coordinator
