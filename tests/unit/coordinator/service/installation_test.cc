#include "coordinator/systemd/installation.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>
#include <sstream>

namespace skep::coordinator {
namespace installation_test {

using testing::AnyOf;
using testing::ContainsRegex;
using testing::Not;

const ServiceLayout kHosts{"vega", "/opt/bin/skep", false, "/srv/vega", "skep.yaml"};
const ServiceLayout kLocal{"vega", "/opt/bin/skep", true, "/srv/100%", "vega.yaml"};

/// Merges the unit and its drop-in as systemd does: the last value of each setting wins.
std::map<std::string, std::string> unit_settings(const ServiceLayout& layout) {
  std::map<std::string, std::string> settings;
  for (const ServiceFile& file : service_files(layout)) {
    std::istringstream lines(file.text);
    for (std::string line; std::getline(lines, line);) {
      const auto equals = line.find('=');
      if (line.starts_with('#') || equals == std::string::npos) continue;
      settings[line.substr(0, equals)] = line.substr(equals + 1);
    }
  }
  return settings;
}

TEST(InstallationTest, HostsServiceDoesNotRunAsRoot) {
  auto settings = unit_settings(kHosts);

  EXPECT_EQ(settings["User"], "skep");
  EXPECT_EQ(settings["ExecStart"], "/opt/bin/skep serve -c skep.yaml");
  for (const auto& [name, value] : settings) EXPECT_THAT(value, Not(ContainsRegex("@[A-Z]+@")));
}

TEST(InstallationTest, LocalServiceRunsInPlaceWithEscapedPath) {
  auto settings = unit_settings(kLocal);

  EXPECT_EQ(settings["WorkingDirectory"], "/srv/100%%");
  EXPECT_EQ(settings["ExecStart"], "/opt/bin/skep serve -c vega.yaml");
}

TEST(InstallationTest, PassesTheCredentialInTheWayThatSystemdSupports) {
  ServiceLayout layout = kHosts;
  layout.systemd_version = 252;
  EXPECT_FALSE(unit_settings(layout).contains("LoadCredential"));
  layout.has_credential = true;
  EXPECT_EQ(unit_settings(layout)["LoadCredential"], "provider:" + service_credential_path("%i"));
  layout.systemd_version = 239;
  EXPECT_FALSE(unit_settings(layout).contains("LoadCredential"));
  EXPECT_THAT(unit_settings(layout)["Environment"], ContainsRegex("^CREDENTIALS_DIRECTORY="));
}

TEST(InstallationTest, DoesNotHideTheUnitOfThePackage) {
  EXPECT_TRUE(unit_settings({.cluster = "vega", .program = "/usr/lib/skep/bin/skep"}).empty());
}

TEST(InstallationTest, KnowsWhichFilesTheServiceOrItsGroupCanEdit) {
  const ServiceAccount service{.user = 990, .group = 980};
  EXPECT_TRUE(service.can_edit(990, 980, 0660)) << "as Skep 1.0 installed skep.yaml";
  EXPECT_TRUE(service.can_edit(990, 0, 0400)) << "the owner can change the mode";
  EXPECT_TRUE(service.can_edit(0, 980, 0660));
  EXPECT_TRUE(service.can_edit(0, 0, 0777));
  EXPECT_FALSE(service.can_edit(0, 980, 0640));
  EXPECT_FALSE(service.can_edit(1000, 1000, 0664)) << "the operator's own file";
}

// Local machines are children of the service, and would inherit these settings.
TEST(InstallationTest, LocalServiceDisablesSandboxAndResourceSettings) {
  const auto inherited = ContainsRegex("^(Protect|Private|Restrict|NoNewPriv|CPUWeight|OOM)");
  int checked = 0;
  for (const auto& [name, value] : unit_settings(kLocal)) {
    if (!testing::Value(name, inherited)) continue;
    EXPECT_THAT(value, AnyOf("", "no")) << name;
    checked++;
  }
  EXPECT_GT(checked, 0);
}

}  // namespace installation_test
}  // namespace skep::coordinator
