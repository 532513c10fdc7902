#include "common/reasons/operations.h"
#include "tests/unit/coordinator/operations/membership_fixture.h"

namespace skep::coordinator {
namespace alter_test {

using namespace std::chrono_literals;
using protocol::TaskKind;

class AlterTest : public MembershipTest {
 protected:
  AlterTest() { EXPECT_EQ(error_of(harness.up()), ""); }

  /// Starts a copy on the writer, sw1, that does not end.
  void start_long_copy() {
    harness.agent(1).endless_tasks = {TaskKind::AlterTable};
    EXPECT_EQ(error_of(harness.run(OperateRequest{.operation = change, .detach = true})), "");
    harness.run(WatchRequest{}, 10s);
    EXPECT_EQ(tasks_of(1), 1);
    harness.agent(1).endless_tasks = {};
  }
  std::ptrdiff_t tasks_of(int number) {
    return std::ranges::count(harness.agent(number).tasks_run, TaskKind::AlterTable);
  }
  bool is_idle() { return harness.ledger().get(fact::kOperations).empty(); }

  AlterParams change{{"shop", "orders"}, "ADD KEY (customer)"};
};

TEST_F(AlterTest, RunsOnTheWriterAndThenCleansUp) {
  EXPECT_EQ(error_of(operate(change)), "");
  EXPECT_EQ(tasks_of(1), 2);
  EXPECT_TRUE(harness.ledger().facts().nodes_with(fact::kTask).empty());
}

TEST_F(AlterTest, RefusesASystemTable) {
  change.table.database = "mysql";
  EXPECT_EQ(reason_of(operate(change)), Reason::AlterRefused);
  EXPECT_EQ(tasks_of(1), 0);
}

TEST_F(AlterTest, CleansUpAfterAnAbort) {
  start_long_copy();
  abort_operation();
  EXPECT_TRUE(is_idle());
  EXPECT_EQ(tasks_of(1), 2);
}

TEST_F(AlterTest, ADeadWriterCanBeReplacedBeforeTheCleanUp) {
  start_long_copy();
  harness.power_off(1);
  EXPECT_EQ(error_of(operate(ReplaceParams{{node(1)}})), "");
  harness.run(WatchRequest{}, 2min);
  EXPECT_TRUE(is_idle());
  EXPECT_EQ(members(), "sw1 sw2 sw3");
  EXPECT_EQ(tasks_of(2) + tasks_of(3) + tasks_of(1), 1);
}

TEST_F(AlterTest, ADeadReplicaCanBeReplacedDuringTheCopy) {
  start_long_copy();
  harness.power_off(3);
  EXPECT_EQ(error_of(operate(ReplaceParams{{node(3)}})), "");
  EXPECT_EQ(members(), "sw1 sw2 sw3");
  EXPECT_EQ(tasks_of(1), 1);
  EXPECT_FALSE(is_idle());
}

}  // namespace alter_test
}  // namespace skep::coordinator
