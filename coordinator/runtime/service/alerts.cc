#include "coordinator/runtime/service/alerts.h"

#include <algorithm>
#include <ctime>
#include <iomanip>
#include <nlohmann/json.hpp>
#include <set>
#include <sstream>
#include <utility>

#include "common/json.h"
#include "coordinator/model/json_output.h"

namespace skep::coordinator {
namespace {

Json document_of(const Concern& concern) {
  return {{"node", concern.node.value},
          {"reason", to_string(concern.reason)},
          {"subject", concern.subject},
          {"node_reason", to_string(concern.node_reason)},
          {"severity", to_string(concern.critical ? Severity::Critical : Severity::Warning)},
          {"message", concern.words},
          {"cause", concern.explanation.cause},
          {"evidence", concern.explanation.evidence},
          {"impact", concern.impact},
          {"fix", concern.explanation.fix}};
}

/// The inverse of document_of().
Concern parse_concern(const Json& document) {
  return {.node = NodeId(json_string(document, "node")),
          .reason = parse_reason(json_string(document, "reason")).value_or(Reason::None),
          .subject = json_string(document, "subject"),
          .node_reason = parse_reason(json_string(document, "node_reason")).value_or(Reason::None),
          .critical = json_string(document, "severity") == to_string(Severity::Critical),
          .words = json_string(document, "message"),
          .explanation = {.cause = json_string(document, "cause"),
                          .evidence = json_strings(document, "evidence"),
                          .fix = json_strings(document, "fix")},
          .impact = json_string(document, "impact")};
}

/// A fact of the ledger: what was told, so that its end can be told in the same words.
JsonObject fact_of(const Concern& concern, Utc since) {
  Json document = document_of(concern);
  document["since_ms"] = since.time_since_epoch().count();
  return {dump_json(document)};
}

/// As rfc3339() writes it.
Utc utc_in(const std::string& text) {
  std::tm at{};
  std::istringstream(text) >> std::get_time(&at, "%Y-%m-%dT%H:%M:%S");
  return Utc(std::chrono::seconds(::timegm(&at)));
}

}  // namespace

std::string alert_key(const Concern& concern) {
  return concern.node.value + "/" + std::string(to_string(concern.reason)) + "/" + concern.subject;
}

Alerts::Alerts(const Facts& facts) {
  for (const auto& [name, stored] : facts.all(fact::kActiveAlert)) {
    const auto document = parse_json(stored.text);
    if (!document) continue;
    Concern concern = parse_concern(*document);
    if (concern.reason == Reason::None) continue;  // Written by a version with other reasons.
    std::string key = alert_key(concern);
    held_[std::move(key)] = Held{.concern = std::move(concern),
                                 .since = Utc(Duration(json_int(*document, "since_ms"))),
                                 .told = true};
  }
}

bool Alerts::may_tell(const Concern& concern, Tick now) {
  while (!told_.empty() && now - told_.front() >= kAlertWindow) told_.pop_front();
  const auto ended = ended_.find(alert_key(concern));
  const bool rests = ended != ended_.end() && now - ended->second < kAlertRests;
  // That the cluster does not serve is not to wait behind its nodes.
  return !rests && (concern.node.empty() || told_.size() < kAlertsMost);
}

Alerts::Told Alerts::on(const std::vector<Concern>& concerns, Now now, Unknown unknown) {
  Told told;
  std::set<std::string> hold;
  for (const Concern& concern : concerns) {
    const std::string key = alert_key(concern);
    const auto known = held_.find(key);
    if (concern.quiet && (known == held_.end() || !known->second.told)) continue;
    hold.insert(key);
    Held& held = held_[key];
    if (!held.first_seen && !held.told) {
      held.first_seen = now.tick;
      held.since = now.utc;
    }
    held.gone_since.reset();
    // The words of a beginning are those of the moment in which it is told.
    held.grew = held.told && concern.critical && !held.concern.critical;
    if (!held.told || held.grew) held.concern = concern;
  }
  for (auto at = held_.begin(); at != held_.end();) {
    const std::string& key = at->first;
    Held& held = at->second;
    const bool holds = hold.contains(key);
    const bool may_hold =
        unknown == Unknown::All ||
        (unknown == Unknown::AllButServes && held.concern.reason != Reason::ClusterNotServing) ||
        (unknown == Unknown::Health && is_health_condition(held.concern));
    if (!holds && may_hold) {
      ++at;
      continue;
    }
    const bool begins = holds && !held.told && now.tick - *held.first_seen >= kAlertAfter &&
                        may_tell(held.concern, now.tick);
    if (begins || std::exchange(held.grew, false)) {
      held.told = true;
      told_.push_back(now.tick);
      told.alerts.push_back({.concern = held.concern, .begins = true, .since = held.since});
      told.facts.set(fact::kActiveAlert.of(key), fact_of(held.concern, held.since));
    }
    if (!holds && !held.gone_since) held.gone_since = now.tick;
    const bool over = !holds && (!held.told || now.tick - *held.gone_since >= kAlertGone);
    if (over && held.told) {
      told.alerts.push_back({.concern = held.concern, .begins = false, .since = held.since});
      told.facts.unset(fact::kActiveAlert.of(key));
      ended_[key] = now.tick;
    }
    at = over ? held_.erase(at) : std::next(at);
  }
  const auto waits = static_cast<std::size_t>(std::ranges::count_if(held_, [&](const auto& entry) {
    const Held& held = entry.second;
    return !held.told && now.tick - *held.first_seen >= kAlertAfter;
  }));
  if (!told.alerts.empty()) told.alerts.back().more = waits;
  std::erase_if(ended_, [&](const auto& one) { return now.tick - one.second >= kAlertRests; });
  return told;
}

std::size_t Alerts::standing() const {
  return static_cast<std::size_t>(
      std::ranges::count_if(held_, [](const auto& entry) { return entry.second.told; }));
}

Json alert_document(const std::string& cluster, const Alert& alert, Utc now) {
  Json document = json_envelope("alert", cluster, now);
  document["alert"] = alert.begins ? "begins" : "ends";
  document.update(document_of(alert.concern));
  document["since"] = rfc3339(alert.since);
  document["duration_s"] = to_seconds(std::max(now - alert.since, Duration{0}));
  document["more"] = static_cast<std::uint64_t>(alert.more);
  return document;
}

std::string trouble_in(const std::string& document) {
  const auto alert = parse_json(document);
  return alert ? alert_key(parse_concern(*alert)) : document;
}

FactUpdates facts_of_untold(const std::vector<std::string>& documents) {
  FactUpdates facts;
  for (const std::string& json : documents) {
    const auto alert = parse_json(json);
    if (!alert) continue;
    const Concern concern = parse_concern(*alert);
    // An end is told also where its beginning is left: another herald may have told that.
    const std::string key = alert_key(concern);
    if (json_string(*alert, "alert") == "begins") {
      facts.unset(fact::kActiveAlert.of(key));
    } else {
      facts.set(fact::kActiveAlert.of(key), fact_of(concern, utc_in(json_string(*alert, "since"))));
    }
  }
  return facts;
}

}  // namespace skep::coordinator
