#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "agent/reconcile/teardown_reconciler.h"
#include "agent/reconcilers/consul/reconciler.h"
#include "agent/reconcilers/docker/engine/facts.h"
#include "agent/reconcilers/docker/engine/reconciler.h"
#include "agent/reconcilers/docker/images/reconciler.h"
#include "agent/reconcilers/docker/network/reconciler.h"
#include "agent/reconcilers/galera/member/reconciler.h"
#include "agent/reconcilers/galera/member/wipe.h"
#include "agent/reconcilers/host/packages/facts.h"
#include "agent/reconcilers/shared/disk_claim.h"
#include "tests/fakes/cluster_host.h"
#include "tests/support/power_cuts.h"

namespace skep::agent {
namespace teardown_test {

using support::ClusterHost;
using support::FakeCluster;
using testing::IsEmpty;

constexpr TeardownReconciler::Needs kEngine = TeardownReconciler::Needs::Docker;

struct TeardownOptions {
  bool hangs = false;
  bool wipes = false;
};

support::Reconcilers teardown(const TeardownOptions& options = {}) {
  auto context = support::context_of(0);
  context.spec.down = true;
  const TeardownMarker marker{engine::Paths{}.drop_in};
  support::Reconcilers reconcilers;
  const auto add = [&](std::unique_ptr<Reconciler> reconciler,
                       TeardownReconciler::Needs needs = kEngine) {
    reconcilers.push_back(
        std::make_unique<TeardownReconciler>(std::move(reconciler), marker, needs, options.hangs));
  };
  add(std::make_unique<galera::GaleraReconciler>(context));
  if (options.wipes) {
    reconcilers[0] =
        std::make_unique<galera::WipeDataReconciler>(std::move(reconcilers[0]), context.spec);
  }
  add(std::make_unique<network::NetworkReconciler>(context));
  add(std::make_unique<consul::ConsulReconciler>(context));
  add(std::make_unique<engine::EngineReconciler>(context), TeardownReconciler::Needs::NoMarker);
  return reconcilers;
}

/// A node that runs Docker and Consul and has a database on its volume.
struct RunningNode : support::OneHost {
  RunningNode() {
    const auto context = support::context_of(0);
    EXPECT_TRUE(support::run_pass(engine::EngineReconciler(context), host()));
    host().engine_at_boot = false;  // The agent starts Docker.
    EXPECT_TRUE(support::run_pass(consul::ConsulReconciler(context), host()));
    EXPECT_FALSE(host().docker.containers.empty());
    host().files[kClaimPath] = encode_claim({.steps = {{kMountStep, Progress::Done}}});
    host().files["/opt/mysql/data/ibdata1"] = "rows";
    host().files["/opt/mysql/control/epoch"] = "1\n";
  }
  bool holds_rows() {
    return host().has("/opt/mysql/data/ibdata1") || host().has("/opt/mysql/wiped/ibdata1");
  }
};

/// Cuts the power after Docker has registered busybox:1, but before its layers are flushed.
std::unique_ptr<RunningNode> cut_power_during_pull() {
  auto node = std::make_unique<RunningNode>();
  auto context = support::context_of(0);
  context.spec.engine.images = {"busybox:1"};
  const images::ImagesReconciler reconciler(context);
  Runner runner(reconciler);
  while (auto effect = runner.next()) {
    if (std::holds_alternative<RemoveFile>(*effect)) break;
    runner.on_result(node->execute(*effect));
  }
  EXPECT_TRUE(node->host().docker.images.contains("busybox:1"));
  node->host().power_cut();
  return node;
}

TEST(TeardownTest, SecondTeardownChangesNothing) {
  RunningNode node;
  ASSERT_TRUE(support::converge(teardown(), node));
  EXPECT_THAT(node.host().docker.containers, IsEmpty());
  EXPECT_FALSE(node.host().docker.is_running());

  for (const auto& reconciler : teardown()) {
    Runner runner(*reconciler);
    while (auto effect = runner.next()) runner.on_result(node.execute(*effect));
    EXPECT_TRUE(*runner.outcome())
        << reconciler->name() << ": " << runner.outcome()->error().message;
    EXPECT_THAT(runner.changes(), IsEmpty()) << reconciler->name();
  }
}

TEST(TeardownTest, StartsDockerToRemoveContainers) {
  RunningNode node;
  node.host().power_cut();
  ASSERT_FALSE(node.host().docker.is_running());

  ASSERT_TRUE(support::converge(teardown(), node));

  EXPECT_THAT(node.host().docker.containers, IsEmpty());
}

// Otherwise the next `skep up` would treat the image as complete.
TEST(TeardownTest, RemovesIncompleteImageDespitePowerCutAtAnyStep) {
  const int effects = support::cut_at_every_effect<RunningNode>(
      cut_power_during_pull, teardown(), [](RunningNode& node) {
        EXPECT_FALSE(node.host().docker.images.contains("busybox:1"));
        return node.host().docker.containers.empty() ? "off" : "something is left";
      });
  EXPECT_GT(effects, 20);
}

TEST(TeardownTest, RestartsHungDocker) {
  RunningNode node;
  node.host().docker.hangs = true;
  ASSERT_FALSE(support::converge(teardown(), node));

  ASSERT_TRUE(support::converge(teardown({.hangs = true}), node));

  EXPECT_THAT(node.host().docker.containers, IsEmpty());
}

// `skep up` refused this host because its Docker daemon already has data.
TEST(TeardownTest, LeavesUnmanagedDockerRunning) {
  support::OneHost node;
  node.host().power_on();
  node.host().docker.containers["consul"] = {.id = "c", .status = "running"};
  node.host().docker.swarm_state = "active";

  ASSERT_TRUE(support::converge(teardown(), node));

  EXPECT_TRUE(node.host().docker.is_running());
  EXPECT_EQ(node.host().docker.containers.size(), 1U);
  EXPECT_EQ(node.host().docker.swarm_state, "active");
}

TEST(TeardownTest, DoesNotStopDockerIfOwnershipIsUnknown) {
  struct UnreadableClaim : support::OneHost {
    EffectResult execute(const Effect& effect) {
      const auto* read = std::get_if<ReadFile>(&effect);
      if (read == nullptr || read->path != kClaimPath) return host().execute(effect);
      return Error{Code::TimedOut, "no answer in time"};
    }
  };
  UnreadableClaim unreadable;
  support::OneHost corrupt;
  corrupt.host().files[kClaimPath] = "scribble";
  const auto stays = [](auto& node) {
    node.host().power_on();
    for (const auto& reconciler : teardown())
      EXPECT_FALSE(support::run_pass(*reconciler, node)) << reconciler->name();
    return node.host().docker.is_running();
  };

  EXPECT_TRUE(stays(unreadable));
  EXPECT_TRUE(stays(corrupt));
}

// At boot, the agent can run while Docker is still starting.
TEST(TeardownTest, LetsUnmanagedDockerFinishStarting) {
  support::OneHost node;
  node.host().socket.active = "active";
  node.host().service.active = "activating";

  ASSERT_TRUE(support::converge(teardown(), node));

  EXPECT_EQ(node.host().socket.active, "active");
  EXPECT_EQ(node.host().service.active, "activating");
}

// For example, after a purge, `skep up` was interrupted right after it installed Docker.
TEST(TeardownTest, StopsDockerInstalledBySkepEvenWithoutDiskClaim) {
  support::OneHost node;
  node.host().power_on();
  node.host().files[packages::kInstallRecordPath] = "docker.io\niptables\n";

  ASSERT_TRUE(support::converge(teardown(), node));

  EXPECT_FALSE(node.host().docker.is_running());
}

TEST(TeardownTest, OnlyWipeDeletesDataAndItKeepsEpoch) {
  RunningNode node;
  ASSERT_TRUE(support::converge(teardown(), node));
  EXPECT_TRUE(node.holds_rows());

  ASSERT_TRUE(support::converge(teardown({.wipes = true}), node));

  EXPECT_FALSE(node.holds_rows());
  EXPECT_TRUE(node.host().has("/opt/mysql/control/epoch"));
  EXPECT_FALSE(node.host().docker.is_running()) << "a wipe does not need Docker";
}

TEST(TeardownTest, AWipePreservesInconsistentData) {
  RunningNode node;
  node.host().database.vote_out();

  ASSERT_TRUE(support::converge(teardown({.wipes = true}), node));

  EXPECT_FALSE(node.host().has("/opt/mysql/data/ibdata1"));
  EXPECT_TRUE(node.host().has("/opt/mysql/inconsistent.1/ibdata1"));
}

TEST(TeardownTest, WipeSkipsUnclaimedVolume) {
  RunningNode node;
  node.host().files.erase(kClaimPath);

  ASSERT_TRUE(support::converge(teardown({.wipes = true}), node));

  EXPECT_TRUE(node.holds_rows());
}

TEST(TeardownTest, ConvergesAfterPowerCutAtAnyStep) {
  const int effects = support::cut_at_every_effect<RunningNode>(
      [] { return std::make_unique<RunningNode>(); }, teardown(),
      [](RunningNode& node) {
        const bool bare = node.host().docker.containers.empty() &&
                          !node.host().docker.is_running() &&
                          !node.host().has(engine::Paths{}.drop_in);
        return bare ? "off" : "something is left";
      });
  EXPECT_GT(effects, 20);
}

TEST(TeardownTest, WipeCompletesAfterPowerCutAtAnyStep) {
  const int effects = support::cut_at_every_effect<RunningNode>(
      [] { return std::make_unique<RunningNode>(); }, teardown({.wipes = true}),
      [](RunningNode& node) { return node.holds_rows() ? "rows are left" : "wiped"; });
  EXPECT_GT(effects, 22);
}

}  // namespace teardown_test
}  // namespace skep::agent
