// Tests for ssh command lines and remote shell quoting.

#include "coordinator/ssh/argv.h"

#include <gmock/gmock.h>

#include "common/processes.h"

namespace skep::coordinator::install {
namespace argv_test {

using testing::Contains;
using testing::Not;

Machine machine() {
  return {.node = NodeId("sw1"),
          .ssh_address = "10.77.3.11",
          .ssh_port = 22,
          .ssh_user = "root",
          .ssh_key = "/s/keys/id",
          .host_key = "ssh-ed25519 AAAA"};
}

TEST(SshArgv, AcceptsOnlyPinnedKey) {
  const auto argv = ssh_argv(machine(), {"/s/known_hosts.sw1", true});

  EXPECT_THAT(argv, testing::IsSupersetOf({"StrictHostKeyChecking=yes", "HostKeyAlias=sw1",
                                           "UserKnownHostsFile=\"/s/known_hosts.sw1\"",
                                           "HostKeyAlgorithms=ssh-ed25519", "BatchMode=yes"}));
  EXPECT_EQ(argv.back(), "10.77.3.11");
}

TEST(SshArgv, AcceptsNewKeyOnlyOnFirstUse) {
  Machine fresh = machine();
  fresh.host_key.clear();

  EXPECT_THAT(ssh_argv(fresh, {"/k", false}), Contains("StrictHostKeyChecking=accept-new"));
  EXPECT_THAT(ssh_argv(fresh, {"/k", true}), Contains("StrictHostKeyChecking=yes"));
}

TEST(SshArgv, RequestsSha2SignaturesForRsaKey) {
  Machine old = machine();
  old.host_key = "ssh-rsa AAAA";

  EXPECT_THAT(ssh_argv(old, {"/k", true}), Contains("HostKeyAlgorithms=rsa-sha2-512,rsa-sha2-256"));
}

TEST(SshArgv, DoesNotTreatAddressAsOption) {
  Machine hostile = machine();
  hostile.ssh_address = "-oProxyCommand=x";

  const auto argv = ssh_argv(hostile, {"/k", true});

  EXPECT_EQ(argv[argv.size() - 2], "--");
}

TEST(SshArgv, EscapesPercentSignInPath) {
  EXPECT_THAT(ssh_argv(machine(), {"/s/100%/k", true}),
              Contains("UserKnownHostsFile=\"/s/100%%/k\""));
}

TEST(KnownHostsLine, UsesNodeName) {
  EXPECT_EQ(known_hosts_line(NodeId("sw1"), "ssh-ed25519 AAAA"), "sw1 ssh-ed25519 AAAA\n");
}

TEST(ShellQuote, RoundTripsThroughShell) {
  for (const std::string text :
       {"", "plain", "two words", "it's", "$(reboot) `x` \\ \"q\"", "a\nb", "*"}) {
    const auto result = run({.argv = {"sh", "-c", "printf %s " + shell_quote(text)}});
    ASSERT_TRUE(result);
    EXPECT_EQ(result->out, text);
  }
}

TEST(RootCommand, PreservesArguments) {
  const std::string line = root_command(machine(), "printf '<%s>' \"$@\"", {"a b", "c'd", "$HOME"});

  const auto result = run({.argv = {"sh", "-c", line}});

  ASSERT_TRUE(result);
  EXPECT_EQ(result->out, "<a b><c'd><$HOME>");
}

TEST(RootCommand, UsesSudoForOtherUsers) {
  Machine other = machine();
  other.ssh_user = "admin";

  EXPECT_TRUE(root_command(other, "id", {}).starts_with("sudo -n -- sh -c "));
  EXPECT_THAT(root_command(machine(), "id", {}), Not(testing::HasSubstr("sudo")));
}

}  // namespace argv_test
}  // namespace skep::coordinator::install
