#include "coordinator/core/image_delivery.h"

#include <gtest/gtest.h>

#include <algorithm>

#include "common/reasons/docker.h"
#include "tests/fakes/coordinator/bring_up.h"

namespace skep::coordinator {
namespace image_delivery_test {

using namespace std::chrono_literals;

TEST(ImageDeliveryRunTest, OnlyNewNodesGetArchivesWithoutAsking) {
  BringUp world;
  world.config().image_sources.archives = {{"skep/probe:1", "a"}};
  for (int i = 0; i < 2; ++i) {
    ASSERT_FALSE(world.up().error);
    EXPECT_EQ(world.installer.deliveries[node(2)], 1);
  }
}

class ImageDeliveryTest : public testing::Test {
 protected:
  ImageDeliveryTest() {
    target.phase = Phase::Online;
    target.machine = Machine{.node = target.name};
    target.spec.sent.emplace().image_sources.archives = {{"skep/probe:1", "a"}};
  }

  bool starts_after(Duration time) {
    run.set_now({.tick = run.now().tick + time});
    start_image_deliveries(run);
    return std::ranges::any_of(run.take_effects(), [](const Action& action) {
      return std::holds_alternative<DeliverImages>(action);
    });
  }
  void finish(Result<std::vector<std::string>> result = std::vector<std::string>{}) {
    on_images_delivered(run, {target.name, std::move(result)});
  }
  void report_missing_archive(ReasonCode reason) {
    const protocol::Report report{.reconciler = ReconcilerName(protocol::reconciler::kImages),
                                  .reason = reason,
                                  .findings = {.images = {.lacks_archive = true}}};
    update_node(target, report, run.now().tick);
  }

  RunState run{three_nodes(), WatchRequest{}, {}, {}};
  NodeState& target = run.fleet().nodes[0];
};

TEST_F(ImageDeliveryTest, RepeatsOnlyForANewObservation) {
  report_missing_archive(Reason::AwaitingImage);
  EXPECT_TRUE(starts_after(1s));
  EXPECT_FALSE(starts_after(1s));
  finish();
  EXPECT_FALSE(starts_after(1s));
  report_missing_archive(Reason::AwaitingImage);
  EXPECT_TRUE(starts_after(1s));
}

TEST_F(ImageDeliveryTest, LeavesAPausedNodeAlone) {
  target.spec.sent->paused = true;
  EXPECT_FALSE(starts_after(1s));
}

TEST_F(ImageDeliveryTest, LastingFailureStopsOnlyANodeThatWaits) {
  report_missing_archive(Reason::None);
  for (int i = 0; i < 2; ++i) {
    ASSERT_TRUE(starts_after(2min));
    finish(Error{Code::Unavailable, "No space left on device"});
  }
  EXPECT_FALSE(stuck_error(target, run.now().tick));
  report_missing_archive(Reason::AwaitingImage);
  EXPECT_EQ(stuck_error(target, run.now().tick).value().reason, Reason::ImageDeliveryFailed);
}

}  // namespace image_delivery_test
}  // namespace skep::coordinator
