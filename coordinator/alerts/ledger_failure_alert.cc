#include "coordinator/alerts/ledger_failure_alert.h"

#include <nlohmann/json.hpp>
#include <utility>

#include "common/files.h"
#include "common/json.h"
#include "common/reasons/health.h"

namespace skep::coordinator {
namespace {

FactUpdates read_saved_alert(const std::string& file) {
  const auto text = read_file(file);
  if (!text || !*text) return {};
  // The ledger would reject a damaged file. Ignoring it only repeats the alert.
  if (const auto alert = parse_json(**text); !alert || !alert->is_object()) return {};
  return {{fact::kActiveAlert.of(alert_key({.reason = Reason::NotMonitored})), JsonObject{**text}}};
}

}  // namespace

LedgerFailureAlert::LedgerFailureAlert(std::string cluster, std::string file,
                                       AlertDispatcher& dispatcher)
    : cluster_(std::move(cluster)),
      file_(std::move(file)),
      dispatcher_(dispatcher),
      facts_(read_saved_alert(file_)),
      saved_(!facts_.empty()),
      alerts_(Facts(facts_)) {}

void LedgerFailureAlert::report(const Problem& problem, Now now) {
  AlertTracker::Update changes = alerts_.update({problem}, now);
  for (const Alert& alert : changes.alerts) {
    dispatcher_.send(dump_json(render_json(alert_fields, cluster_, alert, now.utc)));
  }
  if (!changes.facts.empty()) facts_ = std::move(changes.facts);
  save_if_delivered();
}

void LedgerFailureAlert::save_if_delivered() {
  if (saved_ || facts_.empty() || !dispatcher_.is_delivered()) return;
  saved_ = true;
  const std::string key = alert_key({.reason = Reason::NotMonitored});
  const JsonObject alert = Facts(facts_).get(fact::kActiveAlert.of(key));
  // If the disk is full, the next service merely repeats the alert.
  [[maybe_unused]] auto saved = replace_file(file_, alert.text, 0600);
}

Result<void> LedgerFailureAlert::move_to_ledger(Ledger& ledger) {
  if (facts_.empty()) return {};
  RETURN_IF_ERROR(ledger.put(facts_));
  return remove_file(file_);
}

Result<void> LedgerFailureAlert::stop() {
  if (!dispatcher_.stop().empty()) return remove_file(file_);
  save_if_delivered();
  return {};
}

}  // namespace skep::coordinator
