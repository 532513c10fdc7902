// Tests how long runs reconnect to agents that are reached through SSH.

#include "coordinator/core/agent_sessions.h"

#include <gtest/gtest.h>

#include "tests/fakes/coordinator/bring_up.h"

namespace skep::coordinator {
namespace agent_sessions_test {

TEST(AgentSessions, AReadOnlyWatchReopensARelayAndThenForgetsItsFailure) {
  ClusterState state;
  state.facts.apply({{fact::kAgentKey.of(node(1)), "key"}});
  RunState run(three_nodes(), ObserveRequest{.watch = true}, state, {});
  run.set_listening();
  NodeState& member = *run.fleet().find(node(1));
  member.phase = Phase::Lost;
  member.machine = Machine{.node = member.name, .running = true};
  member.provisioning.calls.failures = 1;
  HealthMonitor monitor;
  AgentSessions sessions(run, monitor, "");

  sessions.detect_silent_agents();
  const std::vector<Action> effects = run.take_effects();
  ASSERT_EQ(effects.size(), 1U);
  EXPECT_TRUE(std::holds_alternative<OpenRelay>(effects.front()));

  member.phase = Phase::Online;
  run.set_now({.tick = Tick(Duration(1'000))});
  sessions.detect_silent_agents();
  EXPECT_EQ(member.provisioning.calls.failures, 0U);
}

}  // namespace agent_sessions_test

}  // namespace skep::coordinator
