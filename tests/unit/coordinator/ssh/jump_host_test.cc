// Tests for connections through a jump host. The outer ssh is real, and a script plays the inner.

#include <gmock/gmock.h>

#include <cstdlib>

#include "common/files.h"
#include "common/processes.h"
#include "common/reasons/commands.h"
#include "common/strings.h"
#include "coordinator/ssh/argv.h"
#include "coordinator/ssh/ssh_installer.h"
#include "tests/support/temp_directory.h"

namespace skep::coordinator::install {
namespace jump_host_test {

using testing::Contains;
using testing::HasSubstr;
using testing::IsSupersetOf;

class JumpHostTest : public testing::Test {
 protected:
  /// Connects to `machine`. The ssh for the jump host records its arguments, and runs `script`.
  Error connect(const std::string& script) {
    const std::string program =
        "#!/bin/sh\ncase \"$*\" in *ProxyCommand=*) exec /usr/bin/ssh \"$@\";; esac\n"
        "cd " +
        shell_quote(directory.path()) +
        "\nprintf '%s\\n' \"$@\" > arguments\n"
        "echo >> attempts\n" +
        script + "\nexit 255\n";
    EXPECT_TRUE(replace_file(directory / "ssh", program, 0755));
    const auto result = run({.argv = *pinned_ssh_argv(state, machine),
                             .environment = {{"PATH", directory.path() + ":/usr/bin:/bin"},
                                             {"SHELL", "/usr/sbin/nologin"}}});
    return result ? ssh_error(machine, result->status, result->err) : result.error();
  }
  Error fail_with(const std::string& output) {
    return connect("echo " + shell_quote(output) + " >&2");
  }
  std::vector<std::string> lines_of(const std::string& file) {
    return split_lines(read_file(directory / file)->value_or(""));
  }

  test::TempDirectory directory;
  std::string state = directory / "100% it's";
  Machine machine{.node = NodeId("sw1"),
                  .ssh_address = "10.0.8.11",
                  .jump_host = JumpHost{.address = "bastion", .port = 2222, .user = "anna"}};
};

TEST_F(JumpHostTest, LogsInWithItsOwnSettingsAndTheAgent) {
  machine.jump_host->key = "/keys/a b'; touch $(touch x) `touch x` %h \"#";
  machine.jump_host->host_key = "ssh-ed25519 AAAA";
  ::setenv("SSH_AUTH_SOCK", "/run/agent", 1);
  fail_with("");
  ::unsetenv("SSH_AUTH_SOCK");

  EXPECT_THAT(
      lines_of("arguments"),
      IsSupersetOf(std::vector<std::string>{
          "[10.0.8.11]:22", "bastion", "2222", "anna", machine.jump_host->key,
          "IdentityAgent=\"/run/agent\"", "ForwardAgent=no", "StrictHostKeyChecking=yes",
          "UserKnownHostsFile=\"" + directory / "100%% it's/known_hosts.jump_bastion_2222\""}));
  EXPECT_EQ(*read_file(state + "/known_hosts.jump_bastion_2222"),
            "jump_bastion_2222 ssh-ed25519 AAAA\n");
}

TEST_F(JumpHostTest, TrustsItsKeyOnlyOnFirstUse) {
  fail_with("");
  EXPECT_THAT(lines_of("arguments"), Contains("StrictHostKeyChecking=accept-new"));
  ASSERT_TRUE(replace_file(state + "/known_hosts.jump_bastion_2222", "jump_bastion_2222 key\n"));
  fail_with("");
  EXPECT_THAT(lines_of("arguments"), Contains("StrictHostKeyChecking=yes"));
}

TEST_F(JumpHostTest, SelectsTheAgentsKeyByItsPublicHalf) {
  machine.jump_host->key = directory / "id";
  ASSERT_TRUE(replace_file(directory / "id.pub", ""));
  fail_with("");
  EXPECT_THAT(lines_of("arguments"),
              IsSupersetOf({directory / "id.pub", std::string("IdentitiesOnly=yes")}));
}

TEST_F(JumpHostTest, RepeatsADroppedConnectionButNotARejectedLogin) {
  const Error error = connect(R"(if [ $(wc -l < attempts) = 1 ]
    then echo "kex_exchange_identification: read: Connection reset by peer"
    else echo "anna@bastion: Permission denied (publickey)."
    fi >&2)");

  EXPECT_EQ(lines_of("attempts").size(), 2U);
  EXPECT_EQ(error.reason, Reason::SshLoginRefused);
}

TEST_F(JumpHostTest, ErrorsNameTheHop) {
  const std::pair<const char*, ReasonCode> cases[] = {
      {"ssh: connect to host bastion port 2222: Permission denied", Reason::JumpHostUnreachable},
      {"Host key verification failed.", Reason::SshHostKeyMismatch},
      {"Received disconnect: Too many authentication failures", Reason::SshLoginRefused},
      {"channel 0: open failed: administratively prohibited", Reason::JumpHostRefusesForwarding},
      {"channel 0: open failed: connect failed: No route to host", Reason::None}};
  for (const auto& [output, reason] : cases) {
    const Error error = fail_with(output);
    EXPECT_EQ(error.reason, reason) << output;
    EXPECT_THAT(error.message, HasSubstr("the jump host anna@bastion:2222"));
  }
  EXPECT_THAT(ssh_error(machine, 255, "root@10.0.8.11: Permission denied (publickey).").message,
              testing::StartsWith("root@10.0.8.11:22 does not accept"));
}

}  // namespace jump_host_test
}  // namespace skep::coordinator::install
