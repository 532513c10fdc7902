#include "agent/cmd/db_start/time_zone.h"

#include <cstdlib>
#include <filesystem>
#include <optional>
#include <string>

#include "agent/cmd/db_start/process.h"
#include "agent/cmd/db_start/server_options.h"
#include "common/strings.h"
#include "protocol/mariadb/server_settings.h"

namespace skep::agent::db_start {
namespace {

constexpr const char* kZoneDirectory = "/usr/share/zoneinfo/";

std::optional<std::string> to_tz_value(const std::string& zone) {
  // POSIX counts offsets westwards.
  if (zone.starts_with('+')) return "LOCAL-" + zone.substr(1);
  if (zone.starts_with('-')) return "LOCAL+" + zone.substr(1);
  // MariaDB ignores the case of a name, but the C library does not.
  const std::string wanted = kZoneDirectory + to_lower(zone);
  std::error_code ec;
  for (const auto& entry : std::filesystem::recursive_directory_iterator(kZoneDirectory, ec)) {
    if (to_lower(entry.path().string()) == wanted) return ":" + entry.path().string();
  }
  return std::nullopt;
}

}  // namespace

void set_system_time_zone() {
  const auto zone = protocol::option_value(read_server_options(), "default_time_zone");
  const auto value = zone ? to_tz_value(*zone) : std::nullopt;
  if (value) require(::setenv("TZ", value->c_str(), 1) == 0, "TZ");
}

}  // namespace skep::agent::db_start
