#include "coordinator/providers/softlayer/catalog.h"

#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

#include "common/json.h"

namespace skep::coordinator::softlayer {
namespace catalog_test {

TEST(CatalogTest, RejectsExtraPropertyThatSkepManages) {
  Config config;
  softlayer_config(config).extra = {{"dedicatedAccountHostOnlyFlag", "true"},
                                    {"domain", "\"other.com\""}};
  softlayer_config(config).lines["extra.domain"] = 12;

  const auto errors = check_catalog(config, Json::object(), Json::array());

  ASSERT_EQ(errors.size(), 1U);
  EXPECT_EQ(errors.front().line, 12);
  EXPECT_EQ(errors.front().key, "softlayer.extra.domain");
  EXPECT_EQ(errors.front().message, "Skep manages this property; set softlayer.domain instead");
}

}  // namespace catalog_test
}  // namespace skep::coordinator::softlayer
