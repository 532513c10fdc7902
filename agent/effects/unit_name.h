// Derives systemd unit names from mount points and D-Bus object paths.

#pragma once

#include <string>
#include <string_view>

namespace skep::agent {

/// Returns the mount unit for a path: "/opt/mysql" gives "opt-mysql.mount". Source:
/// systemd.unit(5), "String Escaping for Inclusion in Unit Names".
std::string mount_unit(std::string_view path);

/// Returns the unit for an object path: ".../unit/opt_2dmysql_2emount" gives "opt-mysql.mount".
/// Returns an empty string if the path does not name a unit.
std::string unit_from_object_path(std::string_view object_path);

}  // namespace skep::agent
