#include "coordinator/alerts/alertmanager.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <set>

#include "common/strings.h"

namespace skep::coordinator {
namespace {

Json object_without_empty_values(std::map<std::string, std::string> members) {
  std::erase_if(members, [](const auto& member) { return member.second.empty(); });
  return members;
}

}  // namespace

std::string alertmanager_url(std::string base) {
  constexpr const char* kPath = "/api/v2/alerts";
  const std::size_t query = std::min(base.find('?'), base.size());
  const std::string path = trim(base.substr(0, query), "/");
  return base.replace(0, query, path.ends_with(kPath) ? path : path + kPath);
}

Json alertmanager_alert(const std::string& cluster, const Alert& alert, Utc end) {
  const Problem& problem = alert.problem;
  const std::string reason(to_string(problem.reason));
  const Json labels =
      object_without_empty_values({{"alertname", "Skep" + reason},
                                   {"cluster", cluster},
                                   {"node", problem.node.value},
                                   {"reason", reason},
                                   {"subject", problem.subject},
                                   {"severity", problem.critical ? "critical" : "warning"}});
  const std::string node_reason(
      problem.node_reason == Reason::None ? "" : to_string(problem.node_reason));
  const Json annotations =
      object_without_empty_values({{"summary", problem.message},
                                   {"node_reason", node_reason},
                                   {"description", problem.explanation.cause},
                                   {"evidence", join(problem.explanation.evidence, "\n")},
                                   {"impact", problem.impact},
                                   {"fix", join(problem.explanation.fix, "\n")}});
  // Alertmanager rejects an alert that ends before it starts, as after the clock was set back.
  return {{"labels", labels},
          {"annotations", annotations},
          {"startsAt", format_rfc3339(std::min(alert.since, end))},
          {"endsAt", format_rfc3339(end)}};
}

std::optional<std::string> AlertmanagerFeed::update(const std::vector<Alert>& firing, Now now) {
  bool due = now.tick - sent_at_ >= kAlertmanagerResendInterval;
  std::set<std::string> present;
  for (const Alert& alert : firing) {
    const std::string key =
        alert_key(alert.problem) + (alert.problem.critical ? "/critical" : "/warning");
    present.insert(key);
    due = due || !entries_.contains(key) || entries_[key].resolved_at;
    entries_[key] = {.alert = alert};
  }
  for (auto& [key, entry] : entries_) {
    if (present.contains(key) || entry.resolved_at) continue;
    entry.resolved_at = now;
    due = true;
  }
  std::erase_if(entries_, [&](const auto& item) {
    const auto& resolved_at = item.second.resolved_at;
    return resolved_at && now.tick - resolved_at->tick >= kAlertmanagerLifetime;
  });
  if (!due || entries_.empty()) return std::nullopt;
  sent_at_ = now.tick;
  Json body = Json::array();
  for (const auto& [key, entry] : entries_) {
    const Utc end = entry.resolved_at ? entry.resolved_at->utc : now.utc + kAlertmanagerLifetime;
    body.push_back(alertmanager_alert(cluster_, entry.alert, end));
  }
  return dump_json(body);
}

}  // namespace skep::coordinator
