#include "coordinator/health/release.h"

#include <gmock/gmock.h>

#include "common/strings.h"

namespace skep::coordinator {
namespace release_test {

using std::chrono::sys_days;
using std::chrono::year;

const Utc kToday = sys_days(year{2027} / 1 / 9);

std::string reasons(const std::vector<Error>& problems) {
  std::vector<std::string> names;
  for (const Error& problem : problems) names.emplace_back(to_string(problem.reason));
  return join(names, " ");
}

TEST(ReleaseTest, KnowsWhichReleaseHasTheFix) {
  for (const char* version : {"10.11.17-MariaDB-log", "11.4.2", "11.8.7-MariaDB-ubu2404"})
    EXPECT_EQ(reasons(find_release_problems(version, kToday)), "ServerVulnerable") << version;
  for (const char* version :
       {"10.11.18-MariaDB", "11.4.12", "11.8.10", "11.8", "13.3.1", "", "lts"})
    EXPECT_EQ(reasons(find_release_problems(version, kToday)), "") << version;
}

TEST(ReleaseTest, KnowsWhenASeriesEnds) {
  for (const char* version : {"10.9.8", "11.2", "11.7.2", "12.1.2"})
    EXPECT_EQ(reasons(find_release_problems(version, kToday)), "ServerEndOfLife") << version;
  EXPECT_EQ(reasons(find_release_problems("10.11.18", sys_days(year{2028} / 2 / 29))), "");
  EXPECT_EQ(reasons(find_release_problems("10.11.3", sys_days(year{2028} / 3 / 1))),
            "ServerVulnerable ServerEndOfLife");
}

TEST(ReleaseTest, JudgesAnImageByItsTag) {
  const auto judge = [](const char* image, const char* series = "") {
    return reasons(find_image_problems({.image = image, .series = series}, kToday));
  };
  EXPECT_EQ(judge("r:5000/mariadb:11.4.5-ubi"), "ServerVulnerable");
  EXPECT_EQ(judge("mariadb:11.4.5@sha256:0123"), "ServerVulnerable");
  EXPECT_EQ(judge("mariadb:11.4"), "");
  EXPECT_EQ(judge("r:5000/ours", "11.2"), "ServerEndOfLife");
  EXPECT_EQ(judge(""), "");
}

}  // namespace release_test
}  // namespace skep::coordinator
