#include "common/json.h"

#include <nlohmann/json.hpp>

namespace skep {
namespace {

/// The library has no depth limit, and its parser callback takes quadratic time on long arrays.
bool exceeds_json_depth(std::string_view text) {
  std::int64_t depth = 0;
  bool in_string = false;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const char c = text[i];
    if (c == '"') {
      in_string = !in_string;
    } else if (in_string) {
      if (c == '\\') ++i;
    } else if (c == '[' || c == '{') {
      if (++depth > kMaxJsonDepth) return true;
    } else if (c == ']' || c == '}') {
      --depth;
    }
  }
  return false;
}

}  // namespace

Result<Json> parse_json(std::string_view text) {
  if (exceeds_json_depth(text)) return Error{Code::Invalid, "JSON is nested too deeply"};
  try {
    return Json::parse(text);
  } catch (const Json::exception& error) {
    return Error{Code::Invalid, std::string("invalid JSON: ") + error.what()};
  }
}

std::string dump_json(const Json& value, int indent) {
  return value.dump(indent > 0 ? indent : -1, ' ', false, Json::error_handler_t::replace);
}

const Json& json_at(const Json& value, std::string_view path) {
  static const Json null;
  if (path.empty()) return value;  // NOLINT(bugprone-return-const-ref-from-parameter)
  const auto dot = path.find('.');
  const auto member = value.find(path.substr(0, dot));
  if (member == value.end()) return null;
  return dot == std::string_view::npos ? *member : json_at(*member, path.substr(dot + 1));
}

std::string json_string(const Json& value, std::string_view path) {
  const Json& found = json_at(value, path);
  return found.is_string() ? found.get<std::string>() : "";
}

std::int64_t json_int(const Json& value, std::string_view path) {
  const Json& found = json_at(value, path);
  return found.is_number_integer() ? found.get<std::int64_t>() : 0;
}

double json_double(const Json& value, std::string_view path) {
  const Json& found = json_at(value, path);
  return found.is_number() ? found.get<double>() : 0;
}

bool json_bool(const Json& value, std::string_view path) {
  const Json& found = json_at(value, path);
  return found.is_boolean() && found.get<bool>();
}

const Json& json_array(const Json& value, std::string_view path) {
  static const Json empty = Json::array();
  const Json& found = json_at(value, path);
  return found.is_array() ? found : empty;
}

const Json& json_object(const Json& value, std::string_view path) {
  static const Json empty = Json::object();
  const Json& found = json_at(value, path);
  return found.is_object() ? found : empty;
}

std::vector<std::string> json_strings(const Json& value, std::string_view path) {
  std::vector<std::string> strings;
  for (const Json& item : json_array(value, path)) strings.push_back(json_string(item));
  return strings;
}

}  // namespace skep
