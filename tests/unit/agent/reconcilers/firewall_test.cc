#include "agent/core/fencing.h"
#include "agent/preconditions/checks.h"
#include "agent/reconcilers/host/firewall/detect.h"
#include "agent/reconcilers/host/firewall/reconciler.h"
#include "common/reasons/host.h"
#include "common/strings.h"
#include "tests/support/host_fixture.h"

namespace skep::agent::firewall {
namespace firewall_test {

using testing::AllOf;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;

constexpr const char* kHostRuleset = R"(flush ruleset
add chain inet filter input { type filter hook input priority filter; policy drop; }
add chain inet filter forward { type filter hook forward priority filter; policy drop; }
add rule inet filter input tcp dport 2222 accept)";

class FirewallTest : public support::HostFixture {
 protected:
  FirewallTest() {
    context.spec.firewall = {true, {"10.9.0.0/24"}};
    add_ss(*host);
  }

  void add_ss(fakes::FakeHost& target) {
    target.more_tools = [this](const RunTool& tool) -> std::optional<EffectResult> {
      if (tool.argv[0] != "ss") return std::nullopt;
      return ToolResult{.out = "LISTEN 0 128 *:" + ssh_port + R"( *:* users:(("sshd",pid=7)))"};
    };
  }

  static void add_firewalls(fakes::FakeHost& target) {
    target.firewall.nft(kHostRuleset);
    target.firewall.firewalld = {.running = true, .zone = "public"};
    target.files.put("/usr/sbin/ufw", "");
    target.files.put("/etc/ufw/ufw.conf", "ENABLED=yes\n");
    target.files.put("/etc/ufw/user.rules",
                     "### tuple ### allow tcp 2222 0.0.0.0/0 any 0.0.0.0/0 in\n");
  }

  void reconcile() { ASSERT_EQ(error_text(run<FirewallReconciler>()), ""); }

  /// Returns the rules of all three firewalls.
  std::string rules() const {
    std::string text = host->firewall.ruleset();
    const FirewalldStatus& status = host->firewall.firewalld;
    EXPECT_EQ(status.runtime, status.permanent);
    for (const RichRule& rule : status.runtime) text += rule.zone + " " + rule.text + "\n";
    return text + host->files.text("/etc/ufw/user.rules").value_or("");
  }

  std::vector<EffectResult> execute(const std::vector<Effect>& effects) {
    std::vector<EffectResult> results;
    results.reserve(effects.size());
    for (const Effect& effect : effects) results.push_back(host->execute(effect));
    return results;
  }

  bool monitor_finds_problem() {
    const protocol::GaleraSample member;
    const preconditions::Node node{context.spec, context.host, member};
    return check_firewall(node, execute(probe_firewall(node))).value().has_value();
  }

  std::string ssh_port = "2222";
};

TEST_F(FirewallTest, RestrictsThePortsOfAHostWithoutAFirewallAlsoAfterAReboot) {
  reconcile();
  host->power_cut();
  EXPECT_THAT(rules(),
              AllOf(HasSubstr("10.77.0.12 ip daddr 10.77.0.11 udp dport { 4789,"),
                    HasSubstr("10.77.0.12 ip daddr 10.77.0.11 tcp dport { 53, 2376, 3306,"),
                    HasSubstr("10.9.0.0/24 ip daddr 10.77.0.11 tcp dport { 53, 2376, 3306,"),
                    Not(HasSubstr("10.9.0.0/24 ip daddr 10.77.0.11 tcp dport { 2377")),
                    HasSubstr("3306, 3307, 3308 } counter drop"),
                    HasSubstr("\tudp dport 4789 counter drop"), Not(HasSubstr("policy drop"))));
  EXPECT_FALSE(monitor_finds_problem());
}

TEST_F(FirewallTest, OpensFirewallsThatAreEnabledLater) {
  context.spec.endpoint.virtual_ip = "10.77.0.100";
  reconcile();
  add_firewalls(*host);
  EXPECT_TRUE(monitor_finds_problem());
  reconcile();
  EXPECT_FALSE(monitor_finds_problem());
  EXPECT_THAT(rules(), AllOf(HasSubstr("ct status dnat accept"), HasSubstr("ip protocol 112"),
                             HasSubstr(R"("10.77.0.100" port port="3307-3308" protocol="tcp")"),
                             HasSubstr("allow vrrp any 10.77.0.11 any 10.77.0.12 in")));
}

TEST_F(FirewallTest, LeavesADisabledUfwAlone) {
  add_firewalls(*host);
  host->files.put("/etc/ufw/ufw.conf", "ENABLED=no\n");
  reconcile();
  EXPECT_THAT(rules(), Not(HasSubstr("comment=")));
}

TEST_F(FirewallTest, BlocksAKeptMachineEvenAsAClientAndOnOpenConnections) {
  context.spec.firewall.blocked = {"10.9.0.7"};
  reconcile();
  const std::string text = rules();
  EXPECT_LT(text.find("saddr 10.9.0.7 ip daddr 10.77.0.11 tcp dport { 53, 2376, 3306,"),
            text.find("ct state established"));
}

TEST_F(FirewallTest, FollowsAReplacedPeer) {
  add_firewalls(*host);
  reconcile();
  context.spec.peers[2].private_address = "10.77.0.14";
  reconcile();
  EXPECT_THAT(rules(), AllOf(Not(HasSubstr("10.77.0.13")), HasSubstr("saddr 10.77.0.14"),
                             HasSubstr("any 10.77.0.14 in"), HasSubstr("\"10.77.0.14\"")));
}

TEST_F(FirewallTest, UsesTheZonesOfTheSourcesExceptThoseThatBlock) {
  add_firewalls(*host);
  host->firewall.firewalld.sources = {
      {"internal", {"10.77.0.0/24"}}, {"drop", {"10.9.0.66"}}, {"work", {"192.0.2.0/24"}}};
  reconcile();
  EXPECT_THAT(rules(), AllOf(HasSubstr("internal rule"), Not(HasSubstr("drop rule")),
                             Not(HasSubstr("work rule"))));
}

TEST_F(FirewallTest, ATeardownLeavesExactlyTheOperatorsRules) {
  add_firewalls(*host);
  host->firewall.change(
      {.add = {{"public", R"(rule family="ipv4" source address="10.77.0.12" destination )"
                          R"(address="10.77.0.11" port port="2377" protocol="tcp" accept)"}}});
  const std::string before = rules();
  reconcile();
  context.spec.down = true;
  reconcile();
  EXPECT_EQ(rules(), before);
  EXPECT_THAT(host->durable_state(), Not(HasSubstr("Written by Skep")));
  EXPECT_FALSE(host->units["skep-firewall.service"].enabled);
}

TEST_F(FirewallTest, TurningItOffDoesNotCutOffThePeers) {
  add_firewalls(*host);
  reconcile();
  context.spec.firewall = {};
  reconcile();
  EXPECT_THAT(rules(), AllOf(Not(HasSubstr("inet skep")), HasSubstr("saddr 10.77.0.12"),
                             HasSubstr("public rule"), HasSubstr("any 10.77.0.12 in")));
  host->power_cut();
  EXPECT_THAT(rules(), Not(HasSubstr("inet skep")));
}

TEST_F(FirewallTest, ChangesNothingIfItIsOffOrIfSshHasOneOfThePorts) {
  ssh_port = "3307";
  const auto result = run<FirewallReconciler>();
  ASSERT_FALSE(result);
  EXPECT_EQ(result.error().reason, Reason::PortInUse);
  context.spec.firewall = {};
  reconcile();
  EXPECT_THAT(host->changes(), IsEmpty());
  EXPECT_EQ(rules(), "");
}

TEST_F(FirewallTest, ToleratesAFailureOnlyAfterTheNodeHasJoined) {
  const FirewallReconciler reconciler(context);
  EXPECT_FALSE(reconciler.is_tolerable({}, execute(reconciler.probes())));
  host->files.put("/var/lib/skep/consul/node-id", "1");
  EXPECT_TRUE(reconciler.is_tolerable({}, execute(reconciler.probes())));
}

TEST_F(FirewallTest, NewClientsConcernNoOtherReconciler) {
  protocol::NodeSpec after = context.spec;
  after.firewall.clients.clear();
  EXPECT_THAT(affected_reconcilers(context.spec, after).value(), ElementsAre("firewall"));
}

TEST_F(FirewallTest, SurvivesAPowerCutAtEveryEffect) {
  const auto prepare = [this](fakes::FakeHost& target) {
    add_ss(target);
    add_firewalls(target);
    target.firewall.nft("flush ruleset");  // The fake does not load the host's ruleset at boot.
  };
  EXPECT_GT(support::check_power_cuts<FirewallReconciler>(context, prepare), 0);
}

TEST_F(FirewallTest, OpensOnlyTheOperatorsChainsThatDenyByDefault) {
  const std::tuple<std::string, std::string, HostFirewall> cases[]{
      {"inet filter input", "counter packets 0 bytes 0 drop", HostFirewall::Nftables},
      {"ip mine INPUT", "reject with icmp host-prohibited", HostFirewall::Nftables},
      {"inet f2b-table f2b-chain", "ip saddr @banned reject", HostFirewall::None},
      {"inet firewalld filter_INPUT", "reject with icmpx admin-prohibited", HostFirewall::None},
      {"ip filter INPUT", "drop", HostFirewall::None},
      {"ip6 filter input", "drop", HostFirewall::None}};
  for (const auto& [chain, rule, expected] : cases) {
    host->firewall.nft("flush ruleset\nadd chain " + chain +
                       " { type filter hook input priority filter; policy accept; }");
    host->firewall.nft(join({"add rule", chain, rule}, " "));
    EXPECT_EQ(detect(execute(detection_probes(context.host))), expected) << chain;
  }
}

}  // namespace firewall_test
}  // namespace skep::agent::firewall
