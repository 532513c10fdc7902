#include "coordinator/policy/lines.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace skep::coordinator {
namespace lines_test {

// `up` would restart every member in turn, and `plan` had said that nothing would be changed.
TEST(PlanLines, NameWhoIsRestartedForOtherSettings) {
  const Config applied;
  Config wanted = applied;
  wanted.path = "vega.yaml";
  wanted.galera.sentinel = false;
  std::vector<PlanLine> lines{{.verb = PlanAction::Prepare, .what = "sw2"},
                              {.verb = PlanAction::Keep, .what = "sw1"}};
  add_settings(applied, wanted, lines);
  EXPECT_EQ(lines[1].verb, PlanAction::Keep);
  wanted.galera.buffer_pool = mib(512);
  add_settings(applied, wanted, lines);
  EXPECT_FALSE(lines[0].disruptive);
  EXPECT_TRUE(lines[1].disruptive);
  EXPECT_EQ(lines[1].verb, PlanAction::Restart);
  EXPECT_THAT(lines[1].because, testing::HasSubstr("vega.yaml was changed since the last `up`"));
}

}  // namespace lines_test
}  // namespace skep::coordinator
