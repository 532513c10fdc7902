#include "agent/health/engine_silence.h"

#include <gtest/gtest.h>

namespace skep::agent {
namespace engine_silence_test {

constexpr Tick kNow{Duration(1'000)};
const Answer kSilent = Error{Code::TimedOut, "no answer in time"};

TEST(EngineSilenceTest, HangsAfterAMinuteFromItsFirstUnansweredCall) {
  EngineSilence silence;
  EXPECT_FALSE(silence.hangs(kNow));
  silence.answered(kSilent, /*asks_for_all=*/true, kNow);
  silence.answered(kSilent, /*asks_for_all=*/true, kNow + Duration(50'000));
  EXPECT_FALSE(silence.hangs(kNow + kEngineHangs - Duration(1)));
  EXPECT_TRUE(silence.hangs(kNow + kEngineHangs));
}

TEST(EngineSilenceTest, OneAnswerOrRefusalOfManyIsEnough) {
  for (const Answer& answer :
       {Answer(HttpEnded{.status = 500}), Answer(Error{Code::Unavailable, "refused"})}) {
    EngineSilence silence;
    silence.answered(kSilent, /*asks_for_all=*/true, kNow);
    silence.answered(answer, /*asks_for_all=*/true, kNow + Duration(1));
    silence.answered(kSilent, /*asks_for_all=*/true, kNow + Duration(2));
    EXPECT_FALSE(silence.hangs(kNow + kEngineHangs));
    EXPECT_TRUE(silence.hangs(kNow + kEngineHangs + Duration(2)));
  }
}

TEST(EngineSilenceTest, WhoAnswersForItsContainersAloneHangsTheMore) {
  EngineSilence silence;
  for (const Duration at : {Duration(0), kEngineHangs}) {
    silence.answered(kSilent, /*asks_for_all=*/true, kNow + at);
    silence.answered(HttpEnded{.status = 200}, /*asks_for_all=*/false, kNow + at);
  }
  EXPECT_TRUE(silence.hangs(kNow + kEngineHangs));
}

TEST(EngineSilenceTest, NobodyNeedHaveAskedForTheWhole) {
  EngineSilence silence;
  silence.answered(kSilent, /*asks_for_all=*/false, kNow);
  EXPECT_TRUE(silence.hangs(kNow + kEngineHangs));
}

TEST(EngineSilenceTest, ARestartIsGivenItsOwnMinute) {
  EngineSilence silence;
  silence.answered(kSilent, /*asks_for_all=*/true, kNow);
  silence.begins();
  EXPECT_FALSE(silence.hangs(kNow + kEngineHangs));
}

}  // namespace engine_silence_test
}  // namespace skep::agent
