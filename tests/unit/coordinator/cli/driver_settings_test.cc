#include "coordinator/render/driver_settings.h"

#include <gmock/gmock.h>

namespace skep::coordinator {
namespace driver_settings_test {

using testing::HasSubstr;
using testing::Not;

ClientLogin sample_login() {
  return {.user = "app",
          .hosts = {"10.0.0.1", "10.0.0.2"},
          .port = 3307,
          .ca_file = "/etc/ca.pem",
          .drain_timeout = std::chrono::minutes(2)};
}

TEST(DriverSettingsTest, EveryFormatHasAllHostsAndTheCaUnlessTlsIsOff) {
  ClientLogin plain = sample_login();
  plain.ca_file = "";
  for (const std::string& format : driver_formats()) {
    EXPECT_THAT(driver_settings(format, sample_login(), Secret("p")).text,
                testing::AllOf(HasSubstr("10.0.0.2"), HasSubstr("/etc/ca.pem")));
    EXPECT_THAT(driver_settings(format, plain, Secret("p")).text,
                Not(testing::ContainsRegex("[Ss]sl|SSL_VERIFY|tls")));
  }
}

TEST(DriverSettingsTest, APasswordCannotEndItsLiteral) {
  const Secret password(R"(a"b'c\{d}&)");
  EXPECT_THAT(driver_settings("go", sample_login(), password).text, HasSubstr(R"("a\"b'c\\{d}&")"));
  EXPECT_THAT(driver_settings("php", sample_login(), password).text,
              HasSubstr(R"('a"b\'c\\{d}&')"));
  const DriverSettings jdbc = driver_settings("jdbc", sample_login(), password);
  EXPECT_THAT(jdbc.text, Not(HasSubstr("password")));
  EXPECT_THAT(jdbc.notes, HasSubstr("maxLifetime=115000"));
}

}  // namespace driver_settings_test
}  // namespace skep::coordinator
