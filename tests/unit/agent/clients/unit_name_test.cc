#include "agent/effects/unit_name.h"

#include <fmt/format.h>
#include <gmock/gmock.h>

namespace skep::agent {
namespace unit_name_test {

constexpr const char* kUnits = "/org/freedesktop/systemd1/unit/";

TEST(UnitName, EscapesMountPointsLikeSystemd) {
  EXPECT_EQ(mount_unit("/opt/mysql"), "opt-mysql.mount");
  EXPECT_EQ(mount_unit("/var/lib/docker/"), "var-lib-docker.mount");
  EXPECT_EQ(mount_unit("/srv/my-data"), R"(srv-my\x2ddata.mount)");
  EXPECT_EQ(mount_unit("/.hidden/v1.2"), R"(\x2ehidden-v1.2.mount)");
  EXPECT_EQ(mount_unit("/"), "-.mount");
}

TEST(UnitName, DecodesObjectPath) {
  EXPECT_EQ(unit_from_object_path("/org/freedesktop/systemd1/unit/opt_2dmysql_2emount"),
            "opt-mysql.mount");
}

TEST(UnitName, RejectsInvalidObjectPaths) {
  for (const char* path :
       {"", "/", "/org/freedesktop/systemd1/job/12", "a_2", "a_2g", "a_", "a-b"}) {
    EXPECT_EQ(unit_from_object_path(std::string(*path == '/' ? "" : kUnits) + path), "") << path;
  }
}

TEST(UnitName, DecodesEveryByte) {
  std::string name;
  std::string path = kUnits;
  for (int byte = 0; byte < 256; ++byte) {
    name += static_cast<char>(byte);
    path += fmt::format("_{:02x}", byte);
  }
  EXPECT_EQ(unit_from_object_path(path), name);
}

}  // namespace unit_name_test
}  // namespace skep::agent
