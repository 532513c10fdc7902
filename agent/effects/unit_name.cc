#include "agent/effects/unit_name.h"

#include <fmt/format.h>

#include "common/strings.h"

namespace skep::agent {
namespace {

constexpr std::string_view kUnitPathPrefix = "/org/freedesktop/systemd1/unit/";

bool is_alphanumeric(char letter) {
  return (letter >= 'a' && letter <= 'z') || (letter >= 'A' && letter <= 'Z') ||
         (letter >= '0' && letter <= '9');
}

}  // namespace

std::string mount_unit(std::string_view path) {
  while (path.starts_with('/')) path.remove_prefix(1);
  while (path.ends_with('/')) path.remove_suffix(1);
  if (path.empty()) return "-.mount";
  std::string unit;
  for (std::size_t i = 0; i < path.size(); ++i) {
    const char letter = path[i];
    if (letter == '/') {
      unit += '-';
    } else if (is_alphanumeric(letter) || letter == ':' || letter == '_' ||
               (letter == '.' && i > 0)) {
      unit += letter;
    } else {
      unit += fmt::format("\\x{:02x}", static_cast<unsigned char>(letter));
    }
  }
  return unit + ".mount";
}

std::string unit_from_object_path(std::string_view object_path) {
  if (!object_path.starts_with(kUnitPathPrefix)) return "";
  object_path.remove_prefix(kUnitPathPrefix.size());
  std::string unit;
  for (std::size_t i = 0; i < object_path.size(); ++i) {
    if (object_path[i] != '_') {
      if (!is_alphanumeric(object_path[i])) return "";
      unit += object_path[i];
      continue;
    }
    const std::string_view digits = object_path.substr(i + 1, 2);
    const auto value = parse_integer<unsigned>(digits, 16);
    if (!value || digits.size() != 2) return "";
    unit += static_cast<char>(*value);
    i += 2;
  }
  return unit;
}

}  // namespace skep::agent
