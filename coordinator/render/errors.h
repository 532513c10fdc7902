// Exit statuses, and the text and JSON of errors that end a command. Pure.

#pragma once

#include <string>
#include <vector>

#include "common/result.h"
#include "coordinator/config/config.h"
#include "coordinator/model/lock_holder.h"
#include "coordinator/model/view/json_output.h"
#include "coordinator/render/text.h"

namespace skep::coordinator {

/// The exit statuses documented in skep(1).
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
/// Also knows the reasons that have an exit status of their own.
Exit exit_for(const Error& error);

/// Returns one line for each error ("vega.yaml:7:9: disks.mysql: ..."), followed by their count.
std::string config_errors_text(const std::string& file, const std::vector<Diagnostic>& errors);
/// Like config_errors_text(), without the count.
std::string config_warnings_text(const std::string& file, const std::vector<Diagnostic>& warnings);
Json config_errors_json(const std::string& command, const std::string& file,
                        std::vector<Diagnostic> errors, Utc at);

/// Describes the process that holds the coordinator lock, and how to proceed.
Error locked_error(const std::string& cluster, const LockHolder& holder);

/// Returns "skep: MESSAGE", followed by the cause, evidence and fix. Sanitizes all of them.
std::string error_text(const Error& error, const Style& style);
/// Returns a document that matches packaging/schema/error.json.
Json error_json(const std::string& command, const std::string& cluster, Utc at, Exit exit,
                const Error& error);
void error_fields(Fields& f, Exit exit, const Error& error, const std::vector<Diagnostic>& config);

/// The key "error" of a document.
struct Failure {
  int code = 0;  // The exit status.
  Error error;
  std::string node{};
  std::string_view stage{};
  std::optional<std::int64_t> lose_after{};
};
void failure_fields(Fields& f, const Failure& failure);

}  // namespace skep::coordinator
