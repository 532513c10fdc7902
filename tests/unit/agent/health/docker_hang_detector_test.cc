#include "agent/health/docker_hang_detector.h"

#include <gtest/gtest.h>

namespace skep::agent {
namespace engine_silence_test {

constexpr Tick kNow{Duration(1'000)};
const EffectResult kTimedOut = Error{Code::TimedOut, "no answer in time"};

TEST(EngineSilenceTest, HangsAfterAMinuteFromItsFirstUnansweredCall) {
  DockerHangDetector detector;
  EXPECT_FALSE(detector.is_hung(kNow));
  detector.on_result(kTimedOut, /*asks_for_all=*/true, kNow);
  detector.on_result(kTimedOut, /*asks_for_all=*/true, kNow + Duration(50'000));
  EXPECT_FALSE(detector.is_hung(kNow + kDockerHangTimeout - Duration(1)));
  EXPECT_TRUE(detector.is_hung(kNow + kDockerHangTimeout));
}

TEST(EngineSilenceTest, OneAnswerOrRefusalOfManyIsEnough) {
  for (const EffectResult& result :
       {EffectResult(HttpResult{.status = 500}), EffectResult(Error{Code::Unavailable, "refused"})}) {
    DockerHangDetector detector;
    detector.on_result(kTimedOut, /*asks_for_all=*/true, kNow);
    detector.on_result(result, /*asks_for_all=*/true, kNow + Duration(1));
    detector.on_result(kTimedOut, /*asks_for_all=*/true, kNow + Duration(2));
    EXPECT_FALSE(detector.is_hung(kNow + kDockerHangTimeout));
    EXPECT_TRUE(detector.is_hung(kNow + kDockerHangTimeout + Duration(2)));
  }
}

TEST(EngineSilenceTest, WhoAnswersForItsContainersAloneHangsTheMore) {
  DockerHangDetector detector;
  for (const Duration at : {Duration(0), kDockerHangTimeout}) {
    detector.on_result(kTimedOut, /*asks_for_all=*/true, kNow + at);
    detector.on_result(HttpResult{.status = 200}, /*asks_for_all=*/false, kNow + at);
  }
  EXPECT_TRUE(detector.is_hung(kNow + kDockerHangTimeout));
}

TEST(EngineSilenceTest, NobodyNeedHaveAskedForTheWhole) {
  DockerHangDetector detector;
  detector.on_result(kTimedOut, /*asks_for_all=*/false, kNow);
  EXPECT_TRUE(detector.is_hung(kNow + kDockerHangTimeout));
}

TEST(EngineSilenceTest, ARestartIsGivenItsOwnMinute) {
  DockerHangDetector detector;
  detector.on_result(kTimedOut, /*asks_for_all=*/true, kNow);
  detector.reset();
  EXPECT_FALSE(detector.is_hung(kNow + kDockerHangTimeout));
}

}  // namespace engine_silence_test
}  // namespace skep::agent
