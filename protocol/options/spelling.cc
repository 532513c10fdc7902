#include "protocol/options/spelling.h"

#include <string>

#include "common/strings.h"
#include "protocol/options/rules.h"

namespace skep::options {
namespace {

const Rule* find_abbreviated(std::string_view name) {
  for (const Rule& rule : all_rules()) {
    const bool exists = rule.scope == Scope::Server && rule.treatment != Treatment::Obsolete;
    if (exists && rule.name.starts_with(name)) return &rule;
  }
  return nullptr;
}

/// Removes one modifying prefix from `name` and returns it, or returns "".
std::string_view take_prefix(std::string& name) {
  for (const std::string_view prefix :
       {"loose_", "skip_", "disable_", "enable_", "plugin_", "maximum_", "autoset_"}) {
    if (!name.starts_with(prefix)) continue;
    name.erase(0, prefix.size());
    return prefix;
  }
  return "";
}

}  // namespace

Result<Option> canonical_option(Option option) {
  option.name = normalize_name(option.name);
  if (option.name.empty() ||
      option.name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789_.") != std::string::npos)
    return Error{Code::Invalid, "not a valid MariaDB option name"};

  option.loose = option.name.starts_with("loose_");
  if (option.loose) take_prefix(option.name);

  Option plain = option;
  // In "hot.key_buffer_size", "hot" names a key cache. MariaDB allows that before any option.
  bool indirect = contains(plain.name, ".");
  if (indirect) plain.name.erase(0, plain.name.rfind('.') + 1);
  const Rule* rule = nullptr;
  while ((rule = find_rule(Scope::Server, plain.name)) == nullptr) {
    if (const Rule* full = find_abbreviated(plain.name))
      return Error{Code::Invalid, "write the option's full name, such as " + full->name};
    const std::string_view prefix = take_prefix(plain.name);
    if (prefix.empty()) return option;
    if (prefix == "skip_" || prefix == "disable_")
      plain.value = same_value(plain.value.value_or("1"), "0") ? "1" : "0";
    indirect = indirect || prefix == "maximum_" || prefix == "autoset_";
  }
  if (indirect) return Error{Code::Invalid, "set " + plain.name + " itself, without a prefix"};
  if (!plain.value && rule->treatment != Treatment::FileName) plain.value = "1";
  return plain;
}

bool is_repeatable(std::string_view name) {
  return name.ends_with("plugin_load_add") || name.ends_with("performance_schema_instrument") ||
         name.ends_with("optimizer_switch") || name.ends_with("innodb_monitor_enable") ||
         contains(name, "ignore_db_dir");
}

}  // namespace skep::options
