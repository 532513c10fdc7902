#include "coordinator/remote/scheduler.h"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>

#include "common/strings.h"
#include "coordinator/model/errors.h"
#include "protocol/mariadb/events.h"

namespace skep::coordinator {
namespace {

constexpr const char* kSchedulerSession =
    "SET wsrep_sync_wait = 7, time_zone = '+00:00', sql_select_limit = DEFAULT;"
    " SELECT BINARY VARIABLE_VALUE INTO @cluster FROM information_schema.GLOBAL_STATUS"
    " WHERE VARIABLE_NAME = 'WSREP_CLUSTER_STATE_UUID';";

bool has_name(const ListedEvent& event, const std::string& name) {
  return name == event.database || name == event.full_name();
}

/// Returns the keys of the held events that `names` select.
Result<std::vector<std::string>> select_held(const std::vector<ListedEvent>& events,
                                             const std::vector<std::string>& names) {
  for (const std::string& name : names) {
    if (std::ranges::none_of(events, [&](const auto& event) { return has_name(event, name); }))
      return with_fix({Code::Invalid, "there is no event " + name}, {"skep scheduler status"});
  }
  std::vector<std::string> keys;
  for (const ListedEvent& event : events) {
    const auto selects = [&](const std::string& name) { return has_name(event, name); };
    if (event.is_held() && (names.empty() || std::ranges::any_of(names, selects)))
      keys.push_back(event.key);
  }
  return keys;
}

}  // namespace

Result<std::vector<ListedEvent>> list_events(const InContainer& member) {
  ASSIGN_OR_RETURN(const auto session, open_root_session(member));
  ASSIGN_OR_RETURN(
      const auto rows,
      session->query(fmt::format(
          "{} SELECT {}, e.db, e.name, e.definer, IF({}, 'held', IF(e.status = 'ENABLED'"
          " OR e.status <> 'DISABLED' AND s.enabled, 'enabled', 'disabled')) FROM {} ORDER BY 2, 3",
          kSchedulerSession, protocol::kEventKey, protocol::is_held_event("@cluster"),
          protocol::events_with_status())));
  std::vector<ListedEvent> events;
  for (const SqlRow& row : rows) {
    if (row.size() == 5) events.push_back({row[0], row[1], row[2], row[3], row[4]});
  }
  return events;
}

Result<void> release_events(const InContainer& member, const std::vector<std::string>& keys,
                            bool enabled) {
  if (keys.empty()) return {};
  std::vector<std::string> literals;
  std::ranges::transform(keys, std::back_inserter(literals), quote_string);
  const std::string condition =
      fmt::format("{} AND {} IN ({})", protocol::is_held_event("@cluster"), protocol::kEventKey,
                  join(literals, ", "));
  ASSIGN_OR_RETURN(const auto session, open_root_session(member));
  RETURN_IF_ERROR(
      session->query(kSchedulerSession +
                     protocol::record_event_status("@cluster", enabled ? "1" : "0", condition)));
  return {};
}

Result<std::size_t> enable_held_events(const InContainer& member,
                                       const std::vector<ListedEvent>& events,
                                       const std::vector<std::string>& names) {
  ASSIGN_OR_RETURN(const auto keys, select_held(events, names));
  RETURN_IF_ERROR(release_events(member, keys, true));
  return keys.size();
}

}  // namespace skep::coordinator
