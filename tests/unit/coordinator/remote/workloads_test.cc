#include "coordinator/remote/workloads.h"

#include <gmock/gmock.h>

namespace skep::coordinator {
namespace workloads_test {

using testing::ElementsAre;

Workloads parse(const std::string& output) {
  return parse_workloads(NodeId("sw1"), ProcessResult{.out = output});
}

TEST(WorkloadsTest, ListsOnlyWhatIsNotSkeps) {
  const std::string own = "container db-sw1 8f3a\ncontainer skep-recover \nvolume \n";
  EXPECT_TRUE(parse(own + "end\n").is_certainly_empty());
  const Workloads found = parse(own + "container web \nvolume uploads\nservice shop\nend\n");
  EXPECT_THAT(found.containers, ElementsAre("web"));
  EXPECT_THAT(found.volumes, ElementsAre("uploads"));
  EXPECT_THAT(found.services, ElementsAre("shop"));
}

TEST(WorkloadsTest, AnIncompleteListingIsNotEmpty) {
  const Workloads found = parse("container db-sw1 8f3a\n");
  EXPECT_FALSE(found.is_certainly_empty());
  EXPECT_THAT(rebuild_plan_text({.lost = {found}}, "vega", {}),
              testing::HasSubstr("cannot be listed"));
}

}  // namespace workloads_test
}  // namespace skep::coordinator
