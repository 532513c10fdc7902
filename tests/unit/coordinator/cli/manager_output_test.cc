#include <gmock/gmock.h>

#include "common/reasons/docker.h"
#include "coordinator/render/changes/summary.h"
#include "coordinator/render/status/swarm.h"
#include "coordinator/verify/managers.h"
#include "tests/support/sample_cluster.h"

namespace skep::coordinator {
namespace manager_output_test {

using protocol::EngineHealth;
using protocol::ManagerRole;

View classic_view() {
  View view = sample::healthy();
  view.swarm_kind = protocol::SwarmKind::Classic;
  protocol::ManagerStatus status{.role = ManagerRole::Primary};
  for (const NodeView& entry : view.nodes)
    status.engines.push_back({entry.name, EngineHealth::Healthy});
  for (NodeView& entry : view.nodes) {
    entry.server = true;
    entry.health->manager = status;
    status.role = ManagerRole::Replica;
  }
  return view;
}

TEST(ManagerOutputTest, StatusShowsRolesAndHealth) {
  View view = classic_view();
  view.nodes[0].health->manager.engines[2].health = EngineHealth::Pending;
  EXPECT_EQ(swarm_headline(view),
            "Classic swarm: primary sw1, replicas sw2 sw3; 2 of 3 engines Healthy\n");
  EXPECT_EQ(swarm_cell(view, view.nodes[2]), "replica, Pending");
  view.nodes[0].condition = NodeCondition::Lost;
  EXPECT_THAT(swarm_headline(view), testing::HasSubstr("no primary"));
}

TEST(ManagerOutputTest, VerifyNeedsOnePrimaryAndHealthyEnginesOnEveryManager) {
  View view = classic_view();
  EXPECT_TRUE(verify::evaluate_managers(view).passed);
  view.nodes[1].health->manager.engines[2].health = EngineHealth::Unlisted;
  EXPECT_THAT(verify::evaluate_managers(view).message, testing::EndsWith("sw2: sw3 is Unlisted"));
  for (const ManagerRole role : {ManagerRole::Primary, ManagerRole::Down}) {
    view = classic_view();
    view.nodes[1].health->manager.role = role;
    EXPECT_FALSE(verify::evaluate_managers(view).passed);
  }
}

TEST(ManagerOutputTest, UpWarnsAboutAMissingImage) {
  View view = classic_view();
  EXPECT_THAT(up_summary_text(view, {}), testing::Not(testing::HasSubstr("WARNING")));
  view.nodes[1].reconcilers.push_back(
      {.name = protocol::reconciler::kManagerImage, .reason = Reason::ImagePullFailed});
  EXPECT_THAT(up_summary_text(view, {}), testing::HasSubstr("WARNING  sw2 cannot set up"));
}

TEST(ManagerOutputTest, ASkippedCheckIsNotCountedAsPassed) {
  const Verification result{.checks = {{"Galera", "", true}, {"managers", "", true, true}}};
  EXPECT_THAT(verify_text(result, {}), testing::EndsWith("1 check passed, 1 skipped.\n"));
}

}  // namespace manager_output_test
}  // namespace skep::coordinator
