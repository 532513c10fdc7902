#include "coordinator/runtime/service/without_ledger.h"

#include <utility>

#include "common/files.h"

namespace skep::coordinator {
namespace {

std::map<std::string, std::string> told_before(const std::string& file) {
  const auto text = read_file(file);
  if (!text || !*text) return {};
  return {{"alert//watch", **text}};
}

}  // namespace

WithoutLedger::WithoutLedger(std::string cluster, std::string file, Messenger& messenger)
    : cluster_(std::move(cluster)),
      file_(std::move(file)),
      messenger_(messenger),
      told_(told_before(file_)),
      kept_(!told_.empty()),
      alerts_(told_) {}

void WithoutLedger::tell(const Concern& concern, Now now) {
  Alerts::Told told = alerts_.on({concern}, now);
  for (const Alert& alert : told.alerts) {
    messenger_.send(to_json(alert_document(cluster_, alert, now.utc)));
  }
  if (!told.facts.empty()) told_ = std::move(told.facts);
  keep_told();
}

void WithoutLedger::keep_told() {
  if (kept_ || told_.empty() || !messenger_.heard()) return;
  kept_ = true;
  // Where the disk is full the next service repeats it, rather than that nobody tells it.
  [[maybe_unused]] auto kept = replace_file(file_, told_.begin()->second, 0600);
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
