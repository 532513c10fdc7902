#include "coordinator/core/machine_manager.h"

#include <gtest/gtest.h>

#include "tests/fakes/coordinator/bring_up.h"

namespace skep::coordinator {
namespace machine_manager_test {

TEST(MachineManagerTest, AFailedSshCheckCountsOnlyUntilTheAgentHasConnected) {
  RunState run(three_nodes(), {.kind = RunKind::Up}, {}, {});
  MachineManager machines(run);
  NodeState& booting = *run.fleet().find(node(1));
  booting.phase = Phase::Booting;
  const SshChecked failure{node(1), Error{Code::Unavailable, "Connection timed out"}};
  machines.on_ssh_checked(failure);
  EXPECT_EQ(booting.calls.failures, 1U);

  booting.calls.busy = true;
  update_node(booting, protocol::Hello{}, run.now().tick);
  machines.on_ssh_checked(failure);
  EXPECT_FALSE(booting.calls.busy);
  EXPECT_FALSE(stuck_error(booting, run.now().tick + 2 * kEnrollTimeout));
}

}  // namespace machine_manager_test
}  // namespace skep::coordinator
