// Handles a binary log that was turned off or renamed since the last run. After a crash, only that
// log shows which of the last transactions were committed (binlog.md).

#include <algorithm>

#include "agent/datadir/start_steps.h"
#include "common/strings.h"
#include "protocol/mariadb/binlog_settings.h"
#include "protocol/mariadb/server_settings.h"

namespace skep::agent::datadir {
namespace {

constexpr std::string_view kIndexSuffix = ".index";

/// MariaDB drops the extension of a name such as mysql-bin.log.
std::string log_stem(const std::string& name) {
  return name.substr(0, name.find('.'));
}

std::string configured_log(const StartFacts& facts, std::string_view option) {
  return log_stem(trim(protocol::option_value(facts.options, option).value_or(""), "\""));
}

bool is_relay_log(const StartFacts& facts, const std::string& name) {
  const std::string relay = configured_log(facts, "relay_log");
  return contains(name, "relay") || (!relay.empty() && name.starts_with(relay));
}

bool has_log_file(const StartFacts& facts, const std::string& base) {
  return std::ranges::any_of(facts.names, [&](const std::string& name) {
    return name.starts_with(base + ".") && is_digits(name.substr(base.size() + 1));
  });
}

}  // namespace

std::string previous_binary_log(const StartFacts& facts) {
  const std::string configured = configured_log(facts, "log_bin");
  std::string previous;
  for (const std::string& name : facts.names) {
    if (!name.ends_with(kIndexSuffix)) continue;
    const std::string base = name.substr(0, name.size() - kIndexSuffix.size());
    if (!has_log_file(facts, base)) continue;
    if (log_stem(base) == configured) return "";
    if (!is_relay_log(facts, base)) previous = base;
  }
  return previous;
}

/// If the log were turned on again, it would look continuous despite the writes in between.
void retire_binary_log(StartPlan& plan) {
  const StartFacts& facts = plan.facts;
  const std::string previous = previous_binary_log(facts);
  if (!facts.recovered || previous.empty()) return;
  // MariaDB cannot start with an index that lists missing files, so the index goes first.
  const std::string index = previous + std::string(kIndexSuffix);
  plan.remove({index});
  if (previous != protocol::kBinlogName) return;  // The operator named it, and may want the files.
  for (const std::string& name : facts.names) {
    if (name.starts_with(previous + ".") && name != index) plan.remove({name});
  }
}

}  // namespace skep::agent::datadir
