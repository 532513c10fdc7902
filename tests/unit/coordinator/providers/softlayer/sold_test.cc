#include "coordinator/providers/softlayer/sold.h"

#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

#include "common/json.h"

namespace skep::coordinator::softlayer {
namespace sold_test {

TEST(SoldTest, AnExtraMayNotHideAGuestFromSkep) {
  Config config;
  config.softlayer.extra = {{"dedicatedAccountHostOnlyFlag", "true"}, {"domain", "\"other.com\""}};
  config.softlayer.lines["extra.domain"] = 12;

  const auto faults = not_sold(config, Json::object(), Json::array());

  ASSERT_EQ(faults.size(), 1U);
  EXPECT_EQ(faults.front().line, 12);
  EXPECT_EQ(faults.front().key, "softlayer.extra.domain");
  EXPECT_EQ(faults.front().words,
            "Skep finds its guests by what it orders there; write softlayer.domain");
}

}  // namespace sold_test
}  // namespace skep::coordinator::softlayer
