#include "common/ipv4.h"

#include <gtest/gtest.h>

namespace skep::ipv4_test {

TEST(Ipv4Test, AcceptsOnlyDottedQuads) {
  EXPECT_EQ(parse_ipv4("10.77.0.255"), 0x0a4d00ffU);
  EXPECT_EQ(format_ipv4(0x0a4d00ffU), "10.77.0.255");
  for (const char* text : {"", "10.0.0", "10.0.0.256", "10.0.0.010", "10.0.0.1 ", "::1"}) {
    EXPECT_FALSE(parse_ipv4(text)) << text;
  }
  EXPECT_FALSE(parse_ipv4(std::string("10.0.0.1") + '\0'));
}

TEST(Ipv4Test, OnlyParseCidrAllowsHostBits) {
  EXPECT_EQ(format_ipv4(parse_cidr("172.17.0.1/16").value().first()), "172.17.0.0");
  EXPECT_FALSE(parse_subnet("172.17.0.1/16"));
  for (const char* text : {"10.0.0.0", "10.0.0.0/", "10.0.0.0/08", "10.0.0.0/33", "10.0.0.0/-1"}) {
    EXPECT_FALSE(parse_cidr(text)) << text;
  }
}

}  // namespace skep::ipv4_test
