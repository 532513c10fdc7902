// Trouble: faults of the YAML, another command at work, and errors that end a command.  Pure.

#pragma once

#include <string>
#include <vector>

#include "common/json.h"
#include "common/result.h"
#include "coordinator/cli/render/text.h"
#include "coordinator/config/config.h"
#include "coordinator/model/lock_holder.h"

namespace skep::coordinator {

/// Exit codes by cause (packaging/man/skep.1).
enum class Exit : int {
  Success = 0,
  InternalError = 1,
  Usage = 2,
  Refused = 3,
  Failed = 4,
  Interrupted = 5,
  Locked = 6,
  Credentials = 7,
  CheckFailed = 8,
};
Exit exit_for(Code code);

/// "vega.yaml:7:9: disks.mysql: ..." for each, and how many.
std::string config_errors_text(const std::string& file, const std::vector<Diagnostic>& errors);
/// The same lines without the count: allowed, but said.
std::string config_warnings_text(const std::string& file, const std::vector<Diagnostic>& warnings);
Json config_errors_json(const std::string& command, const std::string& file,
                     const std::vector<Diagnostic>& errors, Utc at);

std::string locked_text(const std::string& cluster, const LockHolder& holder, const Style& style);
Json locked_json(const std::string& command, const std::string& cluster, Utc at,
                   const LockHolder& holder);

/// {"skep": 1, "error": {...}}: an error is a document too.
Json error_json(const std::string& command, const std::string& cluster, Utc at, Exit exit,
                      const Error& error);

}  // namespace skep::coordinator
