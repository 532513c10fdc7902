#include "coordinator/alerts/alerts.h"

#include <algorithm>
#include <ctime>
#include <iomanip>
#include <set>
#include <sstream>
#include <utility>

#include "common/reasons/health.h"
#include "coordinator/model/view/condition_table.h"

namespace skep::coordinator {
namespace {

void problem_fields(Fields& f, const Problem& problem) {
  f("node", problem.node, "The affected node. Empty for the whole cluster.");
  f("reason", problem.reason);
  f("subject", problem.subject,
    "Tells apart conditions with the same node and reason, such as two volumes. Usually empty.");
  f("node_reason", problem.node_reason);
  f("severity", Choice{problem.critical ? "critical" : "warning", {"warning", "critical"}});
  f("message", problem.message);
  f("impact", problem.impact);
  f.explain(problem.explanation);
}

/// The inverse of problem_fields().
Problem parse_problem(const Json& document) {
  return {.node = NodeId(json_string(document, "node")),
          .reason = parse_reason(json_string(document, "reason")).value_or(Reason::None),
          .subject = json_string(document, "subject"),
          .node_reason = parse_reason(json_string(document, "node_reason")).value_or(Reason::None),
          .critical = json_string(document, "severity") == to_string(Severity::Critical),
          .message = json_string(document, "message"),
          .explanation = {.cause = json_string(document, "cause"),
                          .evidence = json_strings(document, "evidence"),
                          .fix = json_strings(document, "fix")},
          .impact = json_string(document, "impact")};
}

/// Stores the whole problem, so that the resolved alert can repeat its message after a restart.
JsonObject alert_fact(const Problem& problem, Utc since) {
  Json document = render_json(problem_fields, problem);
  document["since_ms"] = since.time_since_epoch().count();
  return {dump_json(document)};
}

/// Parses the output of format_rfc3339().
Utc parse_alert_time(const std::string& text) {
  std::tm at{};
  std::istringstream(text) >> std::get_time(&at, "%Y-%m-%dT%H:%M:%S");
  return Utc(std::chrono::seconds(::timegm(&at)));
}

Duration fire_delay(const Problem& problem) {
  return has_trait(problem.reason, Trait::AlertsAtOnce) ? Duration{0} : kAlertFireDelay;
}

bool may_be_planned(const Problem& problem, AlertTracker::Unknown unknown) {
  return unknown == AlertTracker::Unknown::MaybePlanned &&
         !has_trait(problem.reason, Trait::NeverPlanned);
}

/// Returns whether the absence of `problem` proves nothing.
bool is_undetermined(const Problem& problem, AlertTracker::Unknown unknown) {
  using enum AlertTracker::Unknown;
  if (unknown == All || may_be_planned(problem, unknown)) return true;
  return unknown != Nothing && !has_trait(problem.reason, Trait::KnownAtStart);
}

std::string cooldown_key(const Problem& problem) {
  return alert_key(problem) + "/" + std::string(to_string(problem.node_reason));
}

}  // namespace

std::string alert_key(const Problem& problem) {
  return problem.node.value + "/" + std::string(to_string(problem.reason)) + "/" + problem.subject;
}

AlertTracker::AlertTracker(const Facts& facts) {
  for (const auto& [name, stored] : facts.all(fact::kActiveAlert)) {
    const auto document = parse_json(stored.text);
    if (!document) continue;
    Problem problem = parse_problem(*document);
    if (problem.reason == Reason::None) continue;  // Written by a version with other reasons.
    std::string key = alert_key(problem);
    entries_[std::move(key)] = Entry{.problem = std::move(problem),
                                     .since = Utc(Duration(json_int(*document, "since_ms"))),
                                     .firing = true};
  }
}

bool AlertTracker::may_fire(const Problem& problem, Tick now) {
  while (!recently_fired_.empty() && now - recently_fired_.front() >= kAlertWindow)
    recently_fired_.pop_front();
  const auto resolved = resolved_at_.find(cooldown_key(problem));
  const bool cooling_down = !problem.critical && resolved != resolved_at_.end() &&
                            now - resolved->second < kAlertCooldown;
  // A cluster-wide alert must not queue behind the alerts of individual nodes.
  return !cooling_down && (problem.node.empty() || recently_fired_.size() < kMaxAlertsPerWindow);
}

AlertTracker::Update AlertTracker::update(const std::vector<Problem>& problems, Now now,
                                          Unknown unknown) {
  Update changes;
  std::set<std::string> present_keys;
  for (const Problem& problem : problems) {
    if (may_be_planned(problem, unknown)) continue;
    const std::string key = alert_key(problem);
    const auto known = entries_.find(key);
    if (problem.suppressed && (known == entries_.end() || !known->second.firing)) continue;
    present_keys.insert(key);
    Entry& entry = entries_[key];
    if (!entry.first_seen && !entry.firing) {
      entry.first_seen = now.tick;
      entry.since = now.utc;
    }
    entry.absent_since.reset();
    // Once an alert has fired, its message changes only if it becomes critical.
    entry.escalated = entry.firing && problem.critical && !entry.problem.critical;
    if (!entry.firing || entry.escalated) entry.problem = problem;
    if (problem.critical == entry.problem.critical) entry.latest = problem;
  }
  for (auto it = entries_.begin(); it != entries_.end();) {
    const std::string& key = it->first;
    Entry& entry = it->second;
    const bool present = present_keys.contains(key);
    if (!present && is_undetermined(entry.problem, unknown)) {
      ++it;
      continue;
    }
    const bool fires = present && !entry.firing &&
                       now.tick - *entry.first_seen >= fire_delay(entry.problem) &&
                       may_fire(entry.problem, now.tick);
    if (fires || std::exchange(entry.escalated, false)) {
      entry.firing = true;
      recently_fired_.push_back(now.tick);
      changes.alerts.push_back({.problem = entry.problem, .firing = true, .since = entry.since});
      changes.facts.set(fact::kActiveAlert.of(key), alert_fact(entry.problem, entry.since));
    }
    if (!present && !entry.absent_since) entry.absent_since = now.tick;
    const bool expired =
        !present && (!entry.firing || now.tick - *entry.absent_since >= kAlertResolveDelay);
    if (expired && entry.firing) {
      changes.alerts.push_back({.problem = entry.problem, .firing = false, .since = entry.since});
      changes.facts.unset(fact::kActiveAlert.of(key));
      resolved_at_[cooldown_key(entry.problem)] = now.tick;
    }
    it = expired ? entries_.erase(it) : std::next(it);
  }
  const auto pending =
      static_cast<std::size_t>(std::ranges::count_if(entries_, [&](const auto& item) {
        const Entry& entry = item.second;
        return !entry.firing && now.tick - *entry.first_seen >= kAlertFireDelay;
      }));
  if (!changes.alerts.empty()) changes.alerts.back().pending = pending;
  std::erase_if(resolved_at_, [&](const auto& resolution) {
    return now.tick - resolution.second >= kAlertCooldown;
  });
  return changes;
}

std::vector<Alert> AlertTracker::firing() const {
  std::vector<Alert> alerts;
  for (const auto& [key, entry] : entries_) {
    if (!entry.firing) continue;
    alerts.push_back({.problem = entry.latest.value_or(entry.problem), .since = entry.since});
  }
  return alerts;
}

void alert_fields(Fields& f, const std::string& cluster, const Alert& alert, Utc now) {
  f.envelope("alert", cluster, now);
  f("command", Constant{"alert"});
  f("status", Choice{alert.firing ? "firing" : "resolved", {"firing", "resolved"}});
  problem_fields(f, alert.problem);
  f("since", alert.since);
  f("duration_s", std::max(now - alert.since, Duration{0}));
  f("pending", alert.pending,
    "The number of other alerts that the rate limit or the cooldown is delaying.");
}

std::string alert_key_from_json(const std::string& document) {
  const auto alert = parse_json(document);
  return alert ? alert_key(parse_problem(*alert)) : document;
}

FactUpdates facts_for_undelivered(const std::vector<std::string>& documents) {
  FactUpdates facts;
  for (const std::string& json : documents) {
    const auto alert = parse_json(json);
    if (!alert) continue;
    const Problem problem = parse_problem(*alert);
    // Resend "resolved" even if "firing" is undelivered too: another notifier may have sent that.
    const std::string key = alert_key(problem);
    if (json_string(*alert, "status") == "firing") {
      facts.unset(fact::kActiveAlert.of(key));
    } else {
      facts.set(fact::kActiveAlert.of(key),
                alert_fact(problem, parse_alert_time(json_string(*alert, "since"))));
    }
  }
  return facts;
}

}  // namespace skep::coordinator
