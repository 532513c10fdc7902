#include "coordinator/providers/softlayer/marker.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "coordinator/providers/softlayer/limits.h"

namespace skep::coordinator::softlayer {
namespace marker_test {

using testing::StartsWith;

OwnerMarker marker() {
  return {.cluster = "vega", .node = NodeId("sw1"), .nonce = Nonce(std::string(32, 'a'))};
}

TEST(MarkerTest, RoundTripsOnSecondLine) {
  const auto alone = add_marker(marker(), "");
  ASSERT_TRUE(alone);
  EXPECT_EQ(*alone, "#cloud-config\n# skep vega sw1 " + std::string(32, 'a') + "\n");
  EXPECT_EQ(parse_marker(*alone), marker());
  const auto own = add_marker(marker(), "#cloud-config\npackages: [vim]\n");
  ASSERT_TRUE(own);
  EXPECT_THAT(*own, StartsWith("#cloud-config\n# skep vega sw1 "));
  EXPECT_THAT(*own, testing::EndsWith("\npackages: [vim]\n"));
  EXPECT_EQ(parse_marker(*own), marker());
}

TEST(MarkerTest, AcceptsCrLf) {
  EXPECT_EQ(parse_marker("#cloud-config\r\n# skep vega sw1 " + std::string(32, 'a') + "\r\n"),
            marker());
}

TEST(MarkerTest, RejectsUnsupportedOrOversizedUserData) {
  EXPECT_FALSE(add_marker(marker(), "#!/bin/sh\necho\n"));
  EXPECT_FALSE(add_marker(marker(), "#cloud-config\n" + std::string(kMaxUserDataBytes, 'x')));
}

TEST(MarkerTest, IgnoresMalformedOrMisplacedMarker) {
  for (const std::string& text :
       {std::string(), std::string("#cloud-config"),
        std::string("# skep vega sw1 ") + std::string(32, 'a'),
        std::string("#cloud-config\n# skep vega sw1 short\n"),
        std::string("#cloud-config\n# skep vega ") + std::string(32, 'a') + "\n",
        std::string("#cloud-config\n# skep vega sw1 ") + std::string(32, 'G') + "\n",
        std::string("#cloud-config\n\n# skep vega sw1 ") + std::string(32, 'a') + "\n"}) {
    EXPECT_FALSE(parse_marker(text)) << text;
  }
}

TEST(MarkerTest, GeneratesDistinctNonces) {
  SeededRandom random(1);
  const Nonce first = generate_nonce(random);
  EXPECT_EQ(first.value.size(), 32U);
  EXPECT_NE(first, generate_nonce(random));
}

}  // namespace marker_test
}  // namespace skep::coordinator::softlayer
