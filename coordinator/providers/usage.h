// Detects whether a billed guest (virtual server) is in use: whether it has an agent, a disk
// that Skep has set up, or a database. Pure.
//
// `skep machine orphans` never cancels a guest that is in use, even if Skep has no record of it.

#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace skep::coordinator {

/// Returns a shell script to run as root on the guest. `mysql_path` is the disks.data_path setting.
std::string usage_script(const std::string& mysql_path);

/// Returns the script's distinct findings, which are empty for an unused guest. Returns nullopt if
/// the output is incomplete, in which case the guest must not be considered unused.
std::optional<std::vector<std::string>> parse_usage(std::string_view output);

}  // namespace skep::coordinator
