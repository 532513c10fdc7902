#include "common/reasons/operations.h"
#include "tests/unit/coordinator/operations/membership_fixture.h"

namespace skep::coordinator {
namespace alter_test {

using namespace std::chrono_literals;
using protocol::TaskKind;

class AlterTest : public MembershipTest {
 protected:
  AlterTest() { EXPECT_EQ(error_of(harness.up()), ""); }

  /// Starts a copy that does not end, and returns the number of its node.
  int start_long_copy() {
    for (fakes::FakeAgent* agent : harness.agents()) agent->endless_tasks = {TaskKind::AlterTable};
    EXPECT_EQ(error_of(harness.run(OperateRequest{.operation = change, .detach = true})), "");
    harness.run(WatchRequest{}, 10s);
    for (fakes::FakeAgent* agent : harness.agents()) agent->endless_tasks = {};
    EXPECT_EQ(all_tasks(), 1);
    return tasks_of(1) == 1 ? 1 : tasks_of(2) == 1 ? 2 : 3;
  }
  std::ptrdiff_t tasks_of(int number) {
    return std::ranges::count(harness.agent(number).tasks_run, TaskKind::AlterTable);
  }
  std::ptrdiff_t all_tasks() { return tasks_of(1) + tasks_of(2) + tasks_of(3); }
  bool is_idle() { return harness.ledger().get(fact::kOperations).empty(); }

  AlterParams change{{"shop", "orders"}, "ADD KEY (customer)"};
};

TEST_F(AlterTest, ChangesTheTableAndThenCleansUp) {
  EXPECT_EQ(error_of(operate(change)), "");
  EXPECT_TRUE(is_idle());
  EXPECT_EQ(all_tasks(), 2);
  EXPECT_TRUE(harness.ledger().facts().nodes_with(fact::kTask).empty());
}

TEST_F(AlterTest, RefusesASystemTable) {
  change.table.database = "mysql";
  EXPECT_EQ(reason_of(operate(change)), Reason::AlterRefused);
  EXPECT_EQ(all_tasks(), 0);
}

TEST_F(AlterTest, CleansUpAfterAnAbort) {
  start_long_copy();
  EXPECT_EQ(error_of(abort_operation()), "");
  harness.run(WatchRequest{}, 30s);
  EXPECT_TRUE(is_idle());
  EXPECT_EQ(all_tasks(), 2);
}

TEST_F(AlterTest, ADeadWriterCanBeReplacedBeforeTheCleanUp) {
  const int writer = start_long_copy();
  harness.power_off(writer);
  EXPECT_EQ(error_of(operate(ReplaceParams{{node(writer)}})), "");
  harness.run(WatchRequest{}, 2min);
  EXPECT_TRUE(is_idle());
  EXPECT_EQ(members(), "sw1 sw2 sw3");
  EXPECT_EQ(all_tasks(), 2);
}

TEST_F(AlterTest, ADeadReplicaCanBeReplacedDuringTheCopy) {
  const int replica = start_long_copy() % 3 + 1;
  harness.power_off(replica);
  EXPECT_EQ(error_of(operate(ReplaceParams{{node(replica)}})), "");
  EXPECT_EQ(members(), "sw1 sw2 sw3");
  EXPECT_EQ(all_tasks(), 1);
  EXPECT_FALSE(is_idle());
}

}  // namespace alter_test
}  // namespace skep::coordinator
