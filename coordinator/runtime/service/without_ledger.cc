#include "coordinator/runtime/service/without_ledger.h"

#include <nlohmann/json.hpp>
#include <utility>

#include "common/files.h"
#include "common/json.h"

namespace skep::coordinator {
namespace {

FactUpdates told_before(const std::string& file) {
  const auto text = read_file(file);
  if (!text || !*text) return {};
  // The ledger would reject a damaged file. Ignoring it only repeats the alert.
  if (const auto alert = parse_json(**text); !alert || !alert->is_object()) return {};
  return {{fact::kActiveAlert.of(alert_key({.reason = Reason::NotMonitored})), JsonObject{**text}}};
}

}  // namespace

WithoutLedger::WithoutLedger(std::string cluster, std::string file, Messenger& messenger)
    : cluster_(std::move(cluster)),
      file_(std::move(file)),
      messenger_(messenger),
      told_(told_before(file_)),
      kept_(!told_.empty()),
      alerts_(Facts(told_)) {}

void WithoutLedger::tell(const Concern& concern, Now now) {
  Alerts::Told told = alerts_.on({concern}, now);
  for (const Alert& alert : told.alerts) {
    messenger_.send(dump_json(alert_document(cluster_, alert, now.utc)));
  }
  if (!told.facts.empty()) told_ = std::move(told.facts);
  keep_told();
}

void WithoutLedger::keep_told() {
  if (kept_ || told_.empty() || !messenger_.heard()) return;
  kept_ = true;
  const std::string key = alert_key({.reason = Reason::NotMonitored});
  const JsonObject alert = Facts(told_).get(fact::kActiveAlert.of(key));
  // Where the disk is full the next service repeats it, rather than that nobody tells it.
  [[maybe_unused]] auto kept = replace_file(file_, alert.text, 0600);
}

Result<void> WithoutLedger::hand_over(Ledger& ledger) {
  if (told_.empty()) return {};
  if (auto put = ledger.put(told_); !put) return put;
  return remove_file(file_);
}

Result<void> WithoutLedger::stop() {
  if (!messenger_.end().empty()) return remove_file(file_);
  keep_told();
  return {};
}

}  // namespace skep::coordinator
