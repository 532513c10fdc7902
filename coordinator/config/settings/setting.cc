#include "coordinator/config/settings/setting.h"

#include <utility>

#include "common/strings.h"
#include "coordinator/config/period.h"

namespace skep::coordinator::config {
namespace {

std::string integer_text(const Setting& setting, std::uint64_t value) {
  if (setting.type == Type::Flag) return flag_text(value != 0);
  if (setting.type == Type::Choice) return setting.choices.at(value);
  // A member holds a number below the range while its key is not set.
  return value < setting.range.min ? "" : std::to_string(value);
}

std::string duration_text(const Setting& setting, Duration duration) {
  return setting.type == Type::Timeout ? format_timeout(duration) : format_period(duration);
}

std::string member_text(const Setting& setting) {
  const Member* member = &setting.member;
  if (const auto* number = std::get_if<IntegerPointer>(member))
    return integer_text(setting, number->get());
  if (const auto* text = std::get_if<std::string*>(member)) return **text;
  if (const auto* size = std::get_if<Bytes*>(member)) return exact_size(**size);
  if (const auto* time = std::get_if<Duration*>(member)) return duration_text(setting, **time);
  if (const auto* list = std::get_if<std::vector<std::string>*>(member)) return join(**list, ", ");
  return "";
}

std::string plan_key(const Setting& setting) {
  std::string key = setting.key;
  if (setting.entry.empty()) return key;
  if (setting.per_node) return "nodes." + setting.entry + "." + last_key(key);
  return key.replace(key.find('*'), 1, setting.entry);
}

}  // namespace

void append(Settings& all, Settings table, const std::string& entry) {
  for (Setting& setting : table) {
    if (!entry.empty()) setting.entry = entry;
    all.push_back(std::move(setting));
  }
}

Settings shown_if(bool in_effect, Settings table) {
  if (in_effect) return table;
  for (Setting& setting : table) {
    if (setting.type != Type::Section) setting.shown = "";
  }
  return table;
}

std::string parent_key(std::string_view key) {
  const std::size_t dot = key.rfind('.');
  return dot == std::string_view::npos ? "" : std::string(key.substr(0, dot));
}

std::string last_key(std::string_view key) {
  return std::string(key.substr(key.rfind('.') + 1));
}

std::vector<std::string> to_strings(const Words& words) {
  std::vector<std::string> strings;
  for (const char* word : words) {
    if (word != nullptr) strings.emplace_back(word);
  }
  return strings;
}

std::string default_value(const Setting& setting) {
  if (setting.default_spelling != nullptr) return setting.default_spelling;
  if (setting.computed_default != nullptr || setting.type == Type::Section) return "";
  const bool has_member = !std::holds_alternative<std::monostate>(setting.member);
  if (!has_member && setting.type == Type::Choice) return setting.choices.front();
  std::string text = has_member ? member_text(setting) : setting.shown.value_or("");
  if (setting.type == Type::Size) std::erase(text, ' ');
  return setting.type == Type::List && !text.empty() ? "[" + text + "]" : text;
}

std::string shown_value(const Setting& setting) {
  return setting.shown.value_or(member_text(setting));
}

PlanValues plan_values(const Settings& settings) {
  PlanValues values;
  for (const Setting& setting : settings) {
    const std::string key = plan_key(setting);
    const std::string text = shown_value(setting);
    if (!text.empty()) values[key] = {setting.apply, text, setting.secret};
    for (const auto& [name, value] : setting.entries)
      values[name.empty() ? key : key + "." + name] = value;
  }
  return values;
}

std::string exact_size(Bytes size) {
  if (size.count == 0) return "";
  if (size.count % gib(1).count == 0) return std::to_string(size.count / gib(1).count) + " GiB";
  if (size.count % mib(1).count == 0) return std::to_string(size.count / mib(1).count) + " MiB";
  return std::to_string(size.count) + " B";
}

std::string range_of_durations(const Setting& setting) {
  return duration_text(setting, Duration(setting.range.min)) + " to " +
         duration_text(setting, Duration(setting.range.max));
}

std::string flag_text(bool flag) {
  return flag ? "true" : "false";
}

}  // namespace skep::coordinator::config
