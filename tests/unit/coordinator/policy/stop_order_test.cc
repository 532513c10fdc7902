#include "coordinator/policy/maintenance/stop_order.h"

#include <gmock/gmock.h>

#include "tests/fakes/coordinator/bring_up.h"

namespace skep::coordinator {
namespace stop_order_test {

class StopOrderTest : public testing::Test {
 protected:
  StopOrderTest() {
    state.apply(Put{{{fact::kStateUuid, "u"}}});
    for (NodeState& target : fleet.nodes) {
      state.apply(Put{{{fact::kAgentKey.of(target.name), "k"}}});
      target.phase = Phase::Online;
      target.history.samples = 2;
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
  Request request = DownRequest{};
  ClusterState state;
  Fleet fleet = make_fleet(config, Tick{});
};

TEST_F(StopOrderTest, StopsTheLastNodeFirst) {
  EXPECT_EQ(next(), node(3));
}

TEST_F(StopOrderTest, StopsAJoinerBeforeItsDonor) {
  fleet.nodes[0].health->galera = {.container_running = true};
  fleet.nodes[2].health->galera.state = "Donor/Desynced";

  EXPECT_EQ(next(), node(1));
}

}  // namespace stop_order_test
}  // namespace skep::coordinator
