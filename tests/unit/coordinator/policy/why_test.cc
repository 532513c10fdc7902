#include "coordinator/policy/why.h"

#include <gtest/gtest.h>

namespace skep::coordinator {
namespace why_test {

/// Returns the explanation of a node with `reason` that also has an almost full volume.
Why with_full_volume(Reason reason, Severity severity) {
  const ActiveCondition condition{.severity = severity,
                         .reason = Reason::VolumeAlmostFull,
                         .message = "volume is full",
                         .duration = Duration(90'000)};
  NodeView node{.verdict = make_verdict({condition}, "", Duration(0)), .why = {.reason = reason}};
  explain_verdict(node);
  return node.why;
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

}  // namespace why_test
}  // namespace skep::coordinator
