#include <gmock/gmock.h>

#include "coordinator/policy/stop_order.h"
#include "tests/fakes/coordinator/bring_up.h"

namespace skep::coordinator {
namespace order_of_stop_test {

class OrderOfStopTest : public testing::Test {
 protected:
  OrderOfStopTest() {
    state.apply(Put{{{fact::kStateUuid, "u"}}});
    for (NodeState& target : fleet.nodes) {
      state.apply(Put{{{fact::kAgentKey.of(target.name), "k"}}});
      target.phase = Phase::Online;
      target.samples = 2;
      target.health = protocol::Health{.galera = {.container_running = true,
                                               .answered = true,
                                               .state = "Synced",
                                               .cluster_status = "Primary",
                                               .state_uuid = "u"}};
    }
  }
  NodeId next() const {
    const StopOrder order = stop_order({config, request, state, fleet, {}}, Tick{});
    return order.stopping == nullptr ? NodeId{} : order.stopping->name;
  }

  Config config = three_nodes();
  Request request{.kind = OperationKind::Down};
  ClusterState state;
  Fleet fleet = make_fleet(config, Tick{});
};

TEST_F(OrderOfStopTest, TakesTheLastOfTheYamlFirst) {
  EXPECT_EQ(next(), node(3));
}

TEST_F(OrderOfStopTest, TakesWhoStillTakesACopyBeforeItsDonor) {
  fleet.nodes[0].health->galera = {.container_running = true};
  fleet.nodes[2].health->galera.state = "Donor/Desynced";

  EXPECT_EQ(next(), node(1));
}

}  // namespace order_of_stop_test
}  // namespace skep::coordinator
