#include "agent/tasks/alter/rules.h"

#include <algorithm>
#include <array>
#include <cctype>
#include <utility>

#include "agent/workload/redact.h"
#include "common/strings.h"

namespace skep::agent::tasks::alter {
namespace {

/// Returns the words and punctuation of `sql` in lower case. A quoted name keeps its first
/// backtick.
std::vector<std::string> words_of(std::string_view sql) {
  const std::string text = to_lower(workload::redact_statement(sql));
  const auto is_in_word = [](unsigned char c) {
    return std::isalnum(c) != 0 || c >= 0x80 || c == '_' || c == '$';
  };
  std::vector<std::string> words;
  for (auto next = text.begin(); next != text.end();) {
    const auto start = next++;
    if (*start == '`') next = std::find(next, text.end(), '`');
    if (is_in_word(static_cast<unsigned char>(*start)))
      next = std::find_if_not(next, text.end(), is_in_word);
    const std::string word(start, next);
    if (*start == '`' && next != text.end()) ++next;
    if (*start == '`' && start != text.begin() && start[-1] == '`') {
      words.back() += word;  // A doubled backtick within a name.
    } else if (!is_blank(word)) {
      words.push_back(word);
    }
  }
  return words;
}

/// Returns the columns that `change` drops or renames. The definitions do not show that if another
/// column then takes the name.
std::vector<std::string> vacated_names(std::string_view change) {
  const std::vector<std::string> words = words_of(change);
  std::size_t at = 0;
  const auto accept = [&](std::string_view word) {
    return at < words.size() && words[at] == word && ++at != 0;
  };
  const auto take_name = [&] {
    std::string name;
    accept(".");
    do {
      name = at < words.size() ? words[at++] : "";
    } while (accept("."));
    return name.substr(name.starts_with('`') ? 1 : 0);
  };
  std::vector<std::string> names;
  while (at < words.size()) {
    const std::string& verb = words[at++];
    if (!contains({"drop", "change", "rename"}, verb)) continue;
    if (accept("key") || accept("index") || accept("primary") || accept("constraint") ||
        accept("default"))
      continue;
    accept("column");
    if (accept("if")) accept("exists");
    const std::string name = take_name();
    accept("to");
    if (verb == "drop" || take_name() != name) names.push_back(name);
  }
  return names;
}

/// Returns whether the default is missing or a literal, as information_schema prints them.
bool is_constant(const std::string& default_value) {
  const std::vector<std::string> words = words_of(default_value);
  return std::ranges::all_of(words, [](const std::string& word) {
    return contains({"?", "null", "-", ".", "b", "x"}, word);
  });
}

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
  bool is_text() const { return name == "varchar" || name.ends_with("text"); }
  bool is_date_and_time() const { return name == "datetime" || name == "timestamp"; }
  bool is_blob() const { return name == "varbinary" || name.ends_with("blob"); }

  std::string name;
  bool is_unsigned;
  int length = 0;
  int scale = 0;
};

std::string character_set(const Column& column) {
  return column.collation.substr(0, column.collation.find('_'));
}

/// The length of a TEXT type is in bytes, of which a character can then take four.
bool holds_all_strings(const Column& from, const Column& to) {
  if (character_set(from) == character_set(to)) {
    const bool changes_unit = Type(from.type).name == "varchar" && Type(to.type).name != "varchar";
    return to.max_length >= (changes_unit ? 4 : 1) * from.max_length;
  }
  const bool counts_characters =
      Type(to.type).name == "varchar" || Type(to.type).name == "longtext";
  return character_set(to) == "utf8mb4" &&
         to.max_length >= (counts_characters ? 1 : 4) * from.max_length;
}

/// Returns whether `to` can store every value of `from`. In doubt, it cannot.
bool holds_all_values(const Column& from, const Column& to) {
  if (from.nullable && !to.nullable) return false;
  if (from.type == to.type && character_set(from) == character_set(to)) return true;
  const Type a(from.type);
  const Type b(to.type);
  if (a.integer_size() > 0 && b.integer_size() > 0) {
    return a.is_unsigned == b.is_unsigned ? b.integer_size() >= a.integer_size()
                                          : a.is_unsigned && b.integer_size() > a.integer_size();
  }
  if ((a.is_text() || a.name == "char") && b.is_text()) return holds_all_strings(from, to);
  if (a.is_blob() && b.is_blob()) return to.max_length >= from.max_length;
  if (a.name != b.name || a.is_unsigned != b.is_unsigned) return false;
  if (a.name == "decimal") return b.scale >= a.scale && b.length - b.scale >= a.length - a.scale;
  if (contains({"datetime", "timestamp", "time"}, a.name)) return b.length >= a.length;
  if (character_set(from) != character_set(to) && character_set(to) != "utf8mb4") return false;
  if (a.name == "char") return b.length >= a.length;
  const std::string values = from.type.substr(0, from.type.size() - 1);
  return (a.name == "enum" || a.name == "set") &&
         (to.type == from.type || to.type.starts_with(values + ","));
}

/// Strict mode refuses a value that is too large or too long, but rounds one that is too precise.
bool may_round(const Column& from, const Column& to) {
  const Type a(from.type);
  const Type b(to.type);
  if (from.type == to.type || (a.name == "float" && to.type == "double")) return false;
  if (a.name == "decimal" && b.name == "decimal") return b.scale < a.scale;
  if (a.is_date_and_time() && b.is_date_and_time()) return b.length < a.length;
  if (a.name == "time" && b.name == "time") return b.length < a.length;
  const bool has_fraction =
      contains({"decimal", "float", "double", "datetime", "timestamp", "time"}, a.name);
  return (has_fraction && !b.is_text()) || b.name == "float" || b.name == "double";
}

/// The tool takes names from its arguments and from SHOW CREATE TABLE, and mistakes some others.
bool is_plain_name(const std::string& name) {
  return std::ranges::all_of(name, [](unsigned char c) {
    return std::isalnum(c) != 0 || c == '_' || c == '$' || c == '-';
  });
}

bool is_in_unique_key(const std::string& column, const Definition& table) {
  return std::ranges::any_of(
      table.unique_keys, [&](const std::string& key) { return contains(key, "`" + column + "`"); });
}

std::string object_to_copied_columns(const Definition& before, const Definition& after) {
  const bool drops_column = std::ranges::any_of(
      before.columns, [&](const auto& entry) { return !after.columns.contains(entry.first); });
  for (const auto& [name, column] : after.columns) {
    const auto old = before.columns.find(name);
    if (old == before.columns.end()) {
      if (drops_column)
        return "a copy would lose the values of a renamed column. Change one at a time";
      if (!column.nullable && column.default_value.empty() && !column.is_generated())
        return "the new column " + name +
               " needs a DEFAULT for the rows that are written meanwhile";
    } else if (old->second.is_generated() != column.is_generated()) {
      return "a copy would lose the values of " + name + ", which starts or stops being generated";
    } else if (!holds_all_values(old->second, column)) {
      return "a copy would silently change the values that no longer fit into " + name;
    } else if (is_in_unique_key(name, after) &&
               (old->second.collation != column.collation || column.is_generated())) {
      return "a copy would drop rows if values of the unique column " + name + " became equal";
    }
  }
  return "";
}

}  // namespace

std::string object_to_text(std::string_view change) {
  const std::vector<std::string> words = words_of(change);
  if (words.empty()) return "the change is empty";
  if (workload::redact_statement(change).ends_with("...") || contains(words, ";") ||
      contains(change, "/*!") || contains(change, "/*M!")) {
    return "the change must be part of one statement, with no executable comment or escaped quote";
  }
  for (std::size_t i = 0; i < words.size(); ++i) {
    const std::string& word = words[i];
    const std::string next = i + 1 < words.size() ? words[i + 1] : "";
    const bool begins_clause = i == 0 || words[i - 1] == ",";
    if (begins_clause && (word == "algorithm" || word == "lock") && next != "," && next != ")")
      return "Skep chooses ALGORITHM and LOCK itself";
    if (word == "rename" && !contains({"column", "index", "key"}, next))
      return "it does not rename tables. RENAME TABLE is quick";
    if (word == "foreign" || word == "references") return "it does not change foreign keys";
    if (contains({"partition", "partitioning", "tablespace", "versioning"}, word))
      return "a change of partitions, tablespaces or versioning can drop rows";
  }
  return "";
}

std::string object_to_any_method(std::string_view change, const Definition& before,
                                 const Definition& after) {
  if (after.engine != "InnoDB") return "Galera replicates only InnoDB tables";
  if (after.primary_key.empty() && !before.primary_key.empty()) return "Galera needs a primary key";
  for (const std::string& name : vacated_names(change)) {
    if (before.columns.contains(name) && after.columns.contains(name))
      return "the name " + name + " would pass to another column. Make that two changes";
  }
  for (const auto& [name, column] : after.columns) {
    const auto old = before.columns.find(name);
    if (old != before.columns.end() && !column.is_generated() && may_round(old->second, column))
      return "MariaDB would silently round the values of " + name;
  }
  const auto counts = [](const auto& entry) {
    return contains(entry.second.extra, "auto_increment");
  };
  const auto counter = std::ranges::find_if(after.columns, counts);
  if (counter == after.columns.end()) return "";
  const auto old = before.columns.find(counter->first);
  const bool is_renamed = old == before.columns.end() &&
                          before.columns.size() == after.columns.size() &&
                          std::ranges::any_of(before.columns, counts);
  if (is_renamed || (old != before.columns.end() && counts(*old))) return "";
  return "each member could number the rows differently in a new AUTO_INCREMENT column";
}

std::string object_to_statement(std::string_view change, const Definition& before,
                                const Definition& after) {
  const bool adds = contains(words_of(change), "add");
  for (const auto& [name, column] : after.columns) {
    const auto old = before.columns.find(name);
    const bool is_new = old == before.columns.end();
    const bool fills_nulls =
        !is_new && old->second.nullable && !column.nullable && column.type.starts_with("timestamp");
    if (fills_nulls || (is_new && adds && !is_constant(column.default_value)))
      return "each member would compute other values for " + name;
  }
  return "";
}

std::string object_to_copy(const protocol::TableName& table, const Definition& before,
                           const Definition& after) {
  const auto is_plain = [](const auto& entry) { return is_plain_name(entry.first); };
  if (!is_plain_name(table.database + table.table) ||
      !std::ranges::all_of(before.columns, is_plain))
    return "a copy needs database, table and column names of only letters, digits and \"_$-\"";
  if (before.type != "BASE TABLE") return "a copy would lose the history of its rows";
  if (before.primary_key.empty() || after.primary_key != before.primary_key)
    return "a copy needs a primary key that stays the same";
  if (!before.foreign_keys.empty())
    return "a copy would break the foreign key " + *before.foreign_keys.begin();
  if (!before.triggers.empty())
    return "a copy would lose the trigger " + before.triggers.begin()->first;
  if (!std::ranges::includes(before.unique_keys, after.unique_keys))
    return "a copy would silently drop the rows that are duplicates under the new unique key";
  for (const std::string& check : after.checks) {
    // The type JSON brings this check, and a new column has no value that fails it.
    const std::string column = text_between(check, "json_valid(`", "`)");
    const bool is_new_json =
        check == "json_valid(`" + column + "`)" && !before.columns.contains(to_lower(column));
    if (!before.checks.contains(check) && !is_new_json)
      return "a copy would silently drop the rows that fail the new check";
  }
  return object_to_copied_columns(before, after);
}

}  // namespace skep::agent::tasks::alter
