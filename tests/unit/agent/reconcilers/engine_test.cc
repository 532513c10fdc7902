#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>

#include "agent/reconcilers/docker/engine/reconciler.h"
#include "tests/fakes/cluster_host.h"
#include "tests/support/power_cuts.h"
#include "tests/support/pass_outcome.h"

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

TEST_F(EngineTest, StartsWithOurConfigurationAndTakesTheStartFromSystemd) {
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

TEST(EngineDecide, KeepsTheFormerConfigurationForRootAlone) {
  Desired desired;
  desired.engine.certificate = "ours";
  Facts facts;
  facts.request = facts.certificate = "ours";
  facts.ca = "";
  facts.config = R"({"proxies": {"http-proxy": "http://user:password@proxy"}})";
  facts.program = "/usr/sbin/dockerd";
  facts.file_system = "xfs";

  const auto decision = decide(facts, desired);

  ASSERT_TRUE(decision);
  const auto& file = std::get<ReplaceFile>(std::get<Change>(*decision).effect);
  EXPECT_EQ(file.path, Paths{}.undo);
  EXPECT_EQ(file.mode, 0600U);
}

TEST_F(EngineTest, InAContainerMachineCgroupsAreTheEnginesOwn) {
  context.host.virtualization = "systemd-nspawn";
  ASSERT_EQ(outcome(), "");
  EXPECT_THAT(host.files[kConfig],
              HasSubstr("\"exec-opts\": [\n    \"native.cgroupdriver=cgroupfs\"\n  ]"));
}

TEST_F(EngineTest, OneThatHangsIsRestarted) {
  ASSERT_EQ(outcome(), "");
  const std::string before = host.service.invocation;
  host.docker.hangs = true;
  EXPECT_THAT(outcome(), WaitsWith(Reason::AwaitingDocker));
  EXPECT_EQ(host.service.invocation, before);
  context.docker_hung = true;
  ASSERT_EQ(outcome(), "");
  EXPECT_NE(host.service.invocation, before);
  // Its first answer is not known to everybody at once.
  const std::string after = host.service.invocation;
  ASSERT_EQ(outcome(), "");
  EXPECT_EQ(host.service.invocation, after);
}

TEST_F(EngineTest, SoIsOneWhoseSwarmHangsWhileItsContainersAreAnsweredFor) {
  ASSERT_EQ(outcome(), "");
  const std::string before = host.service.invocation;
  host.docker.swarm_hangs = true;
  ASSERT_TRUE(host.docker.handle({.method = "GET", .path = "/containers/consul/json"}));
  context.docker_hung = true;
  ASSERT_EQ(outcome(), "");
  EXPECT_NE(host.service.invocation, before);
}

TEST_F(EngineTest, OneWhoseStartLastsIsLeftAtItWithWordsForAPerson) {
  ASSERT_EQ(outcome(), "");
  const std::string before = host.service.invocation;
  host.service.active = "activating";
  host.docker.hangs = true;
  EXPECT_THAT(outcome(), WaitsWith(Reason::AwaitingDocker));
  context.docker_hung = true;
  EXPECT_THAT(outcome(), HasSubstr("journalctl -u docker"));
  EXPECT_EQ(host.service.invocation, before);
}

TEST_F(EngineTest, MakesTheKeyAndWaitsForItsCertificate) {
  context.spec.engine.certificate = "";
  EXPECT_THAT(outcome(), WaitsWith(Reason::AwaitingCertificate));
  EXPECT_TRUE(host.has("/etc/skep/tls/request.pem"));
  EXPECT_FALSE(host.docker.is_running());
}

TEST_F(EngineTest, NeverStartsOnTheBareFolder) {
  host.mounted = "";
  EXPECT_THAT(outcome(), FailsWith(Reason::VolumeNotMounted, "/var/lib/docker"));
  EXPECT_FALSE(host.docker.is_running());
}

TEST_F(EngineTest, ChangesNothingThatIsRight) {
  ASSERT_EQ(outcome(), "");
  const EngineReconciler reconciler(context);
  Runner again(reconciler);
  while (auto effect = again.next()) again.on_result(host.execute(*effect));
  EXPECT_TRUE(again.changes().empty());
}

TEST_F(EngineTest, ANewConfigurationRestartsTheEngineAndThatIsDisruptive) {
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
  EXPECT_THAT(runner.changes().back(), HasSubstr("restart the engine"));
}

TEST_F(EngineTest, OneThatItsPackageStartedBesideACutPullIsStoppedForItFirst) {
  const std::string layers = std::string(docker::kImageStores[1]) + std::string(docker::kLayers);
  host.files[layers + "/1f/cache-id"] = "of a pull that the power ended";
  host.files[std::string(docker::kPullMarkerPath)] = "";
  (void)host.execute(ChangeUnit{.verb = UnitVerb::Start, .unit = "docker.service"});
  const EngineReconciler reconciler(context);
  Runner runner(reconciler);
  while (auto effect = runner.next()) runner.on_result(host.execute(*effect));
  EXPECT_THAT(runner.changes(), testing::IsSupersetOf({"stop the engine: a pull had not ended",
                                                       "take off a layer whose pull had not ended",
                                                       "start the engine"}));
  EXPECT_EQ(std::count(runner.changes().begin(), runner.changes().end(),
                       "stop the engine: a pull had not ended"),
            2)
      << "its socket first, which would start it again";
}

TEST_F(EngineTest, DownPutsBackWhatWasThereAndStopsTheEngine) {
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

TEST_F(EngineTest, DownRemovesAConfigurationThatWasNotThereBefore) {
  ASSERT_EQ(outcome(), "");
  context.spec.down = true;
  ASSERT_EQ(outcome(), "");
  EXPECT_FALSE(host.has(kConfig));
}

TEST_F(EngineTest, TellsVersionAndStorage) {
  const EngineReconciler reconciler(context);
  ASSERT_EQ(outcome(), "");
  Runner runner(reconciler);
  while (auto effect = runner.next()) runner.on_result(host.execute(*effect));
  EXPECT_EQ(runner.findings(), (Findings{.engine = {true, "20.10.24", "btrfs"}}));
}

using OneNode = support::OneHost;

TEST(EngineCutTest, EndsTheSameWhereverThePowerFails) {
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
          std::string state = node.host().docker.is_running() ? "runs\n" : "stands still\n";
          for (const auto& [path, text] : node.host().files) state += path + "\n" + text + "\n";
          return state;
        });
    EXPECT_GT(effects, 50);
  }
}

}  // namespace engine_test
}  // namespace skep::agent::engine
