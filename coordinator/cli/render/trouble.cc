#include "coordinator/cli/render/trouble.h"

#include <nlohmann/json.hpp>

#include "common/json.h"
#include "common/reason.h"
#include "common/strings.h"
#include "coordinator/model/json_output.h"

namespace skep::coordinator {
namespace {

std::string fault_lines(const std::string& file, const std::vector<Fault>& faults) {
  std::string text;
  for (const Fault& fault : faults) {
    text += file + ":" + std::to_string(fault.line) + ":" + std::to_string(fault.column) + ": " +
            (fault.key.empty() ? "" : clean(fault.key) + ": ") + clean(fault.words) + "\n";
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
      return Exit::OurMistake;
    case Code::Denied:
      return Exit::Credentials;
    case Code::NotFound:
    case Code::Unavailable:
    case Code::TimedOut:
    case Code::Corrupt:
      return Exit::NotDone;
  }
  return Exit::OurMistake;
}

std::string faults_text(const std::string& file, const std::vector<Fault>& faults) {
  return fault_lines(file, faults) + "\n" + plural(faults.size(), "fault") +
         ". Nothing was changed.\n";
}

std::string remarks_text(const std::string& file, const std::vector<Fault>& remarks) {
  return fault_lines(file, remarks);
}

Json faults_document(const std::string& command, const std::string& file,
                     const std::vector<Fault>& faults, Utc at) {
  Json list = Json::array();
  for (const Fault& fault : faults) {
    list.push_back({{"file", file},
                    {"line", fault.line},
                    {"column", fault.column},
                    {"key", fault.key},
                    {"words", fault.words}});
  }
  Json document = trouble_document(command, "", at, Exit::Usage,
                                   {Code::Invalid,
                                    std::to_string(faults.size()) + " faults in " + file,
                                    Reason::ConfigInvalid,
                                    {.fix = {"mend " + file}}});
  document["faults"] = std::move(list);
  return document;
}

std::string held_text(const std::string& cluster, const Holder& holder, const Style& style) {
  const bool service = holder.is_service;
  std::string text = cluster + (service ? " is watched by `" : " is being changed by `") +
                     clean(holder.command) + "` (pid " + std::to_string(holder.pid) + " on " +
                     clean(holder.host) + ", " + clean(holder.user) + ") since " +
                     clock_time(holder.since) + " UTC";
  if (service) text += ", and this command needs it stopped";
  if (!holder.doing.empty()) text += ": now " + clean(holder.doing);
  const std::string next =
      service ? "systemctl stop skep-coordinator@" + cluster +
                    ", or Ctrl-C there; start it again after this. Nothing was changed."
              : "Reading commands work meanwhile: skep status --watch. Nothing was changed.";
  return text + ".\n" + with_figure(next, "exit 6", right_edge(style) + 4) + "\n";
}

Json held_document(const std::string& command, const std::string& cluster, Utc at,
                   const Holder& holder) {
  const bool service = holder.is_service;
  std::vector<std::string> next{"skep status --watch"};
  if (service) next = {"systemctl stop skep-coordinator@" + cluster, "or Ctrl-C there"};
  return trouble_document(
      command, cluster, at, Exit::Held,
      {Code::Unavailable,
       (service ? "watched by " : "being changed by ") + holder.command + ", pid " +
           std::to_string(holder.pid) + " on " + holder.host + ", " + holder.user,
       Reason::ClusterLocked,
       {.fix = next}});
}

Json trouble_document(const std::string& command, const std::string& cluster, Utc at, Exit exit,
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
