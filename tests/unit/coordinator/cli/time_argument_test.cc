#include "coordinator/cli/time_argument.h"

#include <gmock/gmock.h>

#include "tests/support/sample_cluster.h"

namespace skep::coordinator {
namespace time_argument_test {

std::string parsed(const char* text) {
  const auto time = parse_time_argument(text, sample::utc("2026-11-23T14:15:00Z"));
  return time ? format_rfc3339(*time) : time.error().message;
}

TEST(TimeArgumentTest, ConvertsToUtc) {
  for (const char* text : {"2026-11-23T14:05:00Z", "2026-11-23 14:05 UTC", "10m ago",
                           "2026-11-24 00:35:00.999+10:30", "2026-11-23 09:05 -0500"})
    EXPECT_EQ(parsed(text), "2026-11-23T14:05:00Z") << text;
}

TEST(TimeArgumentTest, NeverGuesses) {
  EXPECT_THAT(parsed("2026-11-23 14:05:00"), testing::HasSubstr("has no time zone"));
  for (const char* text : {"", "2026-11-23", "2026-02-30T14:05Z", "2026-11-23T24:00Z", "10 ago",
                           "2026-11-23T14:05:60Z", "2026-11-23 14:05 CET", "99999999d ago"})
    EXPECT_THAT(parsed(text), testing::HasSubstr("is not a time")) << text;
}

}  // namespace time_argument_test
}  // namespace skep::coordinator
