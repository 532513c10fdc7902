// Mutates control socket requests at random. Each must be rejected or survive a round trip.

#include <gtest/gtest.h>

#include <array>
#include <iostream>

#include "common/random.h"
#include "coordinator/api/control/control_request.h"
#include "coordinator/api/control/limits.h"

namespace skep::coordinator {
namespace control_request_mutation_test {

constexpr int kInputs = 20'000;
constexpr std::uint64_t kSeed = 20'261'125;

const std::array<ControlRequest, 9> kRequests{
    ViewRequest{},
    YieldRequest{},
    EventsRequest{NodeId("sw1"), 200},
    ChangeRequest{UpRequest{.until = protocol::Stage::Quorate}},
    ChangeRequest{UpRequest{.lose_after = 23}},
    ChangeRequest{DownRequest{.purge = true, .wipe_data = true}},
    ChangeRequest{RecoverRequest{.missing = {NodeId("sw3")}, .assume_off = {NodeId("sw3")}}},
    ProgressRequest{12},
    InterruptRequest{12}};

TEST(ControlRequestMutation, RoundTripsEveryRequest) {
  for (const ControlRequest& request : kRequests) {
    const auto decoded = decode_control_request(encode(request));
    ASSERT_TRUE(decoded) << decoded.error().message;
    EXPECT_EQ(*decoded, request);
  }
}

TEST(ControlRequestMutation, RejectsOrRoundTripsMutatedRequests) {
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

TEST(ControlRequestMutation, RejectsInvalidRequests) {
  for (const char* line :
       {"", "{}", "[]", "\"view\"", "{\"method\":\"change\"}",
        "{\"method\":\"change\",\"request\":{\"operation\":\"observe\",\"until\":\"serving\"}}",
        "{\"method\":\"change\",\"request\":{\"operation\":\"up\",\"until\":\"no-such-stage\"}}",
        "{\"method\":\"progress\",\"number\":0}", "{\"method\":\"interrupt\",\"number\":-1}"}) {
    EXPECT_FALSE(decode_control_request(line)) << line;
  }
  EXPECT_FALSE(decode_control_request("{\"method\":\"view\",\"x\":\"" +
                                      std::string(kMaxControlRequestSize.count, 'x') + "\"}"));
}

}  // namespace control_request_mutation_test
}  // namespace skep::coordinator
