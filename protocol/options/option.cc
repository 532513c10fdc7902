#include "protocol/options/option.h"

#include <algorithm>

#include "common/strings.h"
#include "protocol/mariadb/server_settings.h"

namespace skep::options {
namespace {

std::string normalize_value(std::string_view value) {
  const std::string lower = to_lower(value);
  if (lower == "on" || lower == "true") return "1";
  if (lower == "off" || lower == "false") return "0";
  const auto size = protocol::parse_option_size(lower);
  return size ? std::to_string(*size) : lower;
}

}  // namespace

std::string normalize_name(std::string_view name) {
  std::string normalized = to_lower(name);
  std::ranges::replace(normalized, '-', '_');
  return normalized;
}

bool same_value(std::string_view a, std::string_view b) {
  return normalize_value(a) == normalize_value(b);
}

std::string to_line(const Option& option) {
  std::string name = (option.loose ? "loose_" : "") + option.name;
  if (!option.value) return name;
  if (option.value->find_first_of(" \t\n\r#'\"\\") == std::string::npos)
    return name + "=" + *option.value;
  std::string line = name + "=\"";
  for (const char c : *option.value) {
    if (c == '"' || c == '\\' || c == '\n') line += '\\';
    line += c == '\n' ? 'n' : c;
  }
  return line + '"';
}

}  // namespace skep::options
