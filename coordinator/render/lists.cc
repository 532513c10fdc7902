#include "coordinator/render/lists.h"

#include "coordinator/model/ledger/event_json.h"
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

void events_fields(Fields& f, const std::vector<LedgerEvent>& events) {
  f.nested("events", events, event_fields);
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

void machines_fields(Fields& f, const ProviderEnvironment& environment,
                     const std::vector<Machine>& machines) {
  f("subnet", environment.private_subnet);
  f.nested("machines", machines, [](Fields& m, const Machine& machine) {
    m("name", machine.node);
    m("kind", machine.kind);
    m("running", machine.running);
    m("private_address", machine.private_address);
    m("ssh_address", machine.ssh_address);
    m("ssh_port", machine.ssh_port);
    m("ssh_user", machine.ssh_user);
    m("message", machine.message);
  });
}

}  // namespace skep::coordinator
