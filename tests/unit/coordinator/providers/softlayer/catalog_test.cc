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

TEST(CatalogTest, PrivateEnterpriseLinuxGuestsNeedASourceForDocker) {
  Config config;
  GuestShape& shape = guest_shape(config.nodes.emplace_back());
  const auto errors = [&] { return check_catalog(config, Json::object(), Json::array()); };
  shape.private_only = true;
  shape.os = "DEBIAN_13_64";
  EXPECT_TRUE(errors().empty());

  shape.os = "ROCKYLINUX_9_64";
  ASSERT_EQ(errors().size(), 1U);
  EXPECT_EQ(errors().front().key, "softlayer.private_only");
  config.packages.engine_repository = "https://mirror.example.com/docker";
  EXPECT_TRUE(errors().empty());
}

TEST(CatalogTest, AClassicSwarmNeedsASystemWithAnOldDocker) {
  Config config;
  config.swarm = protocol::SwarmKind::Classic;
  GuestShape& shape = guest_shape(config.nodes.emplace_back());
  const auto accepts = [&](const char* os) {
    shape.os = os;
    return check_catalog(config, Json::object(), Json::array()).empty();
  };
  for (const char* os : {"DEBIAN_11_64", "ROCKYLINUX_9_64"}) EXPECT_TRUE(accepts(os)) << os;
  for (const char* os : {"DEBIAN_12_64", "ROCKYLINUX_10_64", "UBUNTU_22_64"})
    EXPECT_FALSE(accepts(os)) << os;
  config.packages.engine_repository = "https://download.docker.com";
  EXPECT_TRUE(accepts("UBUNTU_22_64"));
}

}  // namespace catalog_test
}  // namespace skep::coordinator::softlayer
