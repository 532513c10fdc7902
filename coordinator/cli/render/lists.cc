#include "coordinator/cli/render/lists.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "common/json.h"
#include "coordinator/model/event_json.h"
#include "coordinator/model/json_output.h"
#include "protocol/enum_names.h"

namespace skep::coordinator {
namespace {

std::string aligned(const std::vector<std::vector<std::string>>& rows) {
  std::vector<std::size_t> widths;
  for (const auto& row : rows) {
    widths.resize(std::max(widths.size(), row.size()));
    for (std::size_t i = 0; i < row.size(); ++i) widths[i] = std::max(widths[i], columns(row[i]));
  }
  std::string text;
  for (const auto& row : rows) {
    std::string line;
    for (std::size_t i = 0; i < row.size(); ++i) line += "  " + pad(row[i], widths[i]);
    while (line.ends_with(' ')) line.pop_back();
    text += line + "\n";
  }
  return text;
}

std::string date_and_time(Utc at) {
  std::string text = format_rfc3339(at);
  text[10] = ' ';
  return text.substr(0, 19);
}

}  // namespace

std::string events_text(const std::vector<LedgerEvent>& events) {
  if (events.empty()) return "no events yet\n";
  std::vector<std::vector<std::string>> rows;
  for (const LedgerEvent& event : events) {
    const std::string duration = event.duration.count() > 0 ? " (" + format_tenths(event.duration) + ")" : "";
    rows.push_back({date_and_time(event.at), event.node.empty() ? "-" : sanitize(event.node.value),
                    event.reconciler.empty() ? "-" : sanitize(event.reconciler),
                    std::string(protocol::to_string(event.kind)), sanitize(event.message) + duration});
  }
  return aligned(rows);
}

Json events_json(const std::string& cluster, Utc at, const std::vector<LedgerEvent>& events) {
  return json_envelope("events", cluster, at, {{"events", encode_events(events)}});
}

std::string machines_text(const std::vector<Machine>& machines) {
  if (machines.empty()) return "no machines\n";
  std::vector<std::vector<std::string>> rows{{"NODE", "KIND", "POWER", "PRIVATE", "SSH", "WORDS"}};
  for (const Machine& machine : machines) {
    rows.push_back(
        {machine.node.value, machine.kind, machine.running ? "on" : "off", machine.private_address,
         machine.ssh_user + "@" + machine.ssh_address + ":" + std::to_string(machine.ssh_port),
         sanitize(machine.message)});
  }
  return aligned(rows);
}

Json machines_json(const std::string& cluster, Utc at, const ProviderEnvironment& environment,
                       const std::vector<Machine>& machines) {
  Json list = Json::array();
  for (const Machine& machine : machines) {
    list.push_back({{"name", machine.node.value},
                    {"kind", machine.kind},
                    {"running", machine.running},
                    {"private_address", machine.private_address},
                    {"ssh_address", machine.ssh_address},
                    {"ssh_port", static_cast<std::uint32_t>(machine.ssh_port)},
                    {"ssh_user", machine.ssh_user},
                    {"words", machine.message}});
  }
  Json document = json_envelope("local list", cluster, at);
  document["subnet"] = environment.private_subnet;
  document["registry"] = environment.registry;
  document["machines"] = std::move(list);
  return document;
}

}  // namespace skep::coordinator
