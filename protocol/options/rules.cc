#include "protocol/options/rules.h"

#include <algorithm>

#include "common/strings.h"
#include "protocol/mariadb/server_settings.h"
#include "protocol/options/option.h"

namespace skep::options {
namespace {

struct Row {
  Scope scope;
  Treatment treatment;
  std::string_view options;
  std::string_view reason;
};

constexpr Row kRows[] = {
#define SERVER(treatment, options, reason) {Scope::Server, Treatment::treatment, options, reason},
#define PROVIDER(treatment, options, reason) \
  {Scope::Provider, Treatment::treatment, options, reason},
#include "protocol/options/rules.def"
#undef PROVIDER
#undef SERVER
};

std::vector<Rule> expand_rows() {
  std::vector<Rule> rules;
  for (const Row& row : kRows) {
    for (const std::string& entry : split_fields(row.options)) {
      const std::size_t equals = entry.find('=');
      const std::string safe = equals == std::string::npos ? "" : entry.substr(equals + 1) + "|";
      rules.push_back(
          {row.scope, row.treatment, entry.substr(0, equals), split(safe, '|'), row.reason});
    }
  }
  return rules;
}

}  // namespace

bool Rule::is_safe(std::string_view value) const {
  return std::ranges::any_of(safe_values,
                             [&](const std::string& safe) { return same_value(safe, value); });
}

const std::vector<Rule>& all_rules() {
  static const std::vector<Rule> kRules = expand_rows();
  return kRules;
}

const Rule* find_rule(Scope scope, std::string_view name) {
  for (const Rule& rule : all_rules()) {
    const bool matches =
        rule.name.ends_with('*') ? name.starts_with(trim(rule.name, "*")) : name == rule.name;
    if (matches && rule.scope == scope) return &rule;
  }
  return nullptr;
}

std::vector<FixedChange> fixed_changes(const std::vector<std::string>& from,
                                       const std::vector<std::string>& to) {
  std::vector<FixedChange> changes;
  for (const Rule& rule : all_rules()) {
    if (rule.treatment != Treatment::Fixed) continue;
    const auto before = protocol::option_value(from, rule.name).value_or(rule.safe_values.front());
    const auto after = protocol::option_value(to, rule.name).value_or(rule.safe_values.front());
    if (!same_value(before, after)) changes.push_back({rule.name, before, after, rule.reason});
  }
  return changes;
}

}  // namespace skep::options
