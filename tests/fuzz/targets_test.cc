// A fuzzer that starts from invalid inputs never gets past the first check, and finds nothing.

#include "tests/fuzz/targets/targets.h"

#include <gtest/gtest.h>

namespace skep::fuzz {
namespace targets_test {

TEST(FuzzTargets, AcceptTheirSeedsAndRejectGarbage) {
  for (const auto& [name, make] : kTargets) {
    SCOPED_TRACE(name);
    const Target target = make();
    EXPECT_FALSE(target.seeds.empty());
    for (const std::string& seed : target.seeds) EXPECT_TRUE(target.run(seed)) << seed;
    EXPECT_FALSE(target.run("'garbage"));
  }
}

}  // namespace targets_test
}  // namespace skep::fuzz
