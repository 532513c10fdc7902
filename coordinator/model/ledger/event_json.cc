#include "coordinator/model/ledger/event_json.h"

#include <nlohmann/json.hpp>

#include "coordinator/model/view/json_output.h"
#include "protocol/encoding/enum_names.h"

namespace skep::coordinator {

Json encode_events(const std::vector<LedgerEvent>& events) {
  Json list = Json::array();
  for (const LedgerEvent& event : events) {
    list.push_back({{"number", event.number},
                    {"at", format_rfc3339(event.at)},
                    {"at_ms", static_cast<std::int64_t>(event.at.time_since_epoch().count())},
                    {"node", event.node.value},
                    {"reconciler", event.reconciler},
                    {"kind", protocol::to_string(event.kind)},
                    {"message", event.message},
                    {"duration_s", to_seconds(event.duration)}});
  }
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
