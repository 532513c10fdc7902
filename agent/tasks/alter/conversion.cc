#include "agent/tasks/alter/conversion.h"

#include <algorithm>
#include <array>
#include <string>
#include <utility>
#include <vector>

#include "common/strings.h"

namespace skep::agent::tasks::alter {
namespace {

/// A column type such as "decimal(10,2) unsigned".
struct Type {
  explicit Type(const std::string& text)
      : name(text.substr(0, text.find_first_of("( "))),
        is_unsigned(text.find("unsigned", text.rfind(')') + 1) != std::string::npos) {
    const std::vector<std::string> sizes = split(text_between(text, "(", ")"), ',');
    if (!sizes.empty()) parse_integer_into(sizes[0], length);
    if (sizes.size() > 1) parse_integer_into(sizes[1], scale);
  }

  /// Returns the size of an integer in bytes, or 0 for any other type.
  int integer_size() const {
    constexpr auto kSizes = std::to_array<std::pair<std::string_view, int>>(
        {{"tinyint", 1}, {"smallint", 2}, {"mediumint", 3}, {"int", 4}, {"bigint", 8}});
    const auto* found = std::ranges::find(kSizes, name, &decltype(kSizes)::value_type::first);
    return found == kSizes.end() ? 0 : found->second;
  }
  bool is_exact_number() const { return integer_size() > 0 || name == "decimal"; }
  bool is_date_and_time() const { return name == "datetime" || name == "timestamp"; }
  bool is_list() const { return name == "enum" || name == "set"; }
  /// These two are of variable length, unlike CHAR and BINARY.
  bool is_text() const { return name == "varchar" || name.ends_with("text"); }
  bool is_blob() const { return name == "varbinary" || name.ends_with("blob"); }

  std::string name;
  bool is_unsigned;
  int length = 0;  // Of a time: the number of decimals.
  int scale = 0;
};

/// The length of a TEXT type is in bytes, of which a character can then take four.
bool holds_all_text(const Column& from, const Column& to) {
  const bool from_counts_bytes = Type(from.type).name.ends_with("text");
  const bool to_counts_bytes = Type(to.type).name.ends_with("text");
  const bool same_unit = from_counts_bytes && from.character_set() == to.character_set();
  const bool may_grow = to_counts_bytes && !same_unit && Type(to.type).name != "longtext";
  return to.max_length >= (may_grow ? 4 : 1) * from.max_length;
}

/// Takes "enum('a','it''s')". The quotes within a label stay doubled.
std::vector<std::string> labels_of(const Column& column) {
  std::vector<std::string> labels;
  bool is_quoted = false;
  for (const char c : column.type) {
    if (!is_quoted && (c == '(' || c == ',')) {
      labels.emplace_back();
    } else if (c == '\'' || is_quoted) {
      labels.back() += c;
    }
    if (c == '\'') is_quoted = !is_quoted;
  }
  return labels;
}

bool is_widening(const Column& from, const Column& to) {
  const Type a(from.type);
  const Type b(to.type);
  if (from.character_set() != to.character_set() && to.character_set() != "utf8mb4") return false;
  if (a.integer_size() > 0 && b.integer_size() > 0) {
    return a.is_unsigned == b.is_unsigned ? b.integer_size() >= a.integer_size()
                                          : a.is_unsigned && b.integer_size() > a.integer_size();
  }
  if ((a.is_text() || a.name == "char") && b.is_text()) return holds_all_text(from, to);
  if (a.is_blob() && b.is_blob()) return to.max_length >= from.max_length;
  if (from.type == to.type) return true;
  if (a.name != b.name || a.is_unsigned != b.is_unsigned) return false;
  if (a.name == "decimal") return b.scale >= a.scale && b.length - b.scale >= a.length - a.scale;
  if (contains({"datetime", "timestamp", "time", "char"}, a.name)) return b.length >= a.length;
  return a.is_list() && to.type.starts_with(from.type.substr(0, from.type.size() - 1) + ",");
}

/// A value whose label is gone is refused, unless it matches another label: one that its collation
/// takes for equal, or the one whose position it spells. A SET is read in the order of its labels.
bool are_labels_checked(const Column& from, const Column& to) {
  std::vector<std::string> old_labels = labels_of(from);
  std::vector<std::string> new_labels = labels_of(to);
  const auto is_removed = [&](const std::string& label) { return !contains(new_labels, label); };
  const auto is_added = [&](const std::string& label) { return !contains(old_labels, label); };
  const auto may_be_position = [&](const std::string& label) {
    return is_removed(label) && label.find_first_not_of("'0123456789+- ") == std::string::npos;
  };
  const bool may_match_another =
      from.collation != to.collation || std::ranges::any_of(new_labels, is_added);
  if (std::ranges::any_of(old_labels, is_removed) && may_match_another) return false;
  if (std::ranges::any_of(old_labels, may_be_position)) return false;
  std::erase_if(old_labels, is_removed);
  std::erase_if(new_labels, is_added);
  return Type(to.type).name == "enum" || old_labels == new_labels;
}

/// Strict mode refuses a character that the new column lacks, and a string that is too long.
bool is_string_checked(const Column& from, const Column& to) {
  const Type a(from.type);
  const Type b(to.type);
  // Other character sets give some characters the code of a similar one.
  const bool keeps_characters = from.character_set() == to.character_set() ||
                                to.character_set().starts_with("utf") ||
                                to.character_set() == "latin1" || to.character_set() == "ascii";
  if (!keeps_characters) return false;
  if (b.is_list()) return a.name == b.name && are_labels_checked(from, to);
  if (a.is_blob()) {
    return b.is_text() && to.character_set().starts_with("utf8") &&
           to.max_length >= from.max_length;
  }
  return a.is_exact_number() || a.is_date_and_time() || a.is_list() || a.is_text() ||
         contains({"char", "date", "time", "uuid", "inet4", "inet6"}, a.name);
}

/// Strict mode refuses a value that is out of range, but rounds one that is too precise. It also
/// accepts many spellings of a number or a time, so nothing is converted from a string.
bool is_checked(const Column& from, const Column& to) {
  const Type a(from.type);
  const Type b(to.type);
  if (!to.collation.empty()) return is_string_checked(from, to);
  if (b.is_blob()) {
    const bool is_sent_as_stored = a.is_text() && from.character_set().starts_with("utf8");
    return a.is_blob() || a.name == "binary" || is_sent_as_stored;
  }
  if (b.is_exact_number()) return (a.is_exact_number() && b.scale >= a.scale) || a.name == "year";
  if (b.is_date_and_time())
    return (a.is_date_and_time() && b.length >= a.length) || a.name == "date";
  return a.name == "bit" && b.name == "bit";
}

/// White space that does not fit is no error, and a CHAR column has no trailing spaces at all.
bool may_trim(const Column& from, const Column& to) {
  const Type a(from.type);
  const bool is_text_to_text = (a.is_text() || a.name == "char") && !to.collation.empty();
  return is_text_to_text && (Type(to.type).name == "char" || !holds_all_text(from, to));
}

}  // namespace

Conversion classify_conversion(const Column& from, const Column& to) {
  const bool rejects_null = from.nullable && !to.nullable;
  // Instead of refusing NULL, such a column takes the current time.
  if (rejects_null && Type(to.type).name == "timestamp") return Conversion::Lossy;
  if (is_widening(from, to)) return rejects_null ? Conversion::Checked : Conversion::Widening;
  if (!is_checked(from, to)) return Conversion::Lossy;
  return may_trim(from, to) ? Conversion::Trimming : Conversion::Checked;
}

}  // namespace skep::agent::tasks::alter
