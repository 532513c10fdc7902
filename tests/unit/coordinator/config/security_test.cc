#include <gmock/gmock.h>

#include "coordinator/config/period.h"
#include "coordinator/providers/registry.h"

namespace skep::coordinator {
namespace security_test {

ParsedConfig parse_security(const std::string& entries) {
  return parse_config("skep.yaml", "cluster: vega\nnodes: [sw1]\nsecurity: {" + entries + "}\n");
}

TEST(SecurityConfigTest, IsOnUnlessTurnedOff) {
  EXPECT_EQ(parse_security("").config.security, (SecurityConfig{true, true}));
  EXPECT_EQ(parse_security("tls: false, consul_acls: false").config.security,
            (SecurityConfig{false, false}));
}

TEST(SecurityConfigTest, ChecksTheLifetime) {
  for (const std::string text : {"1m", "36h", "90d"}) {
    const ParsedConfig parsed = parse_security("certificate_lifetime: " + text);
    EXPECT_EQ(format_period(parsed.config.security.certificate_lifetime), text);
  }
  for (const std::string text : {"0m", "90", "d", "-1d", "821d", "1y", "4294967295d"})
    EXPECT_EQ(parse_security("certificate_lifetime: " + text).errors.size(), 1U) << text;
}

}  // namespace security_test
}  // namespace skep::coordinator
