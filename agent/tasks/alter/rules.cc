#include "agent/tasks/alter/rules.h"

#include <algorithm>
#include <cctype>
#include <map>

#include "agent/tasks/alter/conversion.h"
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

/// Returns the columns that `change` drops or renames, each with its new name or "". The
/// definitions do not show which column a new name belongs to.
std::map<std::string, std::string> vacated_names(std::string_view change) {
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
  std::map<std::string, std::string> names;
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
    const std::string new_name = verb == "drop" ? "" : take_name();
    if (new_name != name) names[name] = new_name;
  }
  return names;
}

/// Returns the old column whose values `name` has after the change, or none if it is new. If the
/// text does not tell, because of an unusual name, returns all that it could be.
std::map<std::string, Column> sources_of(const std::string& name, std::string_view change,
                                         const Definition& before, const Definition& after) {
  if (before.columns.contains(name)) return {*before.columns.find(name)};
  const std::map<std::string, std::string> vacated = vacated_names(change);
  std::map<std::string, Column> sources;
  for (const auto& [old_name, column] : before.columns) {
    if (after.columns.contains(old_name)) continue;
    const auto renamed = vacated.find(old_name);
    const bool is_understood = renamed != vacated.end() &&
                               (renamed->second.empty() || after.columns.contains(renamed->second));
    if (!is_understood || renamed->second == name) sources[old_name] = column;
  }
  return sources;
}

std::string object_to_new_values(const std::string& name, const Column& column,
                                 const std::map<std::string, Column>& sources) {
  const auto counts = [](const auto& source) { return source.second.is_auto_increment(); };
  if (column.is_auto_increment() && (sources.empty() || !std::ranges::all_of(sources, counts)))
    return "each member could number the rows differently in a new AUTO_INCREMENT column";
  for (const auto& [old_name, source] : sources) {
    if (column.is_generated() && !source.is_generated())
      return "MariaDB would replace the values of " + name + " with generated ones";
    if (!column.is_generated() && classify_conversion(source, column) == Conversion::Lossy)
      return "MariaDB could silently round or otherwise change the values of " + name;
  }
  return "";
}

/// Returns whether the default is missing or a literal, as information_schema prints them.
bool is_constant(const std::string& default_value) {
  const std::vector<std::string> words = words_of(default_value);
  return std::ranges::all_of(words, [](const std::string& word) {
    return contains({"?", "null", "-", ".", "b", "x"}, word);
  });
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
    } else if (classify_conversion(old->second, column) != Conversion::Widening) {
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
  if (after.type != before.type) return "it would become a " + to_lower(after.type);
  for (const auto& [name, new_name] : vacated_names(change)) {
    if (before.columns.contains(name) && after.columns.contains(name))
      return "the name " + name + " would pass to another column. Make that two changes";
  }
  for (const auto& [name, column] : after.columns) {
    std::string objection =
        object_to_new_values(name, column, sources_of(name, change, before, after));
    if (!objection.empty()) return objection;
  }
  return "";
}

std::string object_to_statement(std::string_view change, const Definition& before,
                                const Definition& after) {
  const bool adds = contains(words_of(change), "add");
  for (const auto& [name, column] : after.columns) {
    if (!before.columns.contains(name) && adds && !is_constant(column.default_value))
      return "each member would compute other values for " + name;
  }
  return "";
}

std::vector<std::string> trimmed_columns(std::string_view change, const Definition& before,
                                         const Definition& after) {
  std::vector<std::string> names;
  for (const auto& [name, column] : after.columns) {
    for (const auto& [old_name, source] : sources_of(name, change, before, after)) {
      if (classify_conversion(source, column) == Conversion::Trimming) names.push_back(old_name);
    }
  }
  return names;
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
