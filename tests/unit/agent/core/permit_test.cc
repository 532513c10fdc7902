#include "agent/core/permit.h"

#include <gtest/gtest.h>

namespace skep::agent {
namespace permit_test {

using protocol::Permit;

constexpr Tick kNow{Duration(1'000)};

Permit permit(std::uint64_t number) {
  return {.number = number, .lifetime = Duration(100)};
}

TEST(PermitTrackerTest, LastsForItsLifetimeAndIsExtendedByTheSameNumber) {
  PermitTracker tracker;
  tracker.update(permit(1), kNow);
  EXPECT_EQ(tracker.expiry(), kNow + Duration(100));
  tracker.update(permit(1), kNow + Duration(50));
  EXPECT_EQ(tracker.expiry(), kNow + Duration(150));
}

TEST(PermitTrackerTest, IsRevokedByAnAssignWithoutAPermit) {
  PermitTracker tracker;
  tracker.update(permit(1), kNow);
  tracker.update({}, kNow);
  EXPECT_EQ(tracker.expiry(), Tick{});
}

TEST(PermitTrackerTest, IsNotRestoredByAReplayedMessage) {
  PermitTracker tracker;
  tracker.update(permit(2), kNow);
  tracker.update({}, kNow);
  tracker.update(permit(2), kNow);
  tracker.update(permit(1), kNow);
  EXPECT_EQ(tracker.expiry(), Tick{});
  tracker.update(permit(3), kNow);
  EXPECT_GT(tracker.expiry(), kNow);
}

}  // namespace permit_test
}  // namespace skep::agent
