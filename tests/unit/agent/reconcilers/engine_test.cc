#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>

#include "agent/reconcilers/docker/engine/cluster_store.h"
#include "agent/reconcilers/docker/engine/damage.h"
#include "agent/reconcilers/docker/engine/reconciler.h"
#include "agent/reconcilers/docker/engine/rollback.h"
#include "agent/reconcilers/docker/swarm/address_pool.h"
#include "agent/reconcilers/shared/disk_claim.h"
#include "common/reasons/docker.h"
#include "common/reasons/storage.h"
#include "tests/fakes/cluster_host.h"
#include "tests/support/pass_outcome.h"
#include "tests/support/power_cuts.h"

namespace skep::agent::engine {
namespace engine_test {

using support::ClusterHost;
using support::FailsWith;
using support::FakeCluster;
using support::WaitsWith;
using testing::HasSubstr;
using testing::Not;

constexpr const char* kConfig = "/etc/docker/daemon.json";
constexpr const char* kDropIn = "/etc/systemd/system/docker.service.d/20-skep.conf";

class EngineTest : public testing::Test {
 protected:
  FakeCluster cluster;
  ClusterHost& host = *cluster.hosts[0];
  Context context = support::context_of(0);

  Result<Runner::Outcome> run() { return support::run_pass(EngineReconciler(context), host); }
  std::string outcome() {
    auto end = run();
    return support::outcome_of(end);
  }
};

TEST_F(EngineTest, ConfiguresDockerAndDisablesStartAtBoot) {
  ASSERT_EQ(outcome(), "");
  EXPECT_TRUE(host.docker.is_running());
  EXPECT_FALSE(host.service.enabled);
  EXPECT_FALSE(host.socket.enabled);
  EXPECT_THAT(host.files[kDropIn], HasSubstr("ConditionPathIsMountPoint=/var/lib/docker"));
  EXPECT_THAT(
      host.files[kDropIn],
      HasSubstr("ExecStart=\nExecStart=/usr/sbin/dockerd -H fd:// -H tcp://10.77.0.11:2376"));
  const std::string config = host.files[kConfig];
  EXPECT_THAT(config, HasSubstr("\"storage-driver\": \"btrfs\""));
  EXPECT_THAT(config, HasSubstr("\"tlsverify\": true"));
  EXPECT_THAT(config, HasSubstr("\"max-size\": \"10m\""));
  EXPECT_THAT(config, HasSubstr("\"dns\": [\n    \"10.77.0.11\",\n    \"10.77.0.1\"\n  ]"));
  EXPECT_THAT(config, Not(HasSubstr("live-restore")));
  EXPECT_THAT(config, Not(HasSubstr("exec-opts")));
}

TEST_F(EngineTest, TakesTheStorageDriverFromTheDiskClaim) {
  host.files[kClaimPath] = encode_claim({.storage_driver = protocol::StorageDriver::DeviceMapper});
  context.spec.disk.storage_driver = protocol::StorageDriver::Overlay2;
  context.spec.engine.settings = {{"storage-opts", R"(["overlay2.size=1G", "dm.basesize=20G"])"}};
  ASSERT_EQ(outcome(), "");
  const std::string config = host.files[kConfig];
  EXPECT_THAT(config, HasSubstr("\"storage-driver\": \"devicemapper\""));
  EXPECT_THAT(config, HasSubstr("dm.thinpooldev=/dev/mapper/skep-pool"));
  EXPECT_THAT(config, HasSubstr("dm.basesize=20G"));
  EXPECT_THAT(config, Not(HasSubstr("overlay2")));
}

TEST(EngineDecide, ConfigBackupIsReadableOnlyByRoot) {
  Desired desired;
  Facts facts;
  facts.config = R"({"proxies": {"http-proxy": "http://user:password@proxy"}})";
  facts.program = "/usr/sbin/dockerd";
  facts.file_system = "xfs";

  const auto decision = decide(facts, desired);

  ASSERT_TRUE(decision);
  const auto& file = std::get<ReplaceFile>(std::get<Change>(*decision).effect);
  EXPECT_EQ(file.path, Paths{}.undo);
  EXPECT_EQ(file.mode, 0600U);
}

TEST_F(EngineTest, UsesCgroupfsOnContainerMachines) {
  context.host.virtualization = "systemd-nspawn";
  ASSERT_EQ(outcome(), "");
  EXPECT_THAT(host.files[kConfig],
              HasSubstr("\"exec-opts\": [\n    \"native.cgroupdriver=cgroupfs\"\n  ]"));
}

TEST_F(EngineTest, RestartsOnceOnRequest) {
  ASSERT_EQ(outcome(), "");
  context.docker_restart = {host.service.invocation, "its chains are gone"};
  ASSERT_EQ(outcome(), "");
  const std::string after = host.service.invocation;
  EXPECT_NE(after, context.docker_restart->invocation);
  ASSERT_EQ(outcome(), "");
  EXPECT_EQ(host.service.invocation, after);
}

TEST_F(EngineTest, RestartsHungDaemon) {
  ASSERT_EQ(outcome(), "");
  const std::string before = host.service.invocation;
  host.docker.hangs = true;
  EXPECT_THAT(outcome(), WaitsWith(Reason::AwaitingDocker));
  EXPECT_EQ(host.service.invocation, before);
  context.docker_hung = true;
  ASSERT_EQ(outcome(), "");
  EXPECT_NE(host.service.invocation, before);
  // The context still reports the hang, which must not cause a second restart.
  const std::string after = host.service.invocation;
  ASSERT_EQ(outcome(), "");
  EXPECT_EQ(host.service.invocation, after);
}

TEST_F(EngineTest, GivesDockerItsStoreAndRestartsItForANewToken) {
  context.spec.consul.store = {.enabled = true, .token = Secret("first-token")};
  ASSERT_EQ(outcome(), "");
  EXPECT_THAT(host.files[kConfig], HasSubstr(R"("cluster-store": "consul://127.0.0.1:485")"));
  EXPECT_THAT(host.files[kConfig], HasSubstr(R"("cluster-advertise": "10.77.0.11:2376")"));
  EXPECT_THAT(host.files[kConfig] + host.files[kDropIn], Not(HasSubstr("first-token")));
  const std::string before = host.service.invocation;
  context.spec.consul.store.token = Secret("second-token");
  ASSERT_EQ(outcome(), "");
  EXPECT_EQ(host.files[Paths{}.environment], "CONSUL_HTTP_TOKEN=second-token\n");
  EXPECT_NE(host.service.invocation, before);
}

TEST_F(EngineTest, UnblocksTheStoreBeforeItRestartsDocker) {
  context.spec.consul.store.enabled = true;
  ASSERT_EQ(outcome(), "");
  const std::string before = host.service.invocation;
  host.docker.containers["consul"].status = "paused";
  host.docker.swarm_hangs = true;
  EXPECT_THAT(outcome(), WaitsWith(Reason::AwaitingClusterStore));
  EXPECT_EQ(host.docker.containers.at("consul").status, "running");
  context.docker_hung = true;
  ASSERT_EQ(outcome(), "");
  EXPECT_FALSE(host.docker.containers.contains("consul"));
  EXPECT_NE(host.service.invocation, before) << "Docker still hung without Consul";
}

TEST(EngineDecide, RecognizesABuildWithoutStores) {
  const auto reason = [](const char* complaint) {
    Change start;
    explain_unsupported_store({.complaint = complaint}, {.uses_store = true}, start);
    return start.failure_reason;
  };
  EXPECT_EQ(reason("discovery initialization failed (discovery service not supported)"),
            Reason::EngineLacksClusterStore);
  EXPECT_NE(reason("error initializing graphdriver"), Reason::EngineLacksClusterStore);
}

/// Returns what is set aside after dockerd has exited with this log, or "wait" or "nothing".
std::string repair_after(const std::string& log, bool may_reset_swarm = false) {
  Facts facts;
  facts.service.active = "failed";
  facts.complaint = read_complaint(ToolResult{.out = log});
  const auto step =
      repair_damage(facts, {.docker_path = "/d", .may_reset_swarm = may_reset_swarm}, {});
  if (!step || std::holds_alternative<Wait>(*step)) return step ? "wait" : "nothing";
  return std::get<RunTool>(std::get<Change>(*step).followed_by.at(1)).argv.at(3);
}

TEST(EngineDamageTest, SetsAsideOnlyWhatTheLastStartFailedOn) {
  const std::string network = "Error initializing network controller: invalid database\n";
  EXPECT_EQ(repair_after(network), "/d/network/files/local-kv.db");
  EXPECT_EQ(repair_after("Couldn't create reference store repository: EOF\n"),
            "/d/image/overlay2/repositories.json");
  EXPECT_EQ(repair_after(network + "unable to configure the Docker daemon\n"), "nothing");
  EXPECT_EQ(repair_after("Error initializing network controller: iptables not found\n"), "nothing");
  EXPECT_EQ(repair_after("Error starting cluster component: no space left on device\n", true),
            "nothing");
}

TEST(EngineDamageTest, SetsTheSwarmAsideOnlyWithConsent) {
  const std::string panic =
      "panic: runtime error: makeslice: len out of range\n"
      "created by github.com/docker/swarmkit/node.(*Node).runManager\n"
      "\t/src/github.com/docker/swarmkit/node/node.go:1033 +0x53b\n";
  EXPECT_EQ(repair_after(panic), "wait");
  EXPECT_EQ(repair_after(panic, true), "/d/swarm");
}

TEST_F(EngineTest, RestartsDaemonIfOnlySwarmHangs) {
  ASSERT_EQ(outcome(), "");
  const std::string before = host.service.invocation;
  host.docker.swarm_hangs = true;
  ASSERT_TRUE(host.docker.handle({.method = "GET", .path = "/containers/consul/json"}));
  context.docker_hung = true;
  ASSERT_EQ(outcome(), "");
  EXPECT_NE(host.service.invocation, before);
}

TEST_F(EngineTest, ReportsSlowStartWithoutRestarting) {
  ASSERT_EQ(outcome(), "");
  const std::string before = host.service.invocation;
  host.service.active = "activating";
  host.docker.hangs = true;
  EXPECT_THAT(outcome(), WaitsWith(Reason::AwaitingDocker));
  context.docker_hung = true;
  EXPECT_THAT(outcome(), HasSubstr("journalctl -u docker"));
  EXPECT_EQ(host.service.invocation, before);
}

TEST_F(EngineTest, RestartsOnlyForANewIdentityOfItsOwn) {
  context.spec.http_proxy.url = Secret("http://proxy:3128");
  ASSERT_EQ(outcome(), "");
  const std::string before = host.service.invocation;
  context.spec.consul.gossip_key = Secret("new");
  host.files["/etc/skep/tls/galera/revision"] = "new";
  host.files["/etc/skep/tls/engine/cert.pem"] = "damaged";
  ASSERT_EQ(outcome(), "");
  EXPECT_EQ(host.service.invocation, before);
  host.files["/etc/skep/tls/engine/revision"] = "new";
  ASSERT_EQ(outcome(), "");
  EXPECT_NE(host.service.invocation, before);
}

TEST_F(EngineTest, DoesNotStartWithoutMountedVolume) {
  host.mounted = "";
  EXPECT_THAT(outcome(), FailsWith(Reason::VolumeNotMounted, "/var/lib/docker"));
  EXPECT_FALSE(host.docker.is_running());
}

TEST_F(EngineTest, SecondPassChangesNothing) {
  ASSERT_EQ(outcome(), "");
  const EngineReconciler reconciler(context);
  Runner again(reconciler);
  while (auto effect = again.next()) again.on_result(host.execute(*effect));
  EXPECT_TRUE(again.changes().empty());
}

TEST_F(EngineTest, ConfigChangeIsDisruptive) {
  ASSERT_EQ(outcome(), "");
  context.spec.engine.log_max_size = "20m";
  const EngineReconciler reconciler(context);
  Runner runner(reconciler);
  bool disrupted = false;
  while (auto effect = runner.next()) {
    disrupted = disrupted || runner.is_disruptive();
    runner.on_result(host.execute(*effect));
  }
  EXPECT_TRUE(disrupted);
  ASSERT_TRUE(*runner.outcome());
  EXPECT_THAT(runner.changes(), testing::Contains(HasSubstr("restart Docker")));
}

TEST_F(EngineTest, KeepsTheKeysOfTheHostUnlessTheyAreReserved) {
  host.files[kConfig] = R"({"bip": "172.26.0.1/16", "live-restore": true, "mtu": 1300,
      "labels": ["rack=7", "dc=old"], "log-driver": "syslog", "log-opts": {"tag": "x"}})";
  context.spec.engine.settings["mtu"] = "1400";
  ASSERT_EQ(outcome(), "");
  for (const char* kept : {"172.26.0.1/16", "rack=7", "dc=here", "\"mtu\": 1400"})
    EXPECT_THAT(host.files[kConfig], HasSubstr(kept));
  for (const char* dropped : {"live-restore", "dc=old", "syslog", "\"tag\""})
    EXPECT_THAT(host.files[kConfig], Not(HasSubstr(dropped)));
}

TEST_F(EngineTest, LeavesAMalformedConfigOfTheHostAlone) {
  const std::string original = host.files[kConfig] = R"({"debug": false,})";
  EXPECT_THAT(outcome(), HasSubstr("not a valid JSON object"));
  EXPECT_EQ(host.files[kConfig], original);
}

TEST_F(EngineTest, AddsAndRemovesAMirrorWithoutARestart) {
  const auto mirrors = [&] { return docker::read_info(host.execute(docker::get_info()))->mirrors; };
  ASSERT_EQ(outcome(), "");
  const std::string invocation = host.service.invocation;
  const std::string original = host.files[kConfig];
  context.spec.engine.settings["registry-mirrors"] = R"(["https://m"])";
  ASSERT_EQ(outcome(), "");
  EXPECT_THAT(mirrors(), testing::ElementsAre("https://m/"));
  context.spec.engine.settings.clear();
  ASSERT_EQ(outcome(), "");
  EXPECT_THAT(mirrors(), testing::IsEmpty());
  EXPECT_EQ(host.files[kConfig], original);
  EXPECT_EQ(host.service.invocation, invocation);
}

TEST_F(EngineTest, ReturnsToThePreviousSettingsIfDockerDoesNotStart) {
  ASSERT_EQ(outcome(), "");
  const std::string original = host.files[kConfig];
  for (const char* key : {"storage-opts", "registry-mirrors"}) {
    context.spec.engine.settings[key] = R"(["invalid"])";
    EXPECT_THAT(outcome(), FailsWith(Reason::DockerStartFailed, "restart Docker"));
    const auto result = run();
    ASSERT_FALSE(result);
    EXPECT_TRUE(EngineReconciler(context).is_tolerable(result.error(), {}));
    EXPECT_THAT(full_text(result.error()), HasSubstr("failed to start daemon"));
    EXPECT_TRUE(host.docker.is_running());
    EXPECT_EQ(host.files[kConfig], original);
    context.spec.engine.settings.clear();
    EXPECT_EQ(outcome(), "");
  }
}

TEST_F(EngineTest, DoesNotBlameNewSettingsForAnEarlierFailure) {
  ASSERT_EQ(outcome(), "");
  host.docker.stop_daemon();
  host.service.active = "failed";
  context.spec.engine.settings["mtu"] = "1400";
  EXPECT_EQ(outcome(), "");
}

TEST(EngineDecide, ValidatesNewOptionsIfDockerCan) {
  Facts facts;
  facts.working = "{}";
  facts.info = docker::Info{.version = "20.10.24"};
  EXPECT_FALSE(complaint_probe(facts, {}));
  facts.info->version = "26.1.5+dfsg1";
  EXPECT_TRUE(complaint_probe(facts, {}));
  facts.complaint = read_complaint(ToolResult{.err = "configuration OK"});
  EXPECT_FALSE(detect_rejection(facts, "new", {}));
  facts.complaint = read_complaint(ToolResult{.status = 1, .err = "unable to configure"});
  EXPECT_TRUE(detect_rejection(facts, "new", {}));
}

TEST_F(EngineTest, OnlyTheEnvironmentFileHasTheProxy) {
  context.spec.private_subnet = "10.77.0.0/24";
  context.spec.http_proxy.url = Secret("http://u:hunter2@proxy:3128");
  ASSERT_EQ(outcome(), "");
  EXPECT_THAT(host.files[Paths{}.environment], HasSubstr("10.77.0.0/24"));
  for (const auto& [path, text] : host.files)
    EXPECT_EQ(text.find("hunter2") != std::string::npos, path == Paths{}.environment) << path;
}

TEST_F(EngineTest, TheMtuAndTheAddressPoolFollowTheRoutes) {
  host.files["/proc/net/route"] =
      "Iface Destination Gateway Flags RefCnt Use Metric Mask\n"
      "eth1 00000000 010200C0 0003 0 0 0 00000000\n"
      "eth0 0000000A 01004D0A 0003 0 0 0 000000FF\n"
      "tun0 000010AC 00000000 0001 0 0 0 0000F0FF\n";
  host.files["/sys/class/net/eth0/mtu"] = "1400\n";
  const EngineReconciler reconciler(context);
  Runner runner(reconciler);
  while (auto effect = runner.next()) runner.on_result(host.execute(*effect));
  EXPECT_EQ(runner.findings().engine.mtu, 1400U);
  EXPECT_EQ(swarm::choose_address_pool(read_routes(host.execute(probe_routes())), {}),
            "192.168.240.0/20");
}

TEST_F(EngineTest, StopsPackageStartedDaemonToCleanUpInterruptedPull) {
  const std::string layers = std::string(docker::kImageStores[1]) + std::string(docker::kLayers);
  host.files[layers + "/1f/cache-id"] = "from an interrupted pull";
  host.files[std::string(docker::kPullMarkerPath)] = "";
  (void)host.execute(ChangeUnit{.verb = UnitVerb::Start, .unit = "docker.service"});
  const EngineReconciler reconciler(context);
  Runner runner(reconciler);
  while (auto effect = runner.next()) runner.on_result(host.execute(*effect));
  EXPECT_THAT(
      runner.changes(),
      testing::IsSupersetOf({"stop Docker to clean up an interrupted pull",
                             "discard an image layer from an interrupted pull", "start Docker"}));
  EXPECT_EQ(std::count(runner.changes().begin(), runner.changes().end(),
                       "stop Docker to clean up an interrupted pull"),
            2)
      << "the socket is stopped first, or it would activate the service again";
}

TEST_F(EngineTest, DownRestoresConfigAndStopsDocker) {
  host.files[kConfig] = "{\"debug\": true}\n";
  ASSERT_EQ(outcome(), "");
  EXPECT_THAT(host.files[kConfig], HasSubstr("tlsverify"));
  context.spec.down = true;
  ASSERT_EQ(outcome(), "");
  EXPECT_EQ(host.files[kConfig], "{\"debug\": true}\n");
  EXPECT_FALSE(host.has(kDropIn));
  EXPECT_FALSE(host.docker.is_running());
  context.spec.down = false;
  ASSERT_EQ(outcome(), "");
  EXPECT_TRUE(host.docker.is_running());
}

TEST_F(EngineTest, DownRemovesConfigIfThereWasNone) {
  ASSERT_EQ(outcome(), "");
  context.spec.down = true;
  ASSERT_EQ(outcome(), "");
  EXPECT_FALSE(host.has(kConfig));
}

TEST_F(EngineTest, ReportsVersionAndStorageDriver) {
  const EngineReconciler reconciler(context);
  ASSERT_EQ(outcome(), "");
  Runner runner(reconciler);
  while (auto effect = runner.next()) runner.on_result(host.execute(*effect));
  EXPECT_EQ(runner.findings(), (Findings{.engine = {true, "20.10.24", "btrfs"}}));
}

using OneNode = support::OneHost;

TEST(EnginePowerCutTest, ConvergesAfterPowerCutAtAnyStep) {
  for (const bool down : {false, true}) {
    auto context = support::context_of(0);
    support::Reconcilers reconcilers;
    reconcilers.push_back(std::make_unique<EngineReconciler>(context));
    context.spec.down = true;
    if (down) reconcilers.push_back(std::make_unique<EngineReconciler>(context));
    const int effects = support::cut_at_every_effect<OneNode>(
        [] {
          auto node = std::make_unique<OneNode>();
          node->host().engine_at_boot = false;
          node->host().files[kConfig] = "{}\n";
          return node;
        },
        reconcilers,
        [](OneNode& node) {
          std::string state = node.host().docker.is_running() ? "running\n" : "stopped\n";
          for (const auto& [path, text] : node.host().files) state += path + "\n" + text + "\n";
          return state;
        });
    EXPECT_GT(effects, 50);
  }
}

}  // namespace engine_test
}  // namespace skep::agent::engine
