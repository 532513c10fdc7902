#include "coordinator/policy/bringup/node_number.h"

#include <gmock/gmock.h>

#include <set>

#include "tests/fakes/coordinator/bring_up.h"

namespace skep::coordinator {
namespace node_number_test {

using testing::ElementsAre;
using testing::IsEmpty;
using testing::Pair;

std::map<std::string, std::uint64_t> assigned_numbers(const Config& config,
                                                      const ClusterState& state) {
  std::map<std::string, std::uint64_t> numbers;
  for (const FactUpdate& update : assign_node_numbers(config, state)) {
    EXPECT_EQ(update.id, fact::kNodeNumber.id);
    numbers[update.subject] = std::get<std::uint64_t>(update.value.value());
  }
  return numbers;
}

Config config_with(std::vector<std::string> names) {
  Config config = three_nodes();
  const NodeConfig target = config.nodes.front();
  config.nodes.assign(names.size(), target);
  for (std::size_t i = 0; i < names.size(); ++i) config.nodes[i].name = NodeId(names[i]);
  return config;
}

std::vector<std::string> node_names(const Config& config) {
  std::vector<std::string> names;
  for (const NodeConfig& node : config.nodes) names.push_back(node.name.value);
  return names;
}

TEST(NodeNumberTest, SurvivesReorderingTheConfig) {
  ClusterState state;
  state.apply(Put{assign_node_numbers(config_with({"sw1", "sw2", "sw3"}), state)});
  const Config later = sort_by_node_number(config_with({"sw3", "new", "sw1", "sw2"}), state);
  EXPECT_THAT(node_names(later), ElementsAre("sw1", "sw2", "sw3", "new"));
  EXPECT_THAT(assigned_numbers(later, state), ElementsAre(Pair("new", 3U)));
}

TEST(NodeNumberTest, StaysReservedForAnUnlistedNode) {
  ClusterState state;
  state.apply(Put{assign_node_numbers(config_with({"sw1", "sw2", "sw3"}), state)});
  state.apply(Put{{{fact::kAgentKey.of(NodeId("sw1")), "k"}}});
  const Config less = sort_by_node_number(config_with({"sw2", "sw3", "sw4"}), state);
  EXPECT_EQ(node_number(state, NodeId("sw2"), 0), 1U);
  EXPECT_THAT(assigned_numbers(less, state), ElementsAre(Pair("sw4", 3U)));
}

TEST(NodeNumberTest, StaysReservedForANodeThatWasNotAdopted) {
  ClusterState state;
  state.apply(Put{assign_node_numbers(config_with({"sw1", "sw2", "sw3"}), state)});
  state.apply(Put{{{fact::kNotAdopted.of(NodeId("sw3")), true}}});
  EXPECT_THAT(assigned_numbers(config_with({"sw1", "sw2", "sw4"}), state),
              ElementsAre(Pair("sw4", 3U)));
}

TEST(NodeNumberTest, InstalledNodesAreNumberedFirst) {
  ClusterState state;
  state.apply(
      Put{{{fact::kAgentKey.of(NodeId("sw1")), "k"}, {fact::kAgentKey.of(NodeId("sw3")), "k"}}});
  // The machine of sw2 is being replaced.
  state.apply(Begin{{.node = NodeId("sw2"), .params = InstallIntent{}}});
  EXPECT_THAT(node_names(sort_by_node_number(config_with({"new", "sw1", "sw2", "sw3"}), state)),
              ElementsAre("sw1", "sw2", "sw3", "new"));
}

TEST(NodeNumberTest, StaysUniqueAfterMisspelledNames) {
  ClusterState state;
  state.apply(Put{assign_node_numbers(config_with({"sw11", "sw2", "sw3"}), state)});
  state.apply(Put{assign_node_numbers(config_with({"sw1", "sw2", "sw33"}), state)});
  state.apply(Put{assign_node_numbers(config_with({"sw1", "sw2", "sw3"}), state)});
  const std::set<std::uint32_t> all{node_number(state, NodeId("sw1"), 0),
                                    node_number(state, NodeId("sw2"), 0),
                                    node_number(state, NodeId("sw3"), 0)};
  EXPECT_EQ(all.size(), 3U);
}

TEST(NodeNumberTest, ReusesFreedNumbersAtTheLimit) {
  ClusterState state;
  state.apply(
      Put{{{fact::kNodeNumber.of(NodeId("sw1")), 0U}, {fact::kNodeNumber.of(NodeId("sw2")), 79U}}});
  EXPECT_THAT(assigned_numbers(config_with({"sw1", "sw2", "sw3"}), state),
              ElementsAre(Pair("sw3", 1U)));
}

TEST(NodeNumberTest, FallsBackToTheConfigOrder) {
  const ClusterState state;
  EXPECT_EQ(node_number(state, NodeId("sw2"), 1), 1U);
  EXPECT_THAT(node_names(sort_by_node_number(config_with({"b", "a"}), state)),
              ElementsAre("b", "a"));
  EXPECT_THAT(assigned_numbers(config_with({}), state), IsEmpty());
  EXPECT_EQ(overlay_address("10.78.0.0/24", 2), "10.78.0.13");
}

}  // namespace node_number_test
}  // namespace skep::coordinator
