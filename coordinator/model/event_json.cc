#include "coordinator/model/event_json.h"

#include <nlohmann/json.hpp>

#include "coordinator/model/json_output.h"
#include "protocol/enum_names.h"

namespace skep::coordinator {

Json encode_events(const std::vector<LedgerEvent>& events) {
  Json list = Json::array();
  for (const LedgerEvent& event : events) {
    list.push_back({{"number", event.number},
                    {"at", rfc3339(event.at)},
                    {"at_ms", static_cast<std::int64_t>(event.at.time_since_epoch().count())},
                    {"node", event.node.value},
                    {"reconciler", event.room},
                    {"kind", protocol::to_string(event.kind)},
                    {"message", event.words},
                    {"duration_s", to_seconds(event.took)}});
  }
  return list;
}

std::vector<LedgerEvent> decode_events(const Json& list) {
  std::vector<LedgerEvent> events;
  for (const Json& one : json_array(list)) {
    const auto kind = protocol::parse_enum<EventKind>(json_string(one, "kind"));
    if (!kind) continue;  // A service of a later version may know more kinds.
    events.push_back(
        {.number = json_int(one, "number"),
         .at = Utc(Duration(json_int(one, "at_ms"))),
         .node = NodeId(json_string(one, "node")),
         .room = json_string(one, "reconciler"),
         .kind = *kind,
         .words = json_string(one, "message"),
         .took = Duration(static_cast<std::int64_t>(json_double(one, "duration_s") * 1000))});
  }
  return events;
}

}  // namespace skep::coordinator
