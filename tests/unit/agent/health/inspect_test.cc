#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>

#include "agent/inspect/checks.h"
#include "common/reasons/commands.h"
#include "common/reasons/docker.h"
#include "common/reasons/host.h"
#include "common/reasons/storage.h"
#include "common/strings.h"
#include "tests/support/host_fixture.h"

namespace skep::agent::inspect {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

class InspectTest : public support::HostFixture {
 protected:
  /// Returns the fake host, on which a command that starts with a key of `outputs` has that result.
  Host inspected() {
    return {context, "/scratch", [this](const Effect& effect) -> EffectResult {
              const auto* tool = std::get_if<RunTool>(&effect);
              for (const auto& [prefix, output] : outputs) {
                if (tool != nullptr && join(tool->argv, " ").starts_with(prefix)) return output;
              }
              return host->execute(effect);
            }};
  }

  static std::vector<ReasonCode> reasons(const CheckResults& results) {
    std::vector<ReasonCode> found;
    for (const CheckResult& result : results) {
      if (result.reason != Reason::None) found.push_back(result.reason);
    }
    return found;
  }

  void write(const std::string& path, const std::string& text) {
    ASSERT_TRUE(host->execute(ReplaceFile{path, text}));
  }

  // The longest prefix comes first.
  std::map<std::string, ToolResult, std::greater<>> outputs{
      {"df", {}}, {"ss", {}}, {"modprobe", {}}};
};

TEST_F(InspectTest, PredictsTheRefusalsOfTheStorageReconcilersWithoutClaimingADisk) {
  const auto before = host->state();
  EXPECT_THAT(reasons(check_disks(inspected())), IsEmpty());
  EXPECT_EQ(host->state(), before);
  write("/opt/mysql/ibdata1", "data");
  EXPECT_THAT(reasons(check_disks(inspected())), ElementsAre(Reason::MountPointNotEmpty));
  host->disks.add("/dev/vdc", gib(8), "SK-0002");
  EXPECT_THAT(reasons(check_disks(inspected())), ElementsAre(Reason::AmbiguousDisk));
}

TEST_F(InspectTest, AddsUpWhatOneFileSystemMustHold) {
  outputs["df"].out = "Avail Mounted on\n600000000 /\n600000000 /\n600000000 /var\n";
  EXPECT_THAT(reasons(check_disks(inspected())), IsEmpty());
  outputs["df"].out = "Avail Mounted on\n600000000 /\n600000000 /\n600000000 /\n";
  EXPECT_THAT(reasons(check_disks(inspected())), ElementsAre(Reason::SystemDiskFull));
}

TEST_F(InspectTest, TheClustersOwnProgramsAndLocalResolversAreNoConflict) {
  outputs["ss -Hltnp"].out =
      "LISTEN 0 4096 127.0.0.53%lo:53 0.0.0.0:* users:((\"systemd-resolve\",pid=7,fd=3))\n"
      "LISTEN 0 4096 10.77.0.11:3307 0.0.0.0:* users:((\"haproxy\",pid=9,fd=3))\n";
  EXPECT_THAT(reasons(check_ports(inspected())), ElementsAre(Reason::PortInUse));
  Host member = inspected();
  member.enrolled = true;
  EXPECT_THAT(reasons(check_ports(member)), IsEmpty());
}

TEST_F(InspectTest, FindsMissingAndDisabledModules) {
  EXPECT_EQ(check_modules(inspected(), {}).reason, Reason::None);
  outputs["modprobe --dry-run --verbose vxlan"] = {.status = 1};
  EXPECT_EQ(check_modules(inspected(), {}).message, "missing: vxlan");
  outputs["modprobe --dry-run --verbose vxlan"] = {.out = "install /bin/false \n"};
  EXPECT_EQ(check_modules(inspected(), {}).message, "vxlan is disabled");
}

TEST_F(InspectTest, ASummaryRouteDoesNotConflictWithTheOverlay) {
  context.spec.network.subnet = "10.78.0.0/24";
  const std::string header =
      "Iface Destination Gateway Flags RefCnt Use Metric Mask MTU Window IRTT\n";
  write("/proc/net/route", header + "eth0 0000000A 01004D0A 0003 0 0 0 000000FF 0 0 0\n");
  EXPECT_EQ(check_subnets(inspected()).reason, Reason::None);
  write("/proc/net/route", header + "eth1 00004E0A 00000000 0001 0 0 0 0000FFFF 0 0 0\n");
  EXPECT_EQ(check_subnets(inspected()).reason, Reason::SubnetOverlap);
}

TEST_F(InspectTest, DockersBridgeMustNotCoverAnotherInterface) {
  context.spec.engine.settings["bip"] = "\"10.77.0.1/24\"";
  write("/proc/net/route", "Iface\ndocker0 00004D0A 00000000 0001 0 0 0 00FFFFFF 0 0 0\n");
  EXPECT_EQ(check_subnets(inspected()).reason, Reason::None);
  write("/proc/net/route", "Iface\neth0 00004D0A 00000000 0001 0 0 0 00FFFFFF 0 0 0\n");
  EXPECT_EQ(check_subnets(inspected()).reason, Reason::SubnetOverlap);
}

TEST_F(InspectTest, FindsAnInvalidDaemonJson) {
  write("/etc/docker/daemon.json", R"({"debug": false})");
  EXPECT_THAT(reasons(check_daemon_json(inspected())), IsEmpty());
  write("/etc/docker/daemon.json", R"({"debug": false,})");
  EXPECT_THAT(reasons(check_daemon_json(inspected())), ElementsAre(Reason::DockerStartFailed));
}

TEST_F(InspectTest, ReportsADeadMirror) {
  outputs["apt-get --quiet update -c /scratch/"] = {.status = 100, .err = "E: Failed to fetch x\n"};
  EXPECT_EQ(check_sources(inspected(), {}).reason, Reason::PackageMirrorUnreachable);
}

}  // namespace
}  // namespace skep::agent::inspect
