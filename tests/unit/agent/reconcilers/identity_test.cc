#include "agent/reconcilers/host/identity/reconciler.h"
#include "tests/support/host_fixture.h"

namespace skep::agent::identity {
namespace identity_test {

using support::check_power_cuts;
using support::host_context;
using testing::ElementsAre;
using testing::IsEmpty;

class IdentityTest : public support::HostFixture {};

TEST_F(IdentityTest, SetsTheHostNameAndSavesTheOriginal) {
  ASSERT_TRUE(run<IdentityReconciler>());
  EXPECT_THAT(host->changes(),
              ElementsAre("write /etc/hosts", "write /etc/hostname", "hostname sw1"));
  EXPECT_EQ(host->running_name, "sw1");
}

TEST_F(IdentityTest, WritesAndRemovesTheLoginBanner) {
  context.spec.motd = {"Production", "", "Ask first"};
  ASSERT_TRUE(run<IdentityReconciler>());
  EXPECT_EQ(host->files.text(kBannerPath), "Production\n\nAsk first\n");
  context.spec.motd.clear();
  ASSERT_TRUE(run<IdentityReconciler>());
  EXPECT_FALSE(host->files.text(kBannerPath));
}

TEST_F(IdentityTest, IsIdempotent) {
  ASSERT_TRUE(run<IdentityReconciler>());
  const auto before = host->changes();
  ASSERT_TRUE(run<IdentityReconciler>());
  EXPECT_EQ(host->changes(), before);
}

TEST_F(IdentityTest, RemovesTheNodeNameFromLoopbackLines) {
  host->files.put("/etc/hosts", "127.0.0.1 localhost sw1 # by hand\n127.0.1.1\tsw1\n::1 ip6\n");
  ASSERT_TRUE(run<IdentityReconciler>());
  EXPECT_EQ(host->files.text("/etc/hosts"),
            "127.0.0.1 localhost\n::1 ip6\n# skep: begin\n10.77.0.11 sw1\n10.77.0.12 sw2\n"
            "10.77.0.13 sw3\n# skep: end\n");
}

TEST_F(IdentityTest, PreservesUnrelatedLines) {
  host->files.put("/etc/hosts", "# comment sw1\n10.0.0.9 printer\n");
  ASSERT_TRUE(run<IdentityReconciler>());
  EXPECT_TRUE(host->files.text("/etc/hosts")->starts_with("# comment sw1\n10.0.0.9 printer\n"));
}

TEST_F(IdentityTest, CreatesAMissingHostsFile) {
  host->files.remove("/etc/hosts");
  ASSERT_TRUE(run<IdentityReconciler>());
  EXPECT_TRUE(host->files.text("/etc/hosts")->starts_with("127.0.0.1 localhost\n"));
}

TEST_F(IdentityTest, ConvergesAfterAnyPowerCut) {
  EXPECT_GT(check_power_cuts<IdentityReconciler>(context), 10);
}

TEST_F(IdentityTest, NamesTheStepWhenAToolHangs) {
  host->hang("hostname");
  EXPECT_EQ(error_text(run<IdentityReconciler>()), "set the host name to sw1: hostname timed out");
}

TEST_F(IdentityTest, FailsVerificationIfTheKernelReportsAnotherName) {
  host->garble("uname");
  EXPECT_THAT(error_text(run<IdentityReconciler>()), testing::HasSubstr("wrong host name"));
}

}  // namespace identity_test
}  // namespace skep::agent::identity
