#include "coordinator/policy/pending_changes.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace skep::coordinator {
namespace lines_test {

// `up` would restart every member in turn, and `plan` had said that nothing would be changed.
TEST(PlanLines, NameWhoIsRestartedForOtherSettings) {
  const Config applied;
  Config desired = applied;
  desired.path = "vega.yaml";
  desired.galera.sentinel = false;
  std::vector<PlanLine> lines{{.action = PlanAction::Prepare, .target = "sw2"},
                              {.action = PlanAction::Keep, .target = "sw1"}};
  add_setting_changes(applied, desired, lines);
  EXPECT_EQ(lines[1].action, PlanAction::Keep);
  desired.galera.buffer_pool = mib(512);
  add_setting_changes(applied, desired, lines);
  EXPECT_FALSE(lines[0].disruptive);
  EXPECT_TRUE(lines[1].disruptive);
  EXPECT_EQ(lines[1].action, PlanAction::Restart);
  EXPECT_THAT(lines[1].detail, testing::HasSubstr("vega.yaml was changed since the last `up`"));
}

}  // namespace lines_test
}  // namespace skep::coordinator
