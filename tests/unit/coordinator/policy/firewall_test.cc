#include "coordinator/policy/security/firewall.h"

#include <gmock/gmock.h>

#include "common/reasons/host.h"

namespace skep::coordinator {
namespace firewall_test {

TEST(FirewallPolicyTest, AllowsThePrivateNetworkUnlessClientsAreListed) {
  Config config;
  EXPECT_EQ(build_firewall_spec(config, "10.0.8.0/24"),
            (protocol::FirewallSpec{true, {"10.0.8.0/24"}}));
  config.allowed_clients.emplace();
  EXPECT_EQ(build_firewall_spec(config, "10.0.8.0/24"), protocol::FirewallSpec{true});
  config.firewall = false;
  EXPECT_FALSE(build_firewall_spec(config, "10.0.8.0/24").enabled);
}

TEST(FirewallPolicyTest, AToleratedFailureIsReportedButDoesNotMakeTheNodeStuck) {
  NodeState node;
  node.phase = Phase::Online;
  protocol::Report report{.reconciler = ReconcilerName(protocol::reconciler::kFirewall),
                          .state = protocol::ReconcilerState::Ready};
  update_node(node, report, Tick{});
  EXPECT_FALSE(tolerated_firewall_failure(node));
  report.reason = Reason::FirewallFailed;
  update_node(node, report, Tick{});
  EXPECT_TRUE(tolerated_firewall_failure(node));
  EXPECT_FALSE(stuck_error(node, Tick{std::chrono::hours(1)}));
}

}  // namespace firewall_test
}  // namespace skep::coordinator
