#include "agent/runtime/config.h"

#include <gmock/gmock.h>

namespace skep::agent {
namespace config_test {

const Config kConfig{NodeId{"sw1"}, ClusterId{"00c0ffee00c0ffee"}, "tcp://10.77.0.1:7411",
                     std::string(40, 'k')};

TEST(ConfigTest, RoundTrips) {
  EXPECT_EQ(*parse_config(format_config(kConfig)), kConfig);
}

TEST(ConfigTest, ValuesMayContainEqualsSigns) {
  Config config = kConfig;
  config.coordinator_key = "a=b=c#";

  EXPECT_EQ(*parse_config(format_config(config)), config);
}

TEST(ConfigTest, ReportsAllErrorsTogether) {
  const auto config = parse_config("node=sw1\ncolor=red\nendpoint\n");

  ASSERT_FALSE(config);
  EXPECT_EQ(config.error().message,
            "agent.conf:2: color: unknown key; agent.conf:3: endpoint: no value; "
            "agent.conf: cluster: missing; agent.conf: endpoint: missing; "
            "agent.conf: coordinator_key: missing");
}

}  // namespace config_test
}  // namespace skep::agent
