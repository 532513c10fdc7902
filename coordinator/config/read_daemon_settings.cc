// Reads the keys of `engine` that go into Docker's daemon.json, and converts them to JSON.

#include <algorithm>
#include <nlohmann/json.hpp>

#include "common/json.h"
#include "common/strings.h"
#include "coordinator/config/host_name.h"
#include "coordinator/config/readers.h"
#include "coordinator/config/spelling.h"
#include "protocol/spec/daemon_keys.h"

namespace skep::coordinator::config {
namespace {

using DaemonType = protocol::DaemonKey::Type;

/// With `typed`, scalars that look like booleans or integers get that type.
Json tree_to_json(const Tree& tree, bool typed) {
  if (tree.kind == Tree::Kind::Scalar) {
    if (typed && (tree.text == "true" || tree.text == "false")) return tree.text == "true";
    const auto number = parse_integer<std::int64_t>(tree.text);
    return typed && number ? Json(*number) : Json(tree.text);
  }
  Json json = tree.kind == Tree::Kind::List ? Json::array() : Json::object();
  for (const Tree& item : tree.items) json.push_back(tree_to_json(item, typed));
  for (const Entry& entry : tree.entries) json[entry.key] = tree_to_json(entry.value, typed);
  return json;
}

/// Returns a description of `type` if `value` has another one, and "" otherwise.
std::string unmet_daemon_type(const Json& value, DaemonType type) {
  const auto is_list_of = [&](auto test) {
    return value.is_array() && std::ranges::all_of(value, test);
  };
  switch (type) {
    case DaemonType::Flag:
      return value.is_boolean() ? "" : "true or false";
    case DaemonType::Number:
      return value.is_number() && json_int(value) > 0 ? "" : "a positive number";
    case DaemonType::Text:
      return value.is_string() ? "" : "a single value";
    case DaemonType::TextList:
      return is_list_of(&Json::is_string) ? "" : "a list, such as [a, b]";
    case DaemonType::MapList:
      return is_list_of(&Json::is_object) ? "" : "a list of maps";
    case DaemonType::TextMap:
    case DaemonType::Map:
      break;
  }
  return value.is_object() ? "" : "a map";
}

/// Accepts "host" and "host:port".
bool is_registry_address(const std::string& text) {
  const std::size_t colon = text.find(':');
  if (colon != std::string::npos && !parse_integer<std::uint16_t>(text.substr(colon + 1)))
    return false;
  const std::string host = to_lower(text.substr(0, colon));
  return !host.empty() && !host.ends_with('.') &&
         std::ranges::all_of(split(host, '.'), [](const std::string& label) {
           return is_digits(label) || is_host_name(label);
         });
}

/// Returns what a string in the value of `key` should look like, or "" if `text` is valid.
std::string unmet_daemon_format(std::string_view key, const std::string& text) {
  const bool is_url = text.starts_with("http://") || text.starts_with("https://");
  const std::string address = is_url ? text.substr(text.find("//") + 2) : text;
  if (key == "labels" && (!contains(text, "=") || text.starts_with('=')))
    return "a key=value label such as dc=tor01";
  if (key == "insecure-registries" && !is_registry_address(address) && !parse_cidr(address))
    return "a registry such as registry.example.com:5000, or a subnet";
  if (key == "registry-mirrors" &&
      (!is_url || !is_registry_address(address.substr(0, address.find('/')))))
    return "a URL such as https://mirror.example.com";
  if (key == "bip" && !parse_cidr(text)) return "an address and prefix such as 172.26.0.1/16";
  if (key == "log-level" && !contains(split_fields("debug info warn error fatal"), text))
    return "debug, info, warn, error or fatal";
  return "";
}

/// Checks `value`, which is at `key` in skep.yaml, against the format of daemon.json's key `name`.
void check_daemon_format(Section& section, const std::string& key, std::string_view name,
                         const Tree* value) {
  if (value == nullptr) return;
  for (const Tree& item : value->items) check_daemon_format(section, key, name, &item);
  if (value->kind != Tree::Kind::Scalar) return;
  const std::string format = unmet_daemon_format(name, value->text);
  if (!format.empty()) section.add_error(*value, key, "\"" + value->text + "\" is not " + format);
}

std::string describe_unusable_daemon_key(const std::string& name) {
  if (const auto cause = protocol::describe_reserved_daemon_key(name); !cause.empty())
    return "cannot be set: " + std::string(cause);
  if (name == "proxies") return "cannot be set here; use http_proxy.url";
  std::vector<std::string> known;
  for (const protocol::DaemonKey& key : protocol::daemon_keys()) known.emplace_back(key.name);
  const auto match = closest_match(name, known);
  return "not a known key of daemon.json" + (match ? "; did you mean " + *match + "?" : "");
}

void read_daemon_key(Section& settings, const Entry& entry, protocol::EngineSpec& engine) {
  const auto reject = [&](const std::string& message) {
    settings.errors().add(entry.location, settings.full_key(entry.key), message);
  };
  const protocol::DaemonKey* key = protocol::find_daemon_key(entry.key);
  if (key == nullptr) return reject(describe_unusable_daemon_key(entry.key));
  const bool textual = key->type == DaemonType::Text || key->type == DaemonType::TextList ||
                       key->type == DaemonType::TextMap;
  const Json value = tree_to_json(entry.value, !textual);
  if (const std::string type = unmet_daemon_type(value, key->type); !type.empty())
    return reject("expected " + type);
  if (entry.key == "features" && json_bool(value, "containerd-snapshotter"))
    return reject("containerd-snapshotter cannot be enabled: it stores images on the system disk");
  check_daemon_format(settings, entry.key, entry.key, &entry.value);
  engine.settings[entry.key] = dump_json(value);
}

}  // namespace

void read_daemon_settings(Section& section, protocol::EngineSpec& engine) {
  check_daemon_format(section, "labels", "labels", section.find("labels"));
  check_daemon_format(section, "insecure_registries", "insecure-registries",
                      section.find("insecure_registries"));
  const Tree* tree = section.find("settings");
  if (tree == nullptr) return;
  Section settings = section.section("settings");
  for (const Entry& entry : tree->entries) read_daemon_key(settings, entry, engine);
}

}  // namespace skep::coordinator::config
