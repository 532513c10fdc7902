// Questions of ours, damaged from a seed: the socket says no, or takes them and gives them back.

#include <gtest/gtest.h>

#include <array>
#include <iostream>

#include "common/random.h"
#include "coordinator/api/control/limits.h"
#include "coordinator/api/control/control_request.h"

namespace skep::coordinator {
namespace question_mutation_test {

constexpr int kInputs = 20'000;
constexpr std::uint64_t kSeed = 20'261'125;

const std::array<ControlRequest, 9> kRequests{
    ViewRequest{},
    YieldRequest{},
    EventsRequest{NodeId("sw1"), 200},
    OperationRequest{{.kind = OperationKind::Up, .until = protocol::Stage::Quorate}},
    OperationRequest{{.kind = OperationKind::Up, .lose_after = 23}},
    OperationRequest{{.kind = OperationKind::Down, .purge = true, .wipe_data = true}},
    OperationRequest{{.kind = OperationKind::Recover, .missing = {NodeId("sw3")}, .assume_off = {NodeId("sw3")}}},
    ProgressRequest{12},
    InterruptRequest{12}};

TEST(QuestionMutation, EveryQuestionComesBackWhole) {
  for (const ControlRequest& request : kRequests) {
    const auto decoded = decode_control_request(encode(request));
    ASSERT_TRUE(decoded) << decoded.error().message;
    EXPECT_EQ(*decoded, request);
  }
}

TEST(QuestionMutation, SaysNoOrGivesBackWhatItTook) {
  std::cout << "seed " << kSeed << '\n';
  SeededRandom random(kSeed);
  int accepted = 0;
  for (int i = 0; i < kInputs; ++i) {
    std::string line = encode(kRequests.at(random.below(kRequests.size())));
    for (std::uint64_t n = 1 + random.below(3); n > 0 && !line.empty(); --n) {
      const std::size_t pos = random.below(line.size());
      if (random.below(3) == 0) {
        line.erase(pos, 1 + random.below(8));
      } else {
        line[pos] = static_cast<char>(random.below(256));
      }
    }
    const auto once = decode_control_request(line);
    if (!once) {
      ASSERT_FALSE(once.error().message.empty());
      continue;
    }
    ++accepted;
    const auto twice = decode_control_request(encode(*once));
    ASSERT_TRUE(twice) << "input " << i;
    ASSERT_EQ(*twice, *once) << "input " << i;
  }
  EXPECT_GT(accepted, 0);
}

TEST(QuestionMutation, NothingThatCouldNotBeMadeIsTaken) {
  for (const char* line :
       {"", "{}", "[]", "\"view\"", "{\"method\":\"change\"}",
        "{\"method\":\"change\",\"request\":{\"operation\":\"look\",\"until\":\"serving\"}}",
        "{\"method\":\"change\",\"request\":{\"operation\":\"up\",\"until\":\"heaven\"}}",
        "{\"method\":\"progress\",\"number\":0}", "{\"method\":\"interrupt\",\"number\":-1}"}) {
    EXPECT_FALSE(decode_control_request(line)) << line;
  }
  EXPECT_FALSE(decode_control_request("{\"method\":\"view\",\"x\":\"" +
                               std::string(kMaxControlRequestSize.count, 'x') + "\"}"));
}

}  // namespace question_mutation_test
}  // namespace skep::coordinator
