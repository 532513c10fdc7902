// Tests for the SNTP packet format (RFC 5905, section 7.3).

#include "coordinator/providers/local/sntp.h"

#include <gtest/gtest.h>

namespace skep::coordinator::local {
namespace sntp_test {

std::string request() {
  std::string packet(48, '\0');
  packet[0] = 0x23;  // version 4, client
  packet[2] = 6;
  for (std::size_t i = 0; i < 8; ++i) packet[40 + i] = static_cast<char>('a' + i);
  return packet;
}

TEST(Sntp, EchoesClientTimestampAndSendsCurrentTime) {
  const Utc now{std::chrono::milliseconds(1'500)};  // 1970-01-01T00:00:01.5Z

  const auto response = sntp_response(request(), now);

  ASSERT_TRUE(response);
  ASSERT_EQ(response->size(), 48U);
  EXPECT_EQ(response->at(0), 0x24) << "version 4, server, no leap second";
  EXPECT_EQ(response->at(1), 2) << "a stratum that clients accept";
  EXPECT_EQ(response->substr(24, 8), "abcdefgh");
  EXPECT_EQ(response->substr(40, 8), std::string("\x83\xaa\x7e\x81\x80\x00\x00\x00", 8))
      << "2208988801.5 s since 1900";
}

TEST(Sntp, IgnoresInvalidRequests) {
  std::string server = request();
  server[0] = 0x24;
  std::string old = request();
  old[0] = 0x0b;  // version 1

  EXPECT_FALSE(sntp_response("", Utc{}));
  EXPECT_FALSE(sntp_response(std::string(47, '\x23'), Utc{}));
  EXPECT_FALSE(sntp_response(server, Utc{})) << "two servers would answer each other forever";
  EXPECT_FALSE(sntp_response(old, Utc{}));
}

}  // namespace sntp_test
}  // namespace skep::coordinator::local
