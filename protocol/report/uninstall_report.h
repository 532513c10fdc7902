// The result of `skep-agent uninstall`, which is the last line of its output.

#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "common/result.h"

namespace skep::protocol {

struct UninstallReport {
  std::string kept_disk;    // The disk that still has the data, such as "/dev/vdb", or empty.
  std::string erased_disk;  // The disk that this run erased, or empty.
  /// With `kept_disk`: a shell command that mounts it, and where MariaDB's files then are.
  std::string mount_command;
  std::string data_path;
  std::vector<std::string> kept_packages;  // Installed by Skep, and still needed.
  bool operator==(const UninstallReport&) const = default;
};

/// Returns one line of JSON.
std::string encode_uninstall_result(const Result<UninstallReport>& result);

/// The inverse. An error has Code::Refused or Code::Unavailable, or Code::Corrupt if `line` is not
/// a result.
Result<UninstallReport> decode_uninstall_result(std::string_view line);

}  // namespace skep::protocol
