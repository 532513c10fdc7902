#include "coordinator/config/insert_hosts.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <utility>

#include "common/json.h"
#include "common/strings.h"
#include "coordinator/config/host_list.h"

namespace skep::coordinator::config {
namespace {

Tree json_to_tree(const Json& value, Location location) {
  Tree tree{.location = location};
  if (value.is_array()) {
    tree.kind = Tree::Kind::List;
    for (const Json& item : value) tree.items.push_back(json_to_tree(item, location));
  } else if (value.is_object()) {
    tree.kind = Tree::Kind::Map;
    for (const auto& item : value.items())
      tree.entries.push_back({location, item.key(), json_to_tree(item.value(), location)});
  } else if (!value.is_null()) {
    tree.kind = Tree::Kind::Scalar;
    tree.text = value.is_string() ? json_string(value) : dump_json(value);
  }
  return tree;
}

/// Returns null if `map` lacks the key, or its value is empty.
const Tree* value_in(const Tree& map, const std::string& key) {
  const auto entry = std::ranges::find(map.entries, key, &Entry::key);
  return entry == map.entries.end() || entry->value.empty() ? nullptr : &entry->value;
}

/// Sets `key` unless it has a value already. Returns the value that it has afterwards.
Tree& set_if_missing(Tree& map, const std::string& key, Tree value) {
  auto entry = std::ranges::find(map.entries, key, &Entry::key);
  if (entry == map.entries.end()) entry = map.entries.insert(entry, {value.location, key, {}});
  if (entry->value.empty()) entry->value = std::move(value);
  return entry->value;
}

/// The defaults keep their own locations, so that an error in one points to skep.yaml.
void add_node_defaults(const Tree& hosts_from, Tree& nodes) {
  for (const char* key : {"user", "port", "key", "disk"}) {
    const Tree* value = value_in(hosts_from, key);
    if (value == nullptr) continue;
    for (Tree& node : nodes.items) set_if_missing(node, key, *value);
  }
}

void insert_once(Diagnostics& errors, const HostsFrom& source, const Json& value,
                 const std::string& full_key, Tree& map) {
  if (value.is_null()) return;
  const std::string key = last_key(full_key);
  if (const Tree* written = value_in(map, key)) {
    errors.add(written->location, full_key,
               "is also in " + source.describe() + "; remove it from one of the two");
  }
  set_if_missing(map, key, json_to_tree(value, source.location));
}

void insert_spares(Diagnostics& errors, const HostsFrom& source, const Json& spares, Tree& file) {
  // Spares are checked even while nothing uses them.
  Tree& section =
      set_if_missing(file, "auto_replace", json_to_tree({{"after", "off"}}, source.location));
  insert_once(errors, source, spares, "auto_replace.spares", section);
  // Having no spare at the moment is worth a warning, but must not make skep.yaml invalid.
  set_if_missing(section, "spares", json_to_tree(Json::array(), source.location));
}

/// Turns "nodes[1].address" into "nodes.sw2.address".
std::string with_node_name(const std::string& key, const Tree& nodes) {
  const auto index = parse_integer<std::size_t>(text_between(key, "nodes[", "]"));
  if (!index || *index >= nodes.items.size()) return key;
  const Tree* name = value_in(nodes.items[*index], "name");
  if (name == nullptr || name->text.empty()) return key;
  return "nodes." + name->text + key.substr(key.find(']') + 1);
}

}  // namespace

void insert_hosts(Diagnostics& errors, const HostsFrom& source, const std::string& list,
                  Tree& file) {
  if (const Tree* written = value_in(file, "nodes"))
    return errors.add(written->location, "nodes", "not allowed with `hosts_from`; remove one");
  if (list.empty()) return;
  // The list may come from a file that the service can write, so it is checked again.
  const auto checked = extract_host_list(list, source.output);
  if (!checked) {
    return errors.add(source.location, "hosts_from",
                      "the saved copy of " + source.describe() + " " + checked.error().message);
  }
  const Json hosts = parse_json(*checked).value_or(Json());
  Tree nodes = json_to_tree(json_at(hosts, "nodes"), source.location);
  add_node_defaults(*value_in(file, "hosts_from"), nodes);
  set_if_missing(file, "nodes", std::move(nodes));
  insert_once(errors, source, json_at(hosts, "host_keys"), "host_keys", file);
  insert_spares(errors, source, json_at(hosts, "spares"), file);
}

void name_host_source(const HostsFrom& source, const Tree* nodes,
                      std::vector<Diagnostic>& diagnostics) {
  for (Diagnostic& each : diagnostics) {
    const bool is_at_source = each.file.empty() && each.line == source.location.line &&
                              each.column == source.location.column;
    const bool is_list_key = each.key.starts_with("nodes") || each.key.starts_with("host_keys") ||
                             each.key.starts_with("auto_replace.spares");
    if (!is_at_source || !is_list_key) continue;
    if (nodes != nullptr) each.key = with_node_name(each.key, *nodes);
    each.message += " (in " + source.describe() + ")";
  }
}

}  // namespace skep::coordinator::config
