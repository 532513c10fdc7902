#include <gmock/gmock.h>

#include "common/reasons/health.h"
#include "coordinator/health/services.h"
#include "coordinator/model/nodes/managers.h"
#include "tests/fakes/coordinator/bring_up.h"

namespace skep::coordinator {
namespace manager_health_test {

using protocol::ManagerRole;
using Reasons = std::vector<ReasonCode>;

class ManagerHealthTest : public testing::Test {
 protected:
  ManagerHealthTest() {
    for (NodeState& entry : fleet.nodes) {
      entry.phase = Phase::Online;
      entry.health = protocol::Health{.stage = protocol::Stage::Serving};
      entry.health->manager = {.role = ManagerRole::Replica, .unchanged_for = kManagerSettleTime};
    }
  }
  protocol::ManagerStatus& first() { return fleet.nodes[0].health->manager; }
  Reasons reasons(std::size_t index) const {
    Conditions conditions;
    check_manager_health(fleet, fleet.nodes[index], conditions);
    Reasons all;
    for (const Condition& condition : conditions.take()) all.push_back(condition.reason);
    return all;
  }

  Fleet fleet = make_fleet(three_nodes(), Tick{});
};

TEST_F(ManagerHealthTest, AllowsTimeForARestartAndAnElection) {
  first() = {.role = ManagerRole::Down};
  EXPECT_EQ(reasons(0), Reasons{});
  EXPECT_EQ(reasons(1), Reasons{});
  first().unchanged_for = kManagerSettleTime;
  EXPECT_EQ(reasons(0), Reasons{Reason::SwarmManagerDown});
  EXPECT_EQ(reasons(1), Reasons{Reason::SwarmNoPrimary});
}

TEST_F(ManagerHealthTest, NamesTheEngineThatThePrimaryCannotUse) {
  first().role = ManagerRole::Primary;
  first().engines = {{NodeId("sw2"), protocol::EngineHealth::Healthy}, {NodeId("sw3")}};
  EXPECT_EQ(reasons(1), Reasons{});
  EXPECT_EQ(reasons(2), Reasons{Reason::SwarmEngineUnhealthy});
}

}  // namespace manager_health_test
}  // namespace skep::coordinator
