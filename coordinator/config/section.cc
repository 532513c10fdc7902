#include "coordinator/config/section.h"

#include <algorithm>
#include <tuple>

#include "common/check.h"
#include "common/strings.h"
#include "coordinator/config/period.h"
#include "coordinator/config/spelling.h"

namespace skep::coordinator::config {
namespace {

const Tree kEmptyTree;

const char* describe_kind(Tree::Kind kind) {
  switch (kind) {
    case Tree::Kind::Null:
      return "an empty value";
    case Tree::Kind::Scalar:
      return "a single value";
    case Tree::Kind::List:
      return "a list";
    case Tree::Kind::Map:
      return "a map";
  }
  return "";
}

std::string join_alternatives(const std::vector<std::string>& choices) {
  std::string all;
  for (const std::string& text : choices) {
    if (!all.empty()) all += &text == &choices.back() ? " or " : ", ";
    all += text;
  }
  return all;
}

}  // namespace

std::vector<Diagnostic> Diagnostics::sorted() const {
  std::vector<Diagnostic> sorted = list_;
  std::ranges::stable_sort(sorted, [](const Diagnostic& a, const Diagnostic& b) {
    return std::tie(a.file, a.line, a.column) < std::tie(b.file, b.line, b.column);
  });
  return sorted;
}

Section::Section(Diagnostics& errors, const Tree& tree, std::string path)
    : errors_(errors), tree_(tree), path_(std::move(path)) {
  if (tree_.kind == Tree::Kind::Null || tree_.kind == Tree::Kind::Map) return;
  errors_.add(tree_.location, path_.empty() ? "the file" : path_,
              std::string("expected `key: value` lines but found ") + describe_kind(tree_.kind));
}

std::string Section::full_key(const std::string& key) const {
  if (path_.empty()) return key;
  return key.empty() ? path_ : path_ + "." + key;
}

const Tree* Section::find(const std::string& key) {
  const bool already_known = std::ranges::find(known_keys_, key) != known_keys_.end();
  if (!already_known) known_keys_.push_back(key);
  const Entry* first = nullptr;
  for (const Entry& entry : tree_.entries) {
    if (entry.key != key) continue;
    if (first != nullptr) {
      if (already_known) continue;
      errors_.add(
          entry.location, full_key(key),
          "duplicate key; it is already set on line " + std::to_string(first->location.line));
      continue;
    }
    first = &entry;
  }
  return first == nullptr || first->value.empty() ? nullptr : &first->value;
}

Section Section::section(const std::string& key) {
  const Tree* value = find(key);
  return {errors_, value == nullptr ? kEmptyTree : *value, full_key(key)};
}

bool Section::read_scalar(const Tree& value, const std::string& key, std::string& out) {
  if (value.kind != Tree::Kind::Scalar) {
    errors_.add(value.location, key,
                std::string("expected a single value but found ") + describe_kind(value.kind));
    return false;
  }
  const auto unprintable = [](char c) { return static_cast<unsigned char>(c) < 0x20 || c == 0x7f; };
  if (std::ranges::any_of(value.text, unprintable)) {
    errors_.add(value.location, key, "must not contain a line break or control character");
    return false;
  }
  out = value.text;
  return true;
}

void Section::read_declared(const Settings& settings, const std::string& parent) {
  for (const Setting& setting : settings) {
    const bool has_member = !std::holds_alternative<std::monostate>(setting.member);
    if (has_member && parent_key(setting.key) == (parent.empty() ? path_ : parent))
      read_member(setting);
  }
}

void Section::read_member(const Setting& setting) {
  const std::string key = last_key(setting.key);
  const Member& member = setting.member;
  switch (setting.type) {
    case Type::Flag: {
      bool flag = std::get<IntegerPointer>(member).get() != 0;
      read_bool(key, flag);
      return std::get<IntegerPointer>(member).set(flag);
    }
    case Type::Number:
      return read_number(key, setting.range, std::get<IntegerPointer>(member));
    case Type::Choice:
      return read_choice(key, to_strings(setting.choices),
                         [&](std::size_t index) { std::get<IntegerPointer>(member).set(index); });
    case Type::Text:
      return read_string(key, *std::get<std::string*>(member));
    case Type::Image:
      return read_image(key, *std::get<std::string*>(member));
    case Type::Size:
      return read_bytes(key, Bytes{setting.range.min}, *std::get<Bytes*>(member));
    case Type::Period:
    case Type::Timeout:
      return read_duration(setting, *std::get<Duration*>(member));
    case Type::List:
    case Type::Command:
      return read_strings(key, *std::get<std::vector<std::string>*>(member));
    default:
      CHECK(false, "a setting of this type needs a hand-written reader instead of a member");
  }
}

std::string Section::read_choice(const Settings& settings, const std::string& key) {
  const auto setting = std::ranges::find_if(
      settings, [&](const Setting& each) { return each.key == full_key(key); });
  CHECK(setting != settings.end(), "the key is not declared");
  std::size_t chosen = 0;
  read_choice(key, to_strings(setting->choices), [&](std::size_t index) { chosen = index; });
  return setting->choices.at(chosen);
}

void Section::read_duration(const Setting& setting, Duration& out) {
  const std::string key = last_key(setting.key);
  const Tree* value = find(key);
  std::string text;
  if (value == nullptr || !read_scalar(*value, full_key(key), text)) return;
  const auto parsed = setting.type == Type::Timeout ? parse_timeout(text) : parse_period(text);
  if (parsed >= Duration(setting.range.min) && parsed <= Duration(setting.range.max)) {
    out = *parsed;
    return;
  }
  const std::string examples = join_alternatives(to_strings(setting.examples));
  add_error(*value, key,
            "\"" + text + "\" is not a time from " + range_of_durations(setting) +
                (examples.empty() ? "" : ", such as " + examples));
}

void Section::read_image(const std::string& key, std::string& out) {
  const Tree* value = find(key);
  std::string text;
  if (value == nullptr || !read_scalar(*value, full_key(key), text)) return;
  const bool valid = !text.empty() && !text.starts_with('-') &&
                     text.find_first_of(" \t'\"\\$") == std::string::npos;
  if (valid) {
    out = text;
  } else {
    add_error(*value, key, "\"" + text + "\" is not an image name such as skep/mariadb:11.8");
  }
}

void Section::read_string(const std::string& key, std::string& out) {
  if (const Tree* value = find(key)) read_scalar(*value, full_key(key), out);
}

void Section::read_bool(const std::string& key, bool& out) {
  const Tree* value = find(key);
  std::string text;
  if (value == nullptr || !read_scalar(*value, full_key(key), text)) return;
  if (text == "true" || text == "false") {
    out = text == "true";
  } else {
    add_error(*value, key, "\"" + text + "\" is not valid; use true or false");
  }
}

void Section::read_number(const std::string& key, Range range, IntegerPointer out) {
  const auto [min, max] = range;
  const Tree* value = find(key);
  std::string text;
  if (value == nullptr || !read_scalar(*value, full_key(key), text)) return;
  std::uint64_t parsed = 0;
  if (!parse_integer_into(text, parsed) || parsed < min || parsed > max) {
    add_error(*value, key,
              "\"" + text + "\" is not a whole number between " + std::to_string(min) + " and " +
                  std::to_string(max));
    return;
  }
  out.set(parsed);
}

void Section::read_bytes(const std::string& key, Bytes min, Bytes& out) {
  const Tree* value = find(key);
  std::string text;
  if (value == nullptr || !read_scalar(*value, full_key(key), text)) return;
  const auto parsed = parse_bytes(text);
  if (!parsed) {
    add_error(*value, key, parsed.error().message);
  } else if (*parsed < min) {
    add_error(*value, key, text + " is too small; the minimum is " + format_bytes(min));
  } else {
    out = *parsed;
  }
}

void Section::read_strings(const std::string& key, std::vector<std::string>& out) {
  const Tree* value = find(key);
  if (value == nullptr) return;
  if (value->kind != Tree::Kind::List) {
    add_error(
        *value, key,
        std::string("expected a list such as [a, b] but found ") + describe_kind(value->kind));
    return;
  }
  std::vector<std::string> all;
  for (std::size_t i = 0; i < value->items.size(); ++i) {
    std::string text;
    if (read_scalar(value->items[i], full_key(key) + "[" + std::to_string(i) + "]", text)) {
      all.push_back(std::move(text));
    }
  }
  out = std::move(all);
}

void Section::read_choice(const std::string& key, const std::vector<std::string>& choices,
                          const std::function<void(std::size_t)>& set) {
  const Tree* value = find(key);
  std::string text;
  if (value == nullptr || !read_scalar(*value, full_key(key), text)) return;
  const auto found = std::ranges::find(choices, text);
  if (found != choices.end()) {
    set(static_cast<std::size_t>(found - choices.begin()));
    return;
  }
  const auto suggestion = closest_match(text, choices);
  add_error(
      *value, key,
      "\"" + text + "\" is not valid; " +
          (suggestion ? "did you mean " + *suggestion + "?" : "use " + join_alternatives(choices)));
}

void Section::report_unknown_keys() {
  for (const Entry& entry : tree_.entries) {
    if (std::ranges::find(known_keys_, entry.key) != known_keys_.end()) continue;
    const auto suggestion = closest_match(entry.key, known_keys_);
    std::vector<std::string> all = known_keys_;
    std::ranges::sort(all);
    errors_.add(entry.location, full_key(entry.key),
                suggestion ? "unknown key; did you mean " + *suggestion + "?"
                           : "unknown key; expected " + join_alternatives(all));
  }
}

}  // namespace skep::coordinator::config
