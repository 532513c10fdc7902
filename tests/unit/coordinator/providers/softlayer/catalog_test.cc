#include "coordinator/providers/softlayer/catalog.h"

#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

#include "common/json.h"

namespace skep::coordinator::softlayer {
namespace catalog_test {

TEST(SoldTest, AnExtraMayNotHideAGuestFromSkep) {
  Config config;
  config.softlayer.extra = {{"dedicatedAccountHostOnlyFlag", "true"}, {"domain", "\"other.com\""}};
  config.softlayer.lines["extra.domain"] = 12;

  const auto errors = check_catalog(config, Json::object(), Json::array());

  ASSERT_EQ(errors.size(), 1U);
  EXPECT_EQ(errors.front().line, 12);
  EXPECT_EQ(errors.front().key, "softlayer.extra.domain");
  EXPECT_EQ(errors.front().message,
            "Skep finds its guests by what it orders there; write softlayer.domain");
}

}  // namespace sold_test
}  // namespace skep::coordinator::softlayer
