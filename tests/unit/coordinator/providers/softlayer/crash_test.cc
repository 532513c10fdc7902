// Crashes the process at every request and ledger write while it orders three guests.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/sim/orders/simulation.h"

namespace skep::sim::orders {
namespace crash_test {

using testing::IsEmpty;

TEST(OrderCrashTest, NeverOrdersTwiceAfterCrashAtAnyPoint) {
  std::uint64_t points = 0;
  const Outcome complete = crash_at(UINT64_MAX, points);
  ASSERT_THAT(complete.violations, IsEmpty());
  EXPECT_EQ(complete.orders, 3U);
  ASSERT_GT(points, 30U);
  std::uint64_t unknown = 0;
  for (std::uint64_t point = 0; point < points; ++point) {
    std::uint64_t ignored = 0;
    const Outcome crashed = crash_at(point, ignored);
    EXPECT_THAT(crashed.violations, IsEmpty()) << "point " << point;
    EXPECT_EQ(crashed.crashes, 1U) << "point " << point;
    // There are three guests, or two if one order's outcome is unknown, but never four.
    EXPECT_EQ(crashed.orders, crashed.unknown ? 2U : 3U) << "point " << point;
    unknown += crashed.unknown ? 1 : 0;
  }
  // Each order has two such points: just after its ledger write and just before its request.
  EXPECT_EQ(unknown, 6U) << "of " << points << " points";
}

TEST(OrderSimulationTest, InvariantsHoldForManySeeds) {
  for (std::uint64_t seed = 500'000; seed < 500'040; ++seed) {
    EXPECT_THAT(simulate(seed, false).violations, IsEmpty()) << "seed " << seed;
  }
}

}  // namespace crash_test
}  // namespace skep::sim::orders
