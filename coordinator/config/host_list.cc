#include "coordinator/config/host_list.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <optional>
#include <set>
#include <vector>

#include "common/json.h"
#include "common/strings.h"

namespace skep::coordinator::config {
namespace {

constexpr std::string_view kHostListHeading = "\n# Skep has read these hosts from hosts_from:\n";
constexpr std::string_view kHostListIndent = "# ";
constexpr int kHostListJsonIndent = 2;

/// Enough for a DNS name or a path in /dev/disk.
constexpr std::size_t kMaxHostWordLength = 255;
constexpr std::string_view kHostWordPunctuation = "-._:/+=";

Error bad_host_list(std::string message) {
  return {Code::Invalid, std::move(message)};
}

/// Finds a name that occurs twice in one object. The JSON parser would keep only the last, and so
/// lose a node. The methods are those of nlohmann::json_sax.
struct DuplicateNameFinder {
  std::vector<std::set<std::string>> open_objects;
  std::optional<std::string> duplicate;

  bool start_object(std::size_t /*size*/) {
    open_objects.emplace_back();
    return true;
  }
  bool key(const std::string& name) {
    if (!open_objects.back().insert(name).second) duplicate = name;
    return !duplicate;
  }
  bool end_object() {
    open_objects.pop_back();
    return true;
  }

  static bool null() { return true; }
  static bool boolean(bool /*value*/) { return true; }
  static bool number_integer(Json::number_integer_t /*value*/) { return true; }
  static bool number_unsigned(Json::number_unsigned_t /*value*/) { return true; }
  static bool number_float(double /*value*/, const std::string& /*text*/) { return true; }
  static bool string(const std::string& /*value*/) { return true; }
  static bool binary(const Json::binary_t& /*value*/) { return true; }
  static bool start_array(std::size_t /*size*/) { return true; }
  static bool end_array() { return true; }
  static bool parse_error(std::size_t /*position*/, const std::string& /*token*/,
                          const Json::exception& /*error*/) {
    return false;
  }
};

Result<Json> parse_host_source(std::string_view json) {
  if (json.size() > kMaxHostSourceSize.count)
    return bad_host_list("is larger than " + format_bytes(kMaxHostSourceSize));
  if (is_blank(json)) return bad_host_list("is empty");
  auto document = parse_json(json);
  // The parser's message quotes the text, which may be part of a secret.
  if (!document) return bad_host_list("is not valid JSON, or is incomplete");
  DuplicateNameFinder finder;
  Json::sax_parse(json, &finder);
  if (finder.duplicate) {
    return bad_host_list("has \"" + truncated(*finder.duplicate, kMaxHostWordLength) +
                         "\" twice in one object");
  }
  return document;
}

/// Source: OpenTofu manual, "Command: output".
bool is_wrapped_output(const Json& output) {
  return output.contains("value") && json_at(output, "sensitive").is_boolean();
}

Result<Json> select_output(const Json& document, const std::string& name) {
  if (!document.is_object()) return bad_host_list("is not a JSON object");
  if (document.empty())
    return bad_host_list("is an empty object; OpenTofu prints that if it finds no state");
  if (std::ranges::none_of(document, is_wrapped_output)) return document;
  const auto output = document.find(name);
  if (output == document.end())
    return bad_host_list("has no output named " + name + "; add it, or set hosts_from.output");
  if (json_bool(*output, "sensitive")) {
    return bad_host_list("marks the output " + name +
                         " as sensitive, but Skep stores and shows the hosts; use nonsensitive()");
  }
  return json_at(*output, "value");
}

/// These texts come from a cloud's API and end up in command lines, so the rule is stricter than
/// for what the operator writes in skep.yaml.
bool is_host_word(const std::string& text) {
  const auto is_allowed = [](char c) { return is_letter_digit_or(kHostWordPunctuation, c); };
  return text.size() <= kMaxHostWordLength && std::ranges::all_of(text, is_allowed);
}

/// Does not quote the text, in case a secret was put there by mistake.
Error unsafe_host_word(const std::string& place) {
  return bad_host_list("has an invalid " + place + "; use up to " +
                       std::to_string(kMaxHostWordLength) + " letters, digits and " +
                       std::string(kHostWordPunctuation));
}

Result<void> check_host_names(const Json& object, const std::string& path) {
  for (const auto& item : json_object(object).items()) {
    if (!is_host_word(item.key())) return unsafe_host_word("name in " + path);
  }
  return {};
}

/// Checks all names and texts in `value`. parse_json() has limited its depth.
Result<void> check_host_words(const Json& value, const std::string& path) {
  if (!is_host_word(json_string(value))) return unsafe_host_word("value at " + path);
  if (!value.is_structured()) return {};
  RETURN_IF_ERROR(check_host_names(value, path));
  for (const auto& item : value.items())
    RETURN_IF_ERROR(check_host_words(item.value(), path + "." + item.key()));
  return {};
}

/// Accepts a list, or a map by name such as `for_each` gives.
Result<Json> list_host_nodes(const Json& nodes) {
  if (!nodes.is_structured() || nodes.empty())
    return bad_host_list("has no nodes; expected `nodes` as a list, or as a map by name");
  Json list = Json::array();
  for (const auto& item : nodes.items()) {
    Json node = item.value();
    const std::string path = "nodes." + item.key();
    if (!node.is_object()) return bad_host_list("has no object with an `address` at " + path);
    if (!json_at(node, "key").is_null())
      return bad_host_list("has " + path + ".key; name the SSH key in hosts_from.key instead");
    if (nodes.is_object()) {
      if (json_at(node, "name").is_null()) node["name"] = item.key();
      if (json_string(node, "name") != item.key())
        return bad_host_list("has another name at " + path + ".name; remove it, or use a list");
    }
    list.push_back(std::move(node));
  }
  return list;
}

/// The names in a map only determine the order.
Result<Json> list_host_spares(const Json& spares) {
  if (!spares.is_structured()) return bad_host_list("has `spares` that are no list or map");
  Json list = Json::array();
  for (const Json& spare : spares) list.push_back(spare);
  return list;
}

}  // namespace

Result<std::string> extract_host_list(std::string_view json, const std::string& output) {
  ASSIGN_OR_RETURN(const Json document, parse_host_source(json));
  ASSIGN_OR_RETURN(const Json given, select_output(document, output));
  // A misspelled `host_keys` must not turn the pinning off.
  for (const auto& item : json_object(given).items()) {
    if (item.key() == "nodes" || item.key() == "spares" || item.key() == "host_keys") continue;
    return bad_host_list("has the unknown key \"" + truncated(item.key(), kMaxHostWordLength) +
                         "\"; expected nodes, spares or host_keys");
  }

  Json list = Json::object();
  RETURN_IF_ERROR(check_host_words(json_at(given, "nodes"), "nodes"));
  ASSIGN_OR_RETURN(list["nodes"], list_host_nodes(json_at(given, "nodes")));
  if (const Json& spares = json_at(given, "spares"); !spares.is_null()) {
    RETURN_IF_ERROR(check_host_words(spares, "spares"));
    ASSIGN_OR_RETURN(list["spares"], list_host_spares(spares));
  }
  if (const Json& keys = json_at(given, "host_keys"); !keys.is_null()) {
    if (!keys.is_object()) return bad_host_list("has `host_keys` that are no map by address");
    RETURN_IF_ERROR(check_host_names(keys, "host_keys"));
    list["host_keys"] = keys;
  }
  return dump_json(list, kHostListJsonIndent);
}

std::string with_host_keys_of(const std::string& list, const std::string& newer) {
  Json merged = parse_json(list).value_or(Json());
  if (!json_at(merged, "host_keys").is_object()) return list;
  const Json other = parse_json(newer).value_or(Json());
  merged["host_keys"].update(json_object(other, "host_keys"));
  return dump_json(merged, kHostListJsonIndent);
}

std::string join_config_text(const ConfigText& parts) {
  if (parts.host_list.empty()) return parts.written;
  std::string text = parts.written + std::string(kHostListHeading);
  for (const std::string& line : split_lines(parts.host_list))
    text += std::string(kHostListIndent) + line + "\n";
  return text;
}

ConfigText split_config_text(const std::string& text) {
  const std::size_t heading = text.rfind(kHostListHeading);
  if (heading == std::string::npos) return {text, ""};
  std::vector<std::string> lines = split_lines(text.substr(heading + kHostListHeading.size()));
  for (std::string& line : lines) {
    // Somebody has made a skep.yaml from a saved text, and has added settings at its end.
    if (!line.starts_with(kHostListIndent)) return {text, ""};
    line.erase(0, kHostListIndent.size());
  }
  return {text.substr(0, heading), join(lines, "\n")};
}

}  // namespace skep::coordinator::config
