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
                        const std::vector<Diagnostic>& errors, Utc at) {
  Json list = Json::array();
  for (const Diagnostic& error : errors) {
    list.push_back({{"file", error.file.empty() ? file : error.file},
                    {"line", error.line},
                    {"column", error.column},
                    {"key", error.key},
                    {"message", error.message}});
  }
  Json document = error_json(command, "", at, Exit::Usage,
                             {Code::Invalid,
                              plural(errors.size(), "error") + " in " + file,
                              Reason::ConfigInvalid,
                              {.fix = {"Correct " + file + " and try again."}}});
  document["config_errors"] = std::move(list);
  return document;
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
  Json details = {{"code", static_cast<int>(exit)},
                  {"reason", to_string(error.reason)},
                  {"node", ""},
                  {"stage", ""},
                  {"message", error.message},
                  {"cause", error.explanation.cause},
                  {"evidence", error.explanation.evidence},
                  {"fix", error.explanation.fix}};
  return json_envelope(command, cluster, at, {{"error", std::move(details)}});
}

}  // namespace skep::coordinator
