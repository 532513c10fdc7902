#include "agent/backup/binlog/statement.h"

#include <algorithm>

#include "agent/backup/binlog/search.h"
#include "common/strings.h"

namespace skep::backup::binlog {
namespace {

constexpr std::size_t kMaxExcerptBytes = 200;

/// Removes the comments that tools put before a statement, but not those that are executed.
std::string_view without_leading_comments(std::string_view text) {
  while (true) {
    text.remove_prefix(std::min(text.find_first_not_of(kWhitespace), text.size()));
    const bool is_block =
        text.starts_with("/*") && !text.starts_with("/*!") && !text.starts_with("/*M!");
    if (!is_block && !text.starts_with('#') && !text.starts_with("--")) return text;
    const std::string_view close = is_block ? "*/" : "\n";
    const std::size_t end = text.find(close, is_block ? 2 : 1);
    if (end == std::string_view::npos) return {};
    text.remove_prefix(end + close.size());
  }
}

/// Returns the words in lower case. Quotes and dots belong to a word, so a name is no keyword.
std::vector<std::string> statement_words(std::string_view statement, std::size_t max_bytes) {
  std::string text = to_lower(without_leading_comments(statement).substr(0, max_bytes));
  std::ranges::replace_if(
      text, [](char c) { return !is_letter_digit_or("_$.`'\"", c); }, ' ');
  return split_fields(text);
}

/// Returns the first two words, which are empty if there are fewer.
std::pair<std::string, std::string> verb_and_object(std::string_view statement) {
  std::vector<std::string> words = statement_words(statement, kMaxExcerptBytes);
  words.resize(2);
  return {words[0], words[1]};
}

}  // namespace

std::string statement_excerpt(std::string_view statement) {
  const std::string_view text = without_leading_comments(statement);
  const std::string start = truncated(text, kMaxExcerptBytes);
  const std::size_t literal = std::min(start.find_first_of("'\""), start.find("0x"));
  if (literal != std::string::npos) {
    return printable_statement(start.substr(0, literal) + "<hidden>");
  }
  return printable_statement(start.size() < text.size() ? start + "..." : start);
}

bool is_maintenance(std::string_view statement) {
  const std::string verb = verb_and_object(statement).first;
  return verb == "analyze" || verb == "optimize" || verb == "flush";
}

bool is_rename_table(std::string_view statement) {
  const auto [verb, object] = verb_and_object(statement);
  return verb == "rename" && object.starts_with("table");
}

bool changes_current_account(std::string_view statement) {
  const auto [verb, object] = verb_and_object(statement);
  if (verb != "grant" && verb != "revoke" && object != "user" && object != "role") return false;
  const std::vector<std::string> words = statement_words(statement, statement.size());
  return contains(words, "current_user") || contains(words, "current_role");
}

}  // namespace skep::backup::binlog
