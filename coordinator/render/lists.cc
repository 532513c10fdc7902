#include "coordinator/render/lists.h"

#include <nlohmann/json.hpp>

#include "common/json.h"
#include "coordinator/model/ledger/event_json.h"
#include "coordinator/model/view/json_output.h"
#include "protocol/encoding/enum_names.h"

namespace skep::coordinator {
namespace {

std::string date_and_time(Utc at) {
  std::string text = format_rfc3339(at);
  text[10] = ' ';
  return text.substr(0, 19);
}

}  // namespace

std::string events_text(const std::vector<LedgerEvent>& events) {
  if (events.empty()) return "No events.\n";
  std::vector<TableRow> rows;
  for (const LedgerEvent& event : events) {
    const std::string duration =
        event.duration.count() > 0 ? " (" + format_tenths(event.duration) + ")" : "";
    rows.push_back({date_and_time(event.at), event.node.empty() ? "-" : sanitize(event.node.value),
                    event.reconciler.empty() ? "-" : sanitize(event.reconciler),
                    std::string(protocol::to_string(event.kind)),
                    sanitize(event.message) + duration});
  }
  return table_text(rows);
}

Json events_json(const std::string& cluster, Utc at, const std::vector<LedgerEvent>& events) {
  return json_envelope("events", cluster, at, {{"events", encode_events(events)}});
}

std::string machines_text(const std::vector<Machine>& machines) {
  if (machines.empty()) return "No machines.\n";
  std::vector<TableRow> rows{{"NODE", "KIND", "POWER", "ADDRESS", "SSH", "NOTES"}};
  for (const Machine& machine : machines) {
    rows.push_back(
        {machine.node.value, machine.kind, machine.running ? "on" : "off", machine.private_address,
         machine.ssh_user + "@" + machine.ssh_address + ":" + std::to_string(machine.ssh_port),
         sanitize(machine.message)});
  }
  return table_text(rows);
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
                    {"message", machine.message}});
  }
  Json document = json_envelope("local list", cluster, at);
  document["subnet"] = environment.private_subnet;
  document["machines"] = std::move(list);
  return document;
}

}  // namespace skep::coordinator
