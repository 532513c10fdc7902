#include "coordinator/render/errors.h"

#include <nlohmann/json.hpp>

#include "common/json.h"
#include "common/reasons/commands.h"
#include "common/reasons/policy.h"
#include "common/strings.h"
#include "coordinator/model/view/json_output.h"

namespace skep::coordinator {
namespace {

std::string config_error_lines(const std::string& file, const std::vector<Diagnostic>& errors) {
  std::string text;
  for (const Diagnostic& error : errors) {
    text += (error.file.empty() ? file : sanitize(error.file)) + ":" + std::to_string(error.line) +
            ":" + std::to_string(error.column) + ": " +
            (error.key.empty() ? "" : sanitize(error.key) + ": ") + sanitize(error.message) + "\n";
  }
  return text;
}

}  // namespace

Exit exit_for(Code code) {
  switch (code) {
    case Code::Invalid:
      return Exit::Usage;
    case Code::Refused:
      return Exit::Refused;
    case Code::Internal:
      return Exit::InternalError;
    case Code::Denied:
      return Exit::Credentials;
    case Code::NotFound:
    case Code::Unavailable:
    case Code::TimedOut:
    case Code::Corrupt:
      return Exit::Failed;
  }
  return Exit::InternalError;
}

Exit exit_for(const Error& error) {
  if (error.reason == Reason::ClusterLocked) return Exit::Locked;
  return error.reason == Reason::Interrupted ? Exit::Interrupted : exit_for(error.code);
}

std::string config_errors_text(const std::string& file, const std::vector<Diagnostic>& errors) {
  return config_error_lines(file, errors) + "\n" + plural(errors.size(), "error") +
         ". Nothing was changed.\n";
}

std::string config_warnings_text(const std::string& file, const std::vector<Diagnostic>& warnings) {
  return config_error_lines(file, warnings);
}

Json config_errors_json(const std::string& command, const std::string& file,
                        std::vector<Diagnostic> errors, Utc at) {
  for (Diagnostic& error : errors) {
    if (error.file.empty()) error.file = file;
  }
  const Error summary{Code::Invalid,
                      plural(errors.size(), "error") + " in " + file,
                      Reason::ConfigInvalid,
                      {.fix = {"Correct " + file + " and try again."}}};
  return json_envelope(command, "", at, render_json(error_fields, Exit::Usage, summary, errors));
}

Error locked_error(const std::string& cluster, const LockHolder& holder) {
  Explanation details;
  details.evidence = {"pid " + std::to_string(holder.pid) + " on " + holder.host + ", started by " +
                      holder.user + " at " + clock_time(holder.since) + " UTC"};
  if (!holder.activity.empty()) details.evidence.push_back("working on " + holder.activity);
  if (holder.is_service) {
    details.cause = "This command cannot run while the service is running.";
    details.fix = {
        "systemctl stop skep-coordinator@" + cluster + "  # or press Ctrl-C in its terminal",
        "Repeat this command, then start the service again."};
  } else {
    details.fix = {"Wait for it to finish, then try again.", "skep status --watch"};
  }
  return {Code::Unavailable,
          "cluster " + cluster + " is locked by `" + holder.command + "`; nothing was changed",
          Reason::ClusterLocked, std::move(details)};
}

std::string error_text(const Error& error, const Style& style) {
  Explanation details = error.explanation;
  details.cause = sanitize(details.cause);
  for (std::string& line : details.evidence) line = sanitize(line);
  for (std::string& line : details.fix) line = sanitize(line);
  return "skep: " + sanitize(error.message) + "\n" + explanation_text(details, "", style);
}

Json error_json(const std::string& command, const std::string& cluster, Utc at, Exit exit,
                const Error& error) {
  return json_envelope(command, cluster, at, render_json(error_fields, exit, error, {}));
}

void error_fields(Fields& f, Exit exit, const Error& error, const std::vector<Diagnostic>& config) {
  f.nested("error", Failure{.code = static_cast<int>(exit), .error = error}, failure_fields);
  f.when(!config.empty(), [&] {
    f.nested("config_errors", config, [](Fields& e, const Diagnostic& diagnostic) {
      e("file", diagnostic.file);
      e("line", diagnostic.line);
      e("column", diagnostic.column);
      e("key", diagnostic.key);
      e("message", diagnostic.message);
    });
  });
}

void failure_fields(Fields& f, const Failure& failure) {
  f.share("error");
  f("code", failure.code);
  f("node", failure.node);
  f("stage", failure.stage);
  f("reason", failure.error.reason);
  f("message", failure.error.message);
  f.explain(failure.error.explanation);
  f.when(failure.lose_after.has_value(), [&] {
    f("lose_after", failure.lose_after.value_or(0),
      "With BelowHighWaterMark: the --lose-after value that accepts the loss.");
  });
}

}  // namespace skep::coordinator
