#include "tests/fakes/softlayer/fake_softlayer_query.h"

#include <algorithm>
#include <charconv>

#include "common/strings.h"

namespace skep::fakes::query {
namespace {

Mask read_mask(std::string_view& text) {
  Mask mask;
  std::vector<std::string> path;
  std::string word;
  const auto enter = [&](const Mask& inner) {
    if (word.empty()) return;
    path.push_back(word);
    word.clear();
    Mask* at = &mask;
    for (const std::string& item : path) at = &at->members[item];
    for (const auto& [name, more] : inner.members) at->members[name] = more;
    path.clear();
  };
  while (!text.empty()) {
    const char c = text.front();
    text.remove_prefix(1);
    if (c == ']') break;
    if (c == '[') {
      enter(read_mask(text));
    } else if (c == ',') {
      enter({});
    } else if (c == '.') {
      path.push_back(word);
      word.clear();
    } else if (c != ' ' && c != '\n') {
      word += c;
    }
  }
  enter({});
  return mask;
}

void project(Json& value, const Mask& mask, const Names& relations) {
  if (mask.members.empty()) return;
  if (value.is_array()) {
    for (Json& item : value) project(item, mask, relations);
    return;
  }
  if (!value.is_object()) return;
  const bool drops_others = has_local_property(mask, relations);
  for (auto at = value.begin(); at != value.end();) {
    const auto requested = mask.members.find(at.key());
    if (requested != mask.members.end()) {
      project(*at++, requested->second, {});
    } else if (drops_others || relations.contains(at.key())) {
      at = value.erase(at);
    } else {
      ++at;
    }
  }
}

/// Parses an objectMask in any of the forms "mask[a,b]", "mask.a" and "a,b".
Mask parse_mask(std::string_view text) {
  Mask read = read_mask(text);
  while (read.members.size() == 1 && read.members.begin()->first == "mask") {
    read = Mask(read.members.begin()->second);
  }
  if (const auto inner = read.members.find("mask"); inner != read.members.end()) {
    const Mask more = inner->second;
    read.members.erase(inner);
    for (const auto& [name, mask] : more.members) read.members[name] = mask;
  }
  return read;
}

std::string percent_decode(std::string_view text) {
  std::string plain;
  for (std::size_t i = 0; i < text.size(); ++i) {
    int byte = 0;
    if (text[i] == '%' && i + 2 < text.size() &&
        std::from_chars(text.data() + i + 1, text.data() + i + 3, byte, 16).ec == std::errc{}) {
      plain += static_cast<char>(byte);
      i += 2;
    } else {
      plain += text[i] == '+' ? ' ' : text[i];
    }
  }
  return plain;
}

/// Returns the text before `end`, and removes it and the delimiter from `text`.
std::string_view take_until(std::string_view& text, char end) {
  const auto at = text.find(end);
  const std::string_view front = text.substr(0, at);
  text.remove_prefix(at == std::string_view::npos ? text.size() : at + 1);
  return front;
}

void read_query(std::string_view text, Target& target) {
  while (!text.empty()) {
    std::string_view pair = take_until(text, '&');
    const std::string_view key = take_until(pair, '=');
    const std::string value = percent_decode(pair);
    if (key == "objectMask") target.mask = parse_mask(value);
    if (key == "objectFilter") target.filter = Json::parse(value, nullptr, false);
    if (key == "resultLimit") target.limit = value;
  }
}

std::string as_text(const Json& value) {
  return value.is_string() ? value.get<std::string>() : value.dump();
}

bool passes(const std::string& value, const std::string& operation) {
  const auto blank = operation.find(' ');
  const std::string sign = operation.substr(0, blank);
  const std::string rest = blank == std::string::npos ? "" : operation.substr(blank + 1);
  if (sign == "_=") return to_lower(value) == to_lower(rest);
  if (sign == "^=") return to_lower(value).starts_with(to_lower(rest));
  if (sign == "$=") return to_lower(value).ends_with(to_lower(rest));
  if (sign == "*=") return to_lower(value).find(to_lower(rest)) != std::string::npos;
  if (sign == "!=") return value != rest;
  if (operation == "is null") return value == "null";
  if (operation == "not null") return value != "null";
  return value == operation;
}

bool leaf_passes(const Json& value, const Json& leaf) {
  const std::string operation = as_text(leaf["operation"]);
  if (operation == "orderBy") return true;
  if (operation == "in") {
    for (const Json& option : leaf.value("options", Json::array())) {
      for (const Json& item : option.value("value", Json::array())) {
        if (to_lower(as_text(item)) == to_lower(as_text(value))) return true;
      }
    }
    return false;
  }
  return passes(as_text(value), operation);
}

bool tree_passes(const Json& value, const Json& filter) {
  if (filter.contains("operation")) return leaf_passes(value, filter);
  for (const auto& [name, inner] : filter.items()) {
    if (!inner.is_object()) continue;
    if (value.is_array()) {
      const bool any =
          std::ranges::any_of(value, [&](const Json& item) { return tree_passes(item, filter); });
      if (!any) return false;
      continue;
    }
    const Json member = value.is_object() && value.contains(name) ? value[name] : Json();
    if (!tree_passes(member, inner)) return false;
  }
  return true;
}

}  // namespace

Target parse_target(std::string_view address) {
  Target target;
  std::string_view path = take_until(address, '?');
  read_query(address, target);
  const auto version = path.find("/v3");
  if (version != std::string_view::npos) {
    path.remove_prefix(std::min(path.size(), path.find('/', version + 1)));
  }
  take_until(path, '/');
  for (int index = 0; !path.empty(); ++index) {
    std::string_view piece = take_until(path, '/');
    if (piece.ends_with(".json")) piece.remove_suffix(5);
    const bool digits =
        !piece.empty() && piece.find_first_not_of("0123456789") == std::string_view::npos;
    if (index == 0) {
      target.service = piece.starts_with("SoftLayer_") ? piece.substr(10) : piece;
    } else if (digits && piece.size() < 18) {
      target.id = parse_leading_integer<std::int64_t>(piece).value_or(0);
    } else if (piece.size() == 36 && index == 1) {
      target.id =
          parse_leading_integer<std::int64_t>(piece.substr(24)).value_or(0) - 100'000'000'000;
    } else {
      target.method = piece;
    }
  }
  return target;
}

bool has_local_property(const Mask& mask, const Names& relations) {
  return std::ranges::any_of(mask.members,
                             [&](const auto& item) { return !relations.contains(item.first); });
}

Names referenced_members(const Target& target, const std::string& root, const Names& relations) {
  Names names;
  if (!has_local_property(target.mask, relations)) return names;
  for (const auto& [name, mask] : target.mask.members) names.insert(name);
  if (!target.filter.is_object() || !target.filter.contains(root)) return names;
  for (const auto& [name, inner] : target.filter[root].items()) names.insert(name);
  return names;
}

Json apply_mask(Json value, const Mask& mask, const Names& relations) {
  project(value, mask, relations);
  if (mask.members.empty()) {
    for (const std::string& item : relations) value.erase(item);
  }
  return value;
}

std::vector<Json> apply_filter(std::vector<Json> all, const Json& filter, const std::string& root) {
  if (!filter.is_object() || !filter.contains(root) || !filter[root].is_object()) return all;
  std::erase_if(all, [&](const Json& item) { return !tree_passes(item, filter[root]); });
  const bool ordered = filter[root].contains("id") && filter[root]["id"].is_object() &&
                       as_text(filter[root]["id"]["operation"]) == "orderBy";
  if (ordered) {
    std::ranges::sort(all, [](const Json& a, const Json& b) { return a["id"] < b["id"]; });
  } else {
    // The order is unspecified, so choose one that exposes clients that rely on it.
    std::ranges::reverse(all);
  }
  return all;
}

}  // namespace skep::fakes::query
