#include "agent/health/docker_hang_detector.h"

#include <gtest/gtest.h>

namespace skep::agent {
namespace docker_hang_detector_test {

constexpr Tick kNow{Duration(1'000)};
const EffectResult kTimedOut = Error{Code::TimedOut, "no answer in time"};

TEST(DockerHangDetectorTest, ReportsHangOneMinuteAfterFirstTimeout) {
  DockerHangDetector detector;
  EXPECT_FALSE(detector.is_hung(kNow));
  detector.on_result(kTimedOut, /*is_info_request=*/true, kNow);
  detector.on_result(kTimedOut, /*is_info_request=*/true, kNow + Duration(50'000));
  EXPECT_FALSE(detector.is_hung(kNow + kDockerHangTimeout - Duration(1)));
  EXPECT_TRUE(detector.is_hung(kNow + kDockerHangTimeout));
}

TEST(DockerHangDetectorTest, AnyResponseResetsTimer) {
  for (const EffectResult& result : {EffectResult(HttpResult{.status = 500}),
                                     EffectResult(Error{Code::Unavailable, "refused"})}) {
    DockerHangDetector detector;
    detector.on_result(kTimedOut, /*is_info_request=*/true, kNow);
    detector.on_result(result, /*is_info_request=*/true, kNow + Duration(1));
    detector.on_result(kTimedOut, /*is_info_request=*/true, kNow + Duration(2));
    EXPECT_FALSE(detector.is_hung(kNow + kDockerHangTimeout));
    EXPECT_TRUE(detector.is_hung(kNow + kDockerHangTimeout + Duration(2)));
  }
}

TEST(DockerHangDetectorTest, DetectsHangOfInfoRequestsOnly) {
  DockerHangDetector detector;
  for (const Duration at : {Duration(0), kDockerHangTimeout}) {
    detector.on_result(kTimedOut, /*is_info_request=*/true, kNow + at);
    detector.on_result(HttpResult{.status = 200}, /*is_info_request=*/false, kNow + at);
  }
  EXPECT_TRUE(detector.is_hung(kNow + kDockerHangTimeout));
}

TEST(DockerHangDetectorTest, DetectsHangWithoutInfoRequests) {
  DockerHangDetector detector;
  detector.on_result(kTimedOut, /*is_info_request=*/false, kNow);
  EXPECT_TRUE(detector.is_hung(kNow + kDockerHangTimeout));
}

TEST(DockerHangDetectorTest, RestartResetsTimer) {
  DockerHangDetector detector;
  detector.on_result(kTimedOut, /*is_info_request=*/true, kNow);
  detector.reset();
  EXPECT_FALSE(detector.is_hung(kNow + kDockerHangTimeout));
}

}  // namespace docker_hang_detector_test
}  // namespace skep::agent
