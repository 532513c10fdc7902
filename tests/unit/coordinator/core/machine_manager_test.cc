#include "coordinator/core/machine_manager.h"

#include <gtest/gtest.h>

#include "tests/fakes/coordinator/bring_up.h"

namespace skep::coordinator {
namespace machine_manager_test {

TEST(MachineManagerTest, AFailedCallCountsOnlyUntilTheAgentHasConnected) {
  const Error timeout{Code::Unavailable, "Connection timed out"};
  const std::map<std::string, std::function<void(MachineManager&)>> failures{
      {"order",
       [&](MachineManager& m) {
         m.on_ordered({node(1), timeout});
       }},
      {"SSH check",
       [&](MachineManager& m) {
         m.on_ssh_checked({node(1), timeout});
       }},
      {"installation", [&](MachineManager& m) {
         m.on_installed({node(1), timeout});
       }}};
  for (const auto& [call, fail] : failures) {
    SCOPED_TRACE(call);
    RunState run(three_nodes(), UpRequest{}, {}, {});
    MachineManager machines(run);
    NodeState& booting = *run.fleet().find(node(1));
    booting.phase = Phase::Booting;
    fail(machines);
    EXPECT_EQ(booting.provisioning.calls.failures, 1U);

    booting.provisioning.calls.busy = true;
    update_node(booting, protocol::Hello{}, run.now().tick);
    fail(machines);
    EXPECT_FALSE(booting.provisioning.calls.busy);
    EXPECT_FALSE(stuck_error(booting, run.now().tick + 2 * kEnrollTimeout));
  }
}

}  // namespace machine_manager_test
}  // namespace skep::coordinator
