#include "coordinator/policy/explain/why.h"

#include <gtest/gtest.h>

#include "common/reasons/health.h"
#include "common/reasons/storage.h"
#include "tests/fakes/coordinator/bring_up.h"

namespace skep::coordinator {
namespace why_test {

/// Returns the explanation of a node with `reason` that also has an almost full volume.
Why with_full_volume(ReasonCode reason, Severity severity) {
  const ActiveCondition condition{.severity = severity,
                                  .reason = Reason::VolumeAlmostFull,
                                  .message = "volume is full",
                                  .duration = Duration(90'000)};
  NodeView node{.verdict = make_verdict({condition}, "", Duration(0)), .why = {.reason = reason}};
  explain_verdict(node);
  return node.why;
}

TEST(WhyTest, WarnsOfTheNextFailureOnlyIfTheMemberHasLeftTheView) {
  const Config config = three_nodes();
  ClusterState state;
  state.apply(Put{{{fact::kStateUuid, "u"}}});
  const auto impact = [&](std::uint32_t view_size) {
    Fleet fleet = make_fleet(config, Tick{});
    for (NodeState& member : fleet.nodes) {
      member.phase = Phase::Online;
      member.health.emplace().galera = {.answered = true,
                                        .cluster_status = "Primary",
                                        .state_uuid = "u",
                                        .size = view_size,
                                        .ready = true};
    }
    fleet.nodes[1].phase = Phase::Lost;
    NodeView view{.condition = NodeCondition::Lost};
    explain({config, {}, state, fleet, {}}, fleet.nodes[1], view);
    return view.why.impact;
  };
  EXPECT_EQ(impact(2), "sw1 and sw3 are serving. One more failure would stop the cluster.");
  EXPECT_EQ(impact(3), "sw1 and sw3 are serving. Rolling restarts are on hold.");
}

TEST(WhyTest, ReportsAWarningOnAServingNode) {
  const Why why = with_full_volume(Reason::None, Severity::Warning);
  EXPECT_EQ(why.reason, Reason::VolumeAlmostFull);
  EXPECT_EQ(why.summary, "volume is full");
  EXPECT_EQ(why.duration, Duration(90'000));
}

TEST(WhyTest, IgnoresInformationalConditions) {
  EXPECT_EQ(with_full_volume(Reason::None, Severity::Info).reason, Reason::None);
}

TEST(WhyTest, PrefersTheReasonOfABlockedReconciler) {
  EXPECT_EQ(with_full_volume(Reason::MountFailed, Severity::Critical).reason, Reason::MountFailed);
}

TEST(WhyTest, AVolumeWithoutAnySpaceExplainsABlockedReconciler) {
  const ActiveCondition full{
      .severity = Severity::Critical, .reason = Reason::VolumeAlmostFull, .subject = "docker"};
  NodeView node{.verdict = make_verdict({full}, "", Duration(0)),
                .why = {.reason = Reason::MountFailed}};
  node.health.emplace().disk_percent["docker"] = 100;
  explain_verdict(node);
  EXPECT_EQ(node.why.reason, Reason::VolumeAlmostFull);
}

}  // namespace why_test
}  // namespace skep::coordinator
