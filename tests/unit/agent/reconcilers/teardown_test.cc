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
#include "tests/support/cut_everywhere.h"

namespace skep::agent {
namespace teardown_test {

using support::ClusterHost;
using support::FakeCluster;
using testing::IsEmpty;

constexpr LayerRoom::Needs kEngine = LayerRoom::Needs::Engine;

struct Off {
  bool hangs = false;
  bool wipes = false;
};

support::Rooms layers(const Off& off = {}) {
  auto context = support::context_of(0);
  context.spec.down = true;
  const Mark mark{engine::Paths{}.drop_in};
  support::Rooms rooms;
  const auto put = [&](std::unique_ptr<Room> room, LayerRoom::Needs needs = kEngine) {
    rooms.push_back(std::make_unique<LayerRoom>(std::move(room), mark, needs, off.hangs));
  };
  put(std::make_unique<galera::GaleraRoom>(context));
  if (off.wipes) {
    rooms[0] = std::make_unique<galera::WipeRoom>(std::move(rooms[0]), context.spec);
  }
  put(std::make_unique<network::NetworkRoom>(context));
  put(std::make_unique<consul::ConsulRoom>(context));
  put(std::make_unique<engine::EngineRoom>(context), LayerRoom::Needs::NoMark);
  return rooms;
}

/// A node whose engine stands with Consul in it.
struct Standing : support::OneHost {
  Standing() {
    const auto context = support::context_of(0);
    EXPECT_TRUE(support::pass(engine::EngineRoom(context), host()));
    host().engine_at_boot = false;  // the agent starts it
    EXPECT_TRUE(support::pass(consul::ConsulRoom(context), host()));
    EXPECT_FALSE(host().docker.containers.empty());
    host().files[kClaimPath] = write_claim({.steps = {{kMountStep, Progress::Made}}});
    host().files["/opt/mysql/data/ibdata1"] = "rows";
    host().files["/opt/mysql/control/epoch"] = "1\n";
  }
  bool holds_rows() {
    return host().has("/opt/mysql/data/ibdata1") || host().has("/opt/mysql/wiped/ibdata1");
  }
};

/// The power failed when the engine had busybox:1, and the disk only pieces of it.
std::unique_ptr<Standing> cut_in_a_pull() {
  auto node = std::make_unique<Standing>();
  auto context = support::context_of(0);
  context.spec.engine.images = {"busybox:1"};
  const images::ImagesRoom room(context);
  Runner runner(room);
  while (auto effect = runner.next()) {
    if (std::holds_alternative<RemoveFile>(*effect)) break;
    runner.answered(node->carry_out(*effect));
  }
  EXPECT_TRUE(node->host().docker.images.contains("busybox:1"));
  node->host().power_cut();
  return node;
}

TEST(LayerRoomTest, TakenOffAndAskedAgainNothingChangesAndTheEngineStaysOff) {
  Standing node;
  ASSERT_TRUE(support::climb(layers(), node));
  EXPECT_THAT(node.host().docker.containers, IsEmpty());
  EXPECT_FALSE(node.host().docker.engine_runs());

  for (const auto& room : layers()) {
    Runner runner(*room);
    while (auto effect = runner.next()) runner.answered(node.carry_out(*effect));
    EXPECT_TRUE(*runner.ended()) << room->name() << ": " << runner.ended()->error().message;
    EXPECT_THAT(runner.changes(), IsEmpty()) << room->name();
  }
}

TEST(LayerRoomTest, AnEngineThatIsNotUpYetIsStartedSinceItsContainersAreThere) {
  Standing node;
  node.host().power_cut();
  ASSERT_FALSE(node.host().docker.engine_runs());

  ASSERT_TRUE(support::climb(layers(), node));

  EXPECT_THAT(node.host().docker.containers, IsEmpty());
}

// Else the next `up` would find it in an engine that runs, and take it for whole.
TEST(LayerRoomTest, AnImageThatAPowerCutLeftInPiecesGoesWhereverThePowerFailsAgain) {
  const int effects =
      support::cut_everywhere<Standing>(cut_in_a_pull, layers(), [](Standing& node) {
        EXPECT_FALSE(node.host().docker.images.contains("busybox:1"));
        return node.host().docker.containers.empty() ? "off" : "something is left";
      });
  EXPECT_GT(effects, 20);
}

TEST(LayerRoomTest, AnEngineThatHangsIsRestartedSinceNothingInItCanBeTakenOff) {
  Standing node;
  node.host().docker.hangs = true;
  ASSERT_FALSE(support::climb(layers(), node));

  ASSERT_TRUE(support::climb(layers({.hangs = true}), node));

  EXPECT_THAT(node.host().docker.containers, IsEmpty());
}

// `up` was refused there, since its engine holds somebody's data.
TEST(LayerRoomTest, AnEngineThatWasNeverOursIsLeftWithAllThatRunsInIt) {
  support::OneHost node;
  node.host().power_on();
  node.host().docker.containers["consul"] = {.id = "c", .status = "running"};
  node.host().docker.swarm_state = "active";

  ASSERT_TRUE(support::climb(layers(), node));

  EXPECT_TRUE(node.host().docker.engine_runs());
  EXPECT_EQ(node.host().docker.containers.size(), 1U);
  EXPECT_EQ(node.host().docker.swarm_state, "active");
}

TEST(LayerRoomTest, AnEngineIsNotStoppedWhileItIsNotKnownWhoseItIs) {
  struct Unanswered : support::OneHost {
    Answer carry_out(const Effect& effect) {
      const auto* read = std::get_if<ReadFile>(&effect);
      if (read == nullptr || read->path != kClaimPath) return host().carry_out(effect);
      return Error{Code::TimedOut, "no answer in time"};
    }
  };
  Unanswered silent;
  support::OneHost scribbled;
  scribbled.host().files[kClaimPath] = "scribble";
  const auto stays = [](auto& node) {
    node.host().power_on();
    for (const auto& room : layers()) EXPECT_FALSE(support::pass(*room, node)) << room->name();
    return node.host().docker.engine_runs();
  };

  EXPECT_TRUE(stays(silent));
  EXPECT_TRUE(stays(scribbled));
}

// The agent does not wait for it at boot.
TEST(LayerRoomTest, AnEngineThatWasNeverOursIsNotKeptFromStarting) {
  support::OneHost node;
  node.host().socket.active = "active";
  node.host().service.active = "activating";

  ASSERT_TRUE(support::climb(layers(), node));

  EXPECT_EQ(node.host().socket.active, "active");
  EXPECT_EQ(node.host().service.active, "activating");
}

// An `up` that was cut after it had mounted, a purge, and one that was cut after it had installed.
TEST(LayerRoomTest, AnEngineThatCameWithSkepIsStoppedThoughNoVolumeIsOnRecord) {
  support::OneHost node;
  node.host().power_on();
  node.host().files[packages::kBroughtPath] = "docker.io\niptables\n";

  ASSERT_TRUE(support::climb(layers(), node));

  EXPECT_FALSE(node.host().docker.engine_runs());
}

TEST(LayerRoomTest, OnlyAnExplicitWipeTakesTheDataAndTheEpochStays) {
  Standing node;
  ASSERT_TRUE(support::climb(layers(), node));
  EXPECT_TRUE(node.holds_rows());

  ASSERT_TRUE(support::climb(layers({.wipes = true}), node));

  EXPECT_FALSE(node.holds_rows());
  EXPECT_TRUE(node.host().has("/opt/mysql/control/epoch"));
  EXPECT_FALSE(node.host().docker.engine_runs()) << "files alone were to go";
}

TEST(LayerRoomTest, AWipePreservesInconsistentData) {
  Standing node;
  node.host().database.vote_out();

  ASSERT_TRUE(support::climb(layers({.wipes = true}), node));

  EXPECT_FALSE(node.host().has("/opt/mysql/data/ibdata1"));
  EXPECT_TRUE(node.host().has("/opt/mysql/inconsistent.1/ibdata1"));
}

TEST(LayerRoomTest, AWipeLeavesWhatIsOnNoVolumeOfOurs) {
  Standing node;
  node.host().files.erase(kClaimPath);

  ASSERT_TRUE(support::climb(layers({.wipes = true}), node));

  EXPECT_TRUE(node.holds_rows());
}

TEST(LayerRoomTest, EndsTheSameWhereverThePowerFails) {
  const int effects = support::cut_everywhere<Standing>(
      [] { return std::make_unique<Standing>(); }, layers(),
      [](Standing& node) {
        const bool bare = node.host().docker.containers.empty() &&
                          !node.host().docker.engine_runs() &&
                          !node.host().has(engine::Paths{}.drop_in);
        return bare ? "off" : "something is left";
      });
  EXPECT_GT(effects, 20);
}

TEST(LayerRoomTest, AWipeLeavesNothingWhereverThePowerFails) {
  const int effects = support::cut_everywhere<Standing>(
      [] { return std::make_unique<Standing>(); }, layers({.wipes = true}),
      [](Standing& node) { return node.holds_rows() ? "rows are left" : "wiped"; });
  EXPECT_GT(effects, 22);
}

}  // namespace teardown_test
}  // namespace skep::agent
