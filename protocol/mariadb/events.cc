#include "protocol/mariadb/events.h"

#include <fmt/format.h>

#include "common/strings.h"
#include "protocol/mariadb/server_settings.h"

namespace skep::protocol {

bool wants_event_scheduler(const std::vector<std::string>& settings) {
  const auto value = option_value(settings, "event_scheduler");
  if (!value) return contains(settings, "event_scheduler");
  return contains({"on", "1", "true"}, to_lower(without_quotes(*value)));
}

std::string events_with_status() {
  // The index hint refuses a view, which could call a function.
  return fmt::format(
      "mysql.event AS e LEFT JOIN skep.event_status AS s USE INDEX (PRIMARY)"
      " ON s.id = CONVERT({} USING ascii) COLLATE ascii_bin",
      kEventKey);
}

std::string is_held_event(const std::string& cluster) {
  return fmt::format(
      "(e.status = 'SLAVESIDE_DISABLED' AND (s.modified = UNIX_TIMESTAMP(e.modified)"
      " AND (NOT s.enabled OR BINARY s.cluster = {})) IS NOT TRUE)",
      cluster);
}

std::string record_event_status(const std::string& cluster, const std::string& enabled,
                                const std::string& condition) {
  return fmt::format(
      "REPLACE INTO skep.event_status SELECT {}, {}, UNIX_TIMESTAMP(e.modified), {} FROM {}"
      " WHERE ({}) AND @@wsrep_on",
      kEventKey, cluster, enabled, events_with_status(), condition);
}

}  // namespace skep::protocol
