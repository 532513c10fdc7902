// What a command says about the work that it does for an operation (CommandParams).

#pragma once

#include <map>
#include <string>

#include "common/reason.h"
#include "common/time.h"

namespace skep::coordinator {

struct CommandReport {
  bool running = false;    // The command's process is alive, and has not finished the work.
  std::string activity{};  // For display.
  bool ended = false;      // The command has given its result. If not, it was killed.
  bool succeeded = false;
  ReasonCode reason{};  // Of a failure. Its message could quote a password, and is not recorded.
  Utc at{};             // When the command last wrote the report.
  bool operator==(const CommandReport&) const = default;
};

/// By CommandParams::token. A command without a report is not running.
using CommandReports = std::map<std::string, CommandReport>;

}  // namespace skep::coordinator
