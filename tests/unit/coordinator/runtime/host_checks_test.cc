#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "common/explanation.h"
#include "common/reasons/commands.h"
#include "common/reasons/host.h"
#include "coordinator/preflight/evaluate.h"
#include "coordinator/preflight/targets.h"
#include "coordinator/render/check.h"
#include "coordinator/runtime/checked_install.h"
#include "tests/fakes/coordinator/bring_up.h"

namespace skep::coordinator::checks {
namespace {

using protocol::Arrival;
using protocol::IpProtocol;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

/// Three new hosts on a working network.
class HostChecksTest : public testing::Test {
 protected:
  HostChecksTest() {
    std::vector<Machine> machines;
    for (const int i : {1, 2, 3}) {
      machines.push_back({.node = node(i), .private_address = "10.77.0.1" + std::to_string(i)});
      fleet.find(node(i))->machine = machines.back();
    }
    for (const CheckTarget& target : make_targets(input(), {}, machines))
      hosts.push_back({.target = target, .mtu = 1500});
    for (InspectedHost& from : hosts) {
      for (InspectedHost& to : hosts) connect(from, to);
    }
  }

  static void connect(InspectedHost& from, InspectedHost& to) {
    for (const IpProtocol kind : {IpProtocol::Tcp, IpProtocol::Udp}) {
      for (const std::uint16_t port :
           probed_ports(kind, to.target.spec.self(), to.target.spec.swarm.kind)) {
        to.report.arrivals.push_back({from.name(), kind, port, 1500, 1500});
        if (kind == IpProtocol::Tcp) from.answers.push_back({to.name(), port});
      }
    }
  }

  /// Sets the largest packets that reach a port of sw2, before and behind its firewall.
  void limit(std::uint16_t port, std::uint32_t seen, std::uint32_t accepted) {
    for (Arrival& arrival : hosts[1].report.arrivals) {
      if (arrival.port == port) arrival = {arrival.from, arrival.protocol, port, seen, accepted};
    }
  }

  std::vector<std::string> problems() const {
    std::vector<std::string> lines;
    for (const CheckResult& result : evaluate(hosts)) {
      if (result.status == CheckStatus::Pass) continue;
      lines.push_back(std::string(protocol::to_string(result.status)) + " " + result.node.value +
                      " " + result.message);
    }
    return lines;
  }

  PolicyInput input() const { return {config, request, state, fleet, {}}; }

  Config config = three_nodes();
  Request request;
  ClusterState state;
  Fleet fleet = make_fleet(config, {});
  std::vector<InspectedHost> hosts;
};

TEST_F(HostChecksTest, NodesWithTheSameResultShareARow) {
  EXPECT_EQ(check_text(evaluate(hosts), {}),
            "RESULT  CHECK  NODES        DETAILS\n"
            "pass    ssh    sw1 sw2 sw3  logged in as root\n"
            "pass    tcp    sw1 sw2 sw3  2377, 7946, 8300, 8301, 3306 reachable\n"
            "pass    udp    sw1 sw2 sw3  4789, 7946, 8301 reachable\n"
            "pass    mtu    sw1 sw2 sw3  1500 bytes\n\nAll checks passed.\n");
}

TEST_F(HostChecksTest, AFirewallIsExcusedOnlyUntilSkepShouldHaveOpenedIt) {
  limit(4789, 1500, 0);
  EXPECT_THAT(problems(), ElementsAre("fail sw2 UDP 4789 blocked from sw1, sw3"));
  hosts[1].report.firewall = "firewalld";
  EXPECT_THAT(problems(), IsEmpty());
  hosts[0].report.joined = hosts[1].report.joined = true;
  EXPECT_THAT(problems(), ElementsAre("fail sw2 UDP 4789 blocked from sw1"));
}

TEST_F(HostChecksTest, ARefusalByTheNetworkIsFoundDespiteAClosedFirewall) {
  hosts[1].report.firewall = "ufw";
  limit(2377, 0, 0);
  EXPECT_THAT(problems(), ElementsAre("fail sw2 TCP 2377 blocked from sw1, sw3"));
}

TEST_F(HostChecksTest, ASmallMtuFailsOnlyIfTheClusterWouldExceedIt) {
  limit(4789, 1400, 1400);
  EXPECT_THAT(problems(), ElementsAre("fail sw2 the path carries only 1400 bytes"));
  hosts[1].mtu = 1400;
  EXPECT_THAT(problems(), ElementsAre("warn sw2 the path carries only 1400 bytes"));
  hosts[0].report.joined = true;
  EXPECT_THAT(problems(), ElementsAre("fail sw2 the path carries only 1400 bytes"));
  hosts[1].target.configured_mtu = 1400;
  EXPECT_THAT(problems(), IsEmpty());
}

TEST_F(HostChecksTest, BlamesTheClockThatDiffersFromTheOthers) {
  hosts[0].clock_offset = hosts[1].clock_offset = Duration(90'000);
  EXPECT_THAT(problems(), ElementsAre(HasSubstr("fail sw3 90 s behind")));
  hosts[2].clock_error = Duration(90'000);
  EXPECT_THAT(problems(), IsEmpty());
}

TEST_F(HostChecksTest, AnUnreachableHostDoesNotFailTheOthers) {
  hosts[2].error = Error{Code::Unavailable, "timed out", Reason::HostUnreachable};
  hosts[2].answers.clear();
  EXPECT_THAT(problems(), ElementsAre("fail sw3 timed out"));
  hosts[2].target.network_only = true;
  EXPECT_THAT(problems(), IsEmpty());
}

TEST_F(HostChecksTest, OnlyANewHostIsCheckedBeforeItsInstallation) {
  fleet.nodes[2].phase = Phase::Online;
  const auto targets = targets_before_install(input(), {}, fleet.nodes[0]);
  ASSERT_EQ(targets.size(), 2U);
  EXPECT_EQ(targets[1].spec.node, node(3));
  EXPECT_TRUE(targets[1].network_only);
  state.apply(Put{{{fact::kAgentKey.of(node(1)), "key"}}});
  EXPECT_TRUE(targets_before_install(input(), {}, fleet.nodes[0]).empty());
  request = UpRequest{.skip_checks = true};
  EXPECT_TRUE(targets_before_install(input(), {}, fleet.nodes[1]).empty());
}

TEST_F(HostChecksTest, AFailureStopsTheInstallationButAWarningDoesNot) {
  struct : fakes::FakeInstaller {
    CheckResults inspect(const std::vector<CheckTarget>&) override { return {result}; }
    CheckResult result = CheckResult::fail(Check::Ports, Reason::PortInUse, "3306 is taken", {});
  } installer;
  const InstallAgent effect{.machine = hosts[0].target.machine};
  const Error error = check_and_install(installer, effect).result.error();
  EXPECT_EQ(error.code, Code::Refused);
  EXPECT_THAT(full_text(error), HasSubstr("3306 is taken (PortInUse)"));
  installer.result.reason = Reason::PackageMirrorUnreachable;
  EXPECT_EQ(check_and_install(installer, effect).result.error().code, Code::Unavailable);
  EXPECT_FALSE(installer.installed(node(1)));
  installer.result.status = CheckStatus::Warn;
  EXPECT_EQ(check_and_install(installer, effect).warnings.size(), 1U);
  EXPECT_TRUE(installer.installed(node(1)));
}

}  // namespace
}  // namespace skep::coordinator::checks
