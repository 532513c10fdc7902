#include "agent/reconcilers/host/resolv/reconciler.h"
#include "tests/support/host_fixture.h"

namespace skep::agent::resolv {
namespace resolv_test {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

constexpr const char* kOriginalText = "nameserver 192.0.2.53\nsearch example.org\n";

class ResolvTest : public support::HostFixture {
 protected:
  std::string text() { return host->files.text("/etc/resolv.conf").value_or("none"); }
  void use_network_manager() { host->units["NetworkManager.service"] = {"loaded", "active", true}; }
};

TEST_F(ResolvTest, ListsLocalConsulBeforeTheOriginalResolvers) {
  context.spec.resolv.search = {"vega.internal"};
  ASSERT_TRUE(run<ResolvReconciler>());
  EXPECT_THAT(host->changes(),
              ElementsAre("write /var/lib/skep/undo/resolv.conf", "write /etc/resolv.conf"));
  EXPECT_EQ(text(), std::string(kHeaderLine) +
                        "\nnameserver 10.77.0.11\nnameserver 192.0.2.53\n"
                        "search vega.internal example.org\noptions timeout:1 attempts:2\n");
}

TEST_F(ResolvTest, ListsAtMostThreeServers) {
  context.spec.resolv.upstream = {"192.0.2.1", "192.0.2.2", "192.0.2.3"};
  ASSERT_TRUE(run<ResolvReconciler>());
  EXPECT_THAT(text(), HasSubstr("10.77.0.11\nnameserver 192.0.2.1\nnameserver 192.0.2.2\nsearch"));
}

TEST_F(ResolvTest, KeepsAServerThatConsulCanForwardTo) {
  for (const auto& [first, second, third] : {std::tuple{"2001:db8::1", "2001:db8::2", "192.0.2.1"},
                                             std::tuple{"127.0.0.1", "::1", "192.0.2.1"},
                                             std::tuple{"fe80::1%eth0", "::1", "fd00::53"}}) {
    const std::string line = "\nnameserver ";
    host = support::bare_host();
    host->files.put("/etc/resolv.conf", line + first + line + second + line + third);
    ASSERT_TRUE(run<ResolvReconciler>());
    EXPECT_THAT(text(), HasSubstr("10.77.0.11" + line + first + line + third + "\noptions"));
  }
}

TEST_F(ResolvTest, IsIdempotent) {
  ASSERT_TRUE(run<ResolvReconciler>());
  const auto before = host->changes();
  ASSERT_TRUE(run<ResolvReconciler>());
  EXPECT_EQ(host->changes(), before);
}

TEST_F(ResolvTest, RepairsTheFileAfterALeaseRenewal) {
  ASSERT_TRUE(run<ResolvReconciler>());
  const std::string ours = text();
  host->files.put("/etc/resolv.conf", "nameserver 198.51.100.1\n");
  ASSERT_TRUE(run<ResolvReconciler>());
  EXPECT_EQ(text(), ours);
  EXPECT_EQ(host->files.text("/var/lib/skep/undo/resolv.conf"), kOriginalText);
}

TEST_F(ResolvTest, StopsNetworkManagerFromWritingTheFile) {
  use_network_manager();
  ASSERT_TRUE(run<ResolvReconciler>());
  EXPECT_THAT(host->changes(),
              ElementsAre("write /var/lib/skep/undo/resolv.conf",
                          "write /etc/NetworkManager/conf.d/90-skep.conf",
                          "reload NetworkManager.service", "write /etc/resolv.conf"));
}

TEST_F(ResolvTest, StopsDhclientFromWritingTheFile) {
  host->files.make_directory("/etc/dhcp/dhclient-enter-hooks.d");
  ASSERT_TRUE(run<ResolvReconciler>());
  EXPECT_EQ(host->changes()[1], "write /etc/dhcp/dhclient-enter-hooks.d/skep");
}

TEST_F(ResolvTest, ReplacesTheResolvedStubWithItsUpstreamServers) {
  host->files.put("/run/systemd/resolve/stub-resolv.conf", "nameserver 127.0.0.53\n");
  host->files.put("/run/systemd/resolve/resolv.conf", "nameserver 192.0.2.7\n");
  host->files.link("/etc/resolv.conf", "/run/systemd/resolve/stub-resolv.conf");
  ASSERT_TRUE(run<ResolvReconciler>());
  EXPECT_FALSE(host->files.link_at("/etc/resolv.conf"));
  EXPECT_THAT(text(), HasSubstr("nameserver 10.77.0.11\nnameserver 192.0.2.7\n"));

  context.spec.down = true;
  ASSERT_TRUE(run<ResolvReconciler>());
  EXPECT_EQ(host->files.link_at("/etc/resolv.conf"), "/run/systemd/resolve/stub-resolv.conf");
}

TEST_F(ResolvTest, TeardownRestoresEverything) {
  use_network_manager();
  host->files.make_directory("/etc/dhcp/dhclient-enter-hooks.d");
  ASSERT_TRUE(run<ResolvReconciler>());
  context.spec.down = true;
  ASSERT_EQ(error_text(run<ResolvReconciler>()), "");
  EXPECT_EQ(text(), kOriginalText);
  EXPECT_EQ(host->manager_mode, "default");
  EXPECT_FALSE(host->files.text("/etc/NetworkManager/conf.d/90-skep.conf"));
  EXPECT_FALSE(host->files.text("/etc/dhcp/dhclient-enter-hooks.d/skep"));
  EXPECT_FALSE(host->files.text("/var/lib/skep/undo/resolv.conf"));
}

TEST_F(ResolvTest, TeardownChangesNothingOnAnUntouchedHost) {
  context.spec.down = true;
  ASSERT_TRUE(run<ResolvReconciler>());
  EXPECT_THAT(host->changes(), IsEmpty());
}

TEST_F(ResolvTest, ReconstructsALostBackup) {
  ASSERT_TRUE(run<ResolvReconciler>());
  host->files.remove("/var/lib/skep/undo/resolv.conf");
  ASSERT_TRUE(run<ResolvReconciler>());
  EXPECT_EQ(host->files.text("/var/lib/skep/undo/resolv.conf"), "nameserver 192.0.2.53\n");
}

TEST_F(ResolvTest, ConvergesAfterAnyPowerCut) {
  const auto prepare = [](fakes::FakeHost& bare) {
    bare.units["NetworkManager.service"] = {"loaded", "active", true};
    bare.files.make_directory("/etc/dhcp/dhclient-enter-hooks.d");
  };
  EXPECT_GT(support::check_power_cuts<ResolvReconciler>(context, prepare), 10);
  context.spec.down = true;
  support::check_power_cuts<ResolvReconciler>(context, [&](fakes::FakeHost& bare) {
    prepare(bare);
    auto up = context;
    up.spec.down = false;
    const ResolvReconciler reconciler(up);
    ASSERT_TRUE(support::run_pass(reconciler, bare));
  });
}

TEST_F(ResolvTest, ReportsAHungTool) {
  host->hang("readlink");
  EXPECT_EQ(error_text(run<ResolvReconciler>()), "readlink: readlink timed out");
}

TEST_F(ResolvTest, IgnoresMalformedLines) {
  host->files.put("/etc/resolv.conf", "\x01\x02 nameserver\nnameserver\nfoo bar\n");
  ASSERT_TRUE(run<ResolvReconciler>());
  EXPECT_EQ(text(),
            std::string(kHeaderLine) + "\nnameserver 10.77.0.11\noptions timeout:1 attempts:2\n");
}

}  // namespace resolv_test
}  // namespace skep::agent::resolv
