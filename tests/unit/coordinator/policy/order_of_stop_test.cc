#include <gmock/gmock.h>

#include "coordinator/policy/stop_order.h"
#include "tests/fakes/coordinator/bring_up.h"

namespace skep::coordinator {
namespace order_of_stop_test {

class OrderOfStopTest : public testing::Test {
 protected:
  OrderOfStopTest() {
    record.apply(Put{{{fact::kStateUuid, "u"}}});
    for (NodeState& one : fleet.nodes) {
      record.apply(Put{{{fact::kAgentKey.of(one.name), "k"}}});
      one.phase = Phase::Speaking;
      one.samples = 2;
      one.health = protocol::Health{.galera = {.container_running = true,
                                               .answered = true,
                                               .state = "Synced",
                                               .cluster_status = "Primary",
                                               .state_uuid = "u"}};
    }
  }
  NodeId next() const {
    const StopOrder order = order_of_stop({config, request, record, fleet, {}}, Tick{});
    return order.stops == nullptr ? NodeId{} : order.stops->name;
  }

  Config config = three_nodes();
  Request request{.aim = Aim::Down};
  Record record;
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
