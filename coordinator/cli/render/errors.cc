#include "coordinator/cli/render/errors.h"

#include <nlohmann/json.hpp>

#include "common/json.h"
#include "common/reason.h"
#include "common/strings.h"
#include "coordinator/model/json_output.h"

namespace skep::coordinator {
namespace {

std::string config_error_lines(const std::string& file, const std::vector<Diagnostic>& errors) {
  std::string text;
  for (const Diagnostic& error : errors) {
    text += file + ":" + std::to_string(error.line) + ":" + std::to_string(error.column) + ": " +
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

std::string config_errors_text(const std::string& file, const std::vector<Diagnostic>& errors) {
  return config_error_lines(file, errors) + "\n" + plural(errors.size(), "fault") +
         ". Nothing was changed.\n";
}

std::string config_warnings_text(const std::string& file, const std::vector<Diagnostic>& warnings) {
  return config_error_lines(file, warnings);
}

Json config_errors_json(const std::string& command, const std::string& file,
                     const std::vector<Diagnostic>& errors, Utc at) {
  Json list = Json::array();
  for (const Diagnostic& error : errors) {
    list.push_back({{"file", file},
                    {"line", error.line},
                    {"column", error.column},
                    {"key", error.key},
                    {"words", error.message}});
  }
  Json document = error_json(command, "", at, Exit::Usage,
                                   {Code::Invalid,
                                    std::to_string(errors.size()) + " faults in " + file,
                                    Reason::ConfigInvalid,
                                    {.fix = {"mend " + file}}});
  document["faults"] = std::move(list);
  return document;
}

std::string locked_text(const std::string& cluster, const LockHolder& holder, const Style& style) {
  const bool service = holder.is_service;
  std::string text = cluster + (service ? " is watched by `" : " is being changed by `") +
                     sanitize(holder.command) + "` (pid " + std::to_string(holder.pid) + " on " +
                     sanitize(holder.host) + ", " + sanitize(holder.user) + ") since " +
                     clock_time(holder.since) + " UTC";
  if (service) text += ", and this command needs it stopped";
  if (!holder.activity.empty()) text += ": now " + sanitize(holder.activity);
  const std::string fix =
      service ? "systemctl stop skep-coordinator@" + cluster +
                    ", or Ctrl-C there; start it again after this. Nothing was changed."
              : "Reading commands work meanwhile: skep status --watch. Nothing was changed.";
  return text + ".\n" + append_right_aligned(fix, "exit 6", right_edge(style) + 4) + "\n";
}

Json locked_json(const std::string& command, const std::string& cluster, Utc at,
                   const LockHolder& holder) {
  const bool service = holder.is_service;
  std::vector<std::string> fix{"skep status --watch"};
  if (service) fix = {"systemctl stop skep-coordinator@" + cluster, "or Ctrl-C there"};
  return error_json(
      command, cluster, at, Exit::Locked,
      {Code::Unavailable,
       (service ? "watched by " : "being changed by ") + holder.command + ", pid " +
           std::to_string(holder.pid) + " on " + holder.host + ", " + holder.user,
       Reason::ClusterLocked,
       {.fix = fix}});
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
