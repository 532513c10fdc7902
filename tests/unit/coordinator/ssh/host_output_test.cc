// Tests for parsing the untrusted output of remote commands.

#include "coordinator/ssh/host_output.h"

#include <gmock/gmock.h>

#include "common/explanation.h"
#include "common/reasons/state.h"

namespace skep::coordinator::install {
namespace host_output_test {

using testing::EndsWith;
using testing::HasSubstr;

constexpr const char* kKey = "Yne@$w-vo<fVvi]a<NY6T1ed:M$fCG*[IaLV{hID";

const AgentEnrollment kEnrollment{.cluster = ClusterId("1a2b3c4d5e6f7081"),
                                  .endpoint = "tcp://10.77.3.1:7411",
                                  .coordinator_key = kKey};

const std::string kConfig = std::string("# written\nnode=sw1\ncluster=1a2b3c4d5e6f7081\n") +
                            "endpoint=tcp://10.77.3.1:7411\ncoordinator_key=" + kKey + "\n";

Machine machine() {
  return {.node = NodeId("sw1"), .ssh_address = "10.77.3.11", .ssh_port = 22, .ssh_key = "/k"};
}

TEST(InstallState, IsEmptyForFreshHost) {
  const auto installed = parse_install_state("\n--skep--\n\n--skep--\n\n--skep--\ninactive\n");

  ASSERT_TRUE(installed);
  EXPECT_EQ(installed->build, "");
  EXPECT_TRUE(installed->agent_state.cluster.empty());
  EXPECT_FALSE(installed->active);
  EXPECT_FALSE(installed->enabled);
}

TEST(InstallState, RefusesStateOfVersion01) {
  const auto installed =
      parse_install_state("abc123\n--skep--\n{\"format\": 1}\n--skep--\n--skep--\n");
  ASSERT_FALSE(installed);
  EXPECT_EQ(installed.error().code, Code::Refused);
  EXPECT_EQ(installed.error().reason, Reason::NodeStateUnsupported);
}

TEST(InstallState, ParsesBuildClusterAndTerm) {
  const auto installed = parse_install_state(
      "abc123\n\n--skep--\n{\"format\": 2, \"cluster\": \"c1\",\n \"term\": 4, \"epoch\": "
      "2}\n\n--skep--\n" +
      kConfig + "\n--skep--\nactive\nenabled\n");

  ASSERT_TRUE(installed);
  EXPECT_EQ(installed->build, "abc123");
  EXPECT_EQ(installed->agent_state.cluster.value, "c1");
  EXPECT_EQ(installed->agent_state.term, 4U);
  EXPECT_EQ(installed->agent_state.epoch, 2U);
  EXPECT_TRUE(config_matches(installed->config, NodeId("sw1"), kEnrollment));
  EXPECT_TRUE(installed->active && installed->enabled);
  EXPECT_FALSE(installed->needs_restart);
}

TEST(InstallState, NeedsRestartAfterInterruptedInstall) {
  const auto installed = parse_install_state("abc123\n\n--skep--\n\n--skep--\n" + kConfig +
                                             "\n--skep--\nactive\nenabled\nrestart\n");

  ASSERT_TRUE(installed);
  EXPECT_TRUE(installed->enabled && installed->needs_restart);
}

TEST(InstallState, RejectsMissingSection) {
  EXPECT_EQ(parse_install_state("").error().code, Code::Corrupt);
  EXPECT_EQ(parse_install_state("abc\n--skep--\n{}\n--skep--\n").error().code, Code::Corrupt);
}

TEST(InstallState, DoesNotMistakeCorruptStateForFreshHost) {
  const auto installed =
      parse_install_state("b\n--skep--\n{\"clus\n--skep--\n\n--skep--\nactive\n");

  ASSERT_FALSE(installed);
  EXPECT_THAT(installed.error().message, HasSubstr("/var/lib/skep"));
}

TEST(ConfigMatches, RequiresIdenticalSettings) {
  EXPECT_TRUE(config_matches(kConfig, NodeId("sw1"), kEnrollment));
  EXPECT_FALSE(config_matches(kConfig, NodeId("sw2"), kEnrollment));
  EXPECT_FALSE(config_matches("", NodeId("sw1"), kEnrollment));
  EXPECT_FALSE(config_matches(kConfig + "more=1\n", NodeId("sw1"), kEnrollment));
  AgentEnrollment moved = kEnrollment;
  moved.endpoint = "tcp://10.77.3.1:7412";
  EXPECT_FALSE(config_matches(kConfig, NodeId("sw1"), moved));
}

TEST(EnrollOutput, SkipsUnrelatedLines) {
  const auto enrolled = parse_enroll_output(
      std::string("a library warning\n{\"agent_key\": \"") + kKey +
      "\", \"request\": \"\", \"state\": {\"format\": 2, \"cluster\": \"\"}}\n");

  ASSERT_TRUE(enrolled);
  EXPECT_EQ(enrolled->agent_key, kKey);
}

TEST(EnrollOutput, RejectsInvalidKey) {
  for (const char* response : {"", "{", "{}", "[]", "{\"agent_key\": \"short\"}",
                               "{\"agent_key\": 7}", "{\"agent_key\": null, \"state\": []}"}) {
    const auto enrolled = parse_enroll_output(response);
    ASSERT_FALSE(enrolled) << response;
    EXPECT_EQ(enrolled.error().code, Code::Corrupt) << response;
  }
}

TEST(EnrollOutput, PassesOnRefusal) {
  const auto enrolled =
      parse_enroll_output(R"({"refused": "this host belongs to cluster c1", "state": {}})");

  ASSERT_FALSE(enrolled);
  EXPECT_EQ(enrolled.error().code, Code::Refused);
  EXPECT_THAT(enrolled.error().message, HasSubstr("c1"));
}

TEST(HostDisks, ParsesAgentOutput) {
  const auto disks = parse_host_disks(
      R"([{"device":"/dev/vdb","serial":"SK-0007","bus_path":"pci-0000:00:07.0",)"
      R"("size_bytes":8589934592,"eligible":true,"description":"/dev/vdb  8.0 GiB  ext4"},)"
      R"({"device":"/dev/vda"}])");

  ASSERT_TRUE(disks);
  ASSERT_EQ(disks->size(), 2U);
  EXPECT_EQ((*disks)[0].serial, "SK-0007");
  EXPECT_EQ((*disks)[0].bus_path, "pci-0000:00:07.0");
  EXPECT_EQ((*disks)[0].size, gib(8));
  EXPECT_TRUE((*disks)[0].eligible);
  EXPECT_FALSE((*disks)[1].eligible);
}

TEST(HostDisks, RejectsMalformedOrOversizedList) {
  std::string many = "[";
  for (int i = 0; i < 300; ++i) many += R"({"device":"/dev/x"},)";
  many.back() = ']';
  for (const std::string& text :
       {std::string(), std::string("usage: skep-agent"), std::string("{}"), std::string("[7]"),
        std::string("[{}]"), std::string("[null]"), many}) {
    const auto disks = parse_host_disks(text);
    ASSERT_FALSE(disks) << text.substr(0, 40);
    EXPECT_EQ(disks.error().code, Code::Corrupt);
  }
}

TEST(HostDisks, SurvivesCorruptionAtAnyOffset) {
  const std::string complete =
      R"([{"device":"/dev/vdb","serial":"S","size_bytes":1,"eligible":true,"description":"w"}])";
  for (std::size_t at = 0; at < complete.size(); ++at) {
    for (const char byte : {'"', '{', ']', '-', '9', '\0', '\xff'}) {
      std::string text = complete;
      text[at] = byte;
      const auto disks = parse_host_disks(text);
      EXPECT_TRUE(disks || disks.error().code == Code::Corrupt) << text;
    }
    EXPECT_FALSE(parse_host_disks(complete.substr(0, at)));
  }
}

TEST(WrongClusterError, NamesBothClustersAndFixes) {
  const Error error =
      wrong_cluster_error(NodeId("sw1"), {.cluster = ClusterId("c1"), .term = 3}, ClusterId("c2"));

  EXPECT_EQ(error.code, Code::Refused);
  EXPECT_THAT(error.message, HasSubstr("cluster c1 (coordinator term 3), not to c2"));
  EXPECT_THAT(full_text(error), HasSubstr("run skep in the directory that has its ledger"));
  EXPECT_THAT(full_text(error), HasSubstr("move .skep/ledger.db* away and run `skep state adopt`"));
  EXPECT_THAT(full_text(error), HasSubstr("no longer needed"));
  EXPECT_THAT(full_text(error), HasSubstr("skep ssh sw1 -- sh -c 'systemctl stop skep-agent"));
  // The plain layout mounts the disk there. Unless it is unmounted, it stays in use after the move.
  EXPECT_THAT(full_text(error), HasSubstr("/opt/mysql /var/lib/skep/disk; vgchange"));
}

TEST(HostDisks, HaveTheirDeviceAndAliasesAsPaths) {
  const auto disks = parse_host_disks(
      R"([{"device": "/dev/vdb", "aliases": ["/dev/sdf", 7]}, {"device": "/dev/vdc"}])");

  ASSERT_TRUE(disks);
  EXPECT_THAT(disks->at(0).paths, testing::ElementsAre("/dev/vdb", "/dev/sdf"));
  EXPECT_THAT(disks->at(1).paths, testing::ElementsAre("/dev/vdc"));
}

TEST(SshError, RefusesWrongHostKey) {
  const Error error = ssh_error(machine(), 255, "Host key verification failed.\r\n");

  EXPECT_EQ(error.code, Code::Refused);
  EXPECT_THAT(error.message, HasSubstr("does not match the one pinned for sw1"));
  EXPECT_THAT(full_text(error), HasSubstr("a new machine, run `skep replace sw1`"));
}

TEST(SshError, TreatsRejectedLoginAsRefusal) {
  EXPECT_EQ(ssh_error(machine(), 255, "root@10.77.3.11: Permission denied (publickey).").code,
            Code::Refused);
}

TEST(SshError, ReportsMissingKeyFile) {
  const Error error = ssh_error(machine(), 255,
                                "Warning: Identity file /k not accessible: No such file or "
                                "directory.\nroot@10.77.3.11: Permission denied (publickey).");
  EXPECT_THAT(error.message, EndsWith(", which does not exist"));
  Machine plain = machine();
  plain.ssh_key.clear();
  EXPECT_THAT(ssh_error(plain, 255, "Permission denied (publickey).").message,
              EndsWith("does not accept any of the default SSH keys"));
}

TEST(SshError, TreatsConnectionFailureAsTransient) {
  const Error error = ssh_error(machine(), 255, "ssh: connect to host: Connection refused\r\n");

  EXPECT_EQ(error.code, Code::Unavailable);
  EXPECT_EQ(error.message, "root@10.77.3.11:22: ssh: connect to host: Connection refused");
}

TEST(SshError, ExplainsFailureWithoutOutput) {
  EXPECT_EQ(ssh_error(machine(), 255, "").message, "root@10.77.3.11:22: the connection was closed");
}

TEST(SshError, DoesNotMistakeCommandErrorForLoginFailure) {
  EXPECT_EQ(ssh_error(machine(), 1, "tar: Permission denied").code, Code::Internal);
  EXPECT_LT(ssh_error(machine(), 1, std::string(5000, 'x')).message.size(), 500U);
}

}  // namespace host_output_test
}  // namespace skep::coordinator::install
