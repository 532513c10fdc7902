#include "coordinator/model/ledger/event_json.h"

#include <nlohmann/json.hpp>

#include "protocol/encoding/enum_names.h"

namespace skep::coordinator {

void event_fields(Fields& f, const LedgerEvent& event) {
  f.share("event");
  f("number", event.number);
  f("at", event.at);
  f("at_ms", event.at.time_since_epoch().count());
  f("node", event.node);
  f("reconciler", event.reconciler);
  f("kind", protocol::to_string(event.kind));
  f("message", event.message);
  f("duration_s", event.duration);
}

Json encode_events(const std::vector<LedgerEvent>& events) {
  Json list = Json::array();
  for (const LedgerEvent& event : events) list.push_back(render_json(event_fields, event));
  return list;
}

std::vector<LedgerEvent> decode_events(const Json& list) {
  std::vector<LedgerEvent> events;
  for (const Json& entry : json_array(list)) {
    const auto kind = protocol::parse_enum<EventKind>(json_string(entry, "kind"));
    if (!kind) continue;  // A service of a later version may know more kinds.
    events.push_back(
        {.number = json_int(entry, "number"),
         .at = Utc(Duration(json_int(entry, "at_ms"))),
         .node = NodeId(json_string(entry, "node")),
         .reconciler = json_string(entry, "reconciler"),
         .kind = *kind,
         .message = json_string(entry, "message"),
         .duration = Duration(static_cast<std::int64_t>(json_double(entry, "duration_s") * 1000))});
  }
  return events;
}

}  // namespace skep::coordinator
