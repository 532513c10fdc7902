#include "coordinator/runtime/service/installation.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>
#include <sstream>

namespace skep::coordinator {
namespace installation_test {

using testing::AnyOf;
using testing::ContainsRegex;
using testing::Not;

const Site kHosts{"vega", "/opt/bin/skep", false, "/srv/vega", "skep.yaml"};
const Site kPlayground{"vega", "/opt/bin/skep", true, "/srv/100%", "vega.yaml"};

/// As systemd reads the unit and its drop-in: of each name the last value.
std::map<std::string, std::string> settings_at(const Site& site) {
  std::map<std::string, std::string> settings;
  for (const WrittenFile& file : files_for(site)) {
    std::istringstream lines(file.text);
    for (std::string line; std::getline(lines, line);) {
      const auto equals = line.find('=');
      if (line.starts_with('#') || equals == std::string::npos) continue;
      settings[line.substr(0, equals)] = line.substr(equals + 1);
    }
  }
  return settings;
}

TEST(InstallationTest, TheServiceOfRealHostsIsNotRoot) {
  auto settings = settings_at(kHosts);

  EXPECT_EQ(settings["User"], "skep");
  EXPECT_EQ(settings["ExecStart"], "/opt/bin/skep serve -c skep.yaml");
  for (const auto& [name, value] : settings) EXPECT_THAT(value, Not(ContainsRegex("@[A-Z]+@")));
}

TEST(InstallationTest, APlaygroundIsServedWhereItLiesWhateverItsFolderIsCalled) {
  auto settings = settings_at(kPlayground);

  EXPECT_EQ(settings["WorkingDirectory"], "/srv/100%%");
  EXPECT_EQ(settings["ExecStart"], "/opt/bin/skep serve -c vega.yaml");
}

// Its machines are the service's children, and would have its walls and its share.
TEST(InstallationTest, APlaygroundsMachinesInheritNoWallAndNoShare) {
  const auto inherited = ContainsRegex("^(Protect|Private|Restrict|NoNewPriv|CPUWeight|OOM)");
  int seen = 0;
  for (const auto& [name, value] : settings_at(kPlayground)) {
    if (!testing::Value(name, inherited)) continue;
    EXPECT_THAT(value, AnyOf("", "no")) << name;
    seen++;
  }
  EXPECT_GT(seen, 0);
}

}  // namespace installation_test
}  // namespace skep::coordinator
