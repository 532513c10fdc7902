#include "agent/backup/binlog/search.h"

#include <algorithm>
#include <array>

#include "common/strings.h"

namespace skep::backup::binlog {
namespace {

constexpr std::size_t kMaxShownStatementBytes = 500;
constexpr std::size_t kMaxShownTables = 10;

constexpr std::array<std::string_view, 8> kSecretKeywords{
    "identified", "passw", "pwd", "secret", "crypt", "connection", "md5(", "sha2("};

/// Replaces each run of spaces and control characters with one space.
std::string single_spaced(std::string_view text) {
  std::string line;
  for (const char c : text) {
    const auto byte = static_cast<unsigned char>(c);
    const bool is_c1_control = line.ends_with('\xc2') && byte >= 0x80 && byte < 0xa0;
    if (is_c1_control) line.pop_back();
    if (byte > ' ' && byte != 0x7f && !is_c1_control) {
      line += c;
    } else if (!line.ends_with(' ')) {
      line += ' ';
    }
  }
  return trim(line);
}

std::string comparable(std::string_view text) {
  std::string lower = to_lower(text);
  std::erase(lower, '`');
  return lower;
}

}  // namespace

std::string printable_statement(std::string_view statement) {
  std::string line = single_spaced(statement);
  const std::string lower = to_lower(line);
  std::size_t first = std::string::npos;
  for (const std::string_view keyword : kSecretKeywords) {
    const std::size_t at = lower.find(keyword);
    if (at != std::string::npos) first = std::min(first, at + keyword.size());
  }
  // "=" covers a keyword within a string, as in 'UID=app;PWD=...'.
  const std::size_t value = line.find_first_of("'\"=", first);
  if (value == std::string::npos) return line;
  return line.substr(0, line[value] == '=' ? value + 1 : value) + "<hidden>";
}

TransactionSearch::TransactionSearch(std::string_view text)
    : needle_(comparable(single_spaced(text))) {}

void TransactionSearch::add(const Event& event) {
  if (event.type == EventType::Gtid) {
    found_ = {};
    matched_ = false;
  }
  if (event.type == EventType::Query) add_statement(decode_query(event));
  if (event.type == EventType::AnnotateRows) add_statement({.database = {}, .text = event.body});
  if (event.type == EventType::TableMap) add_table(decode_table_map(event));
}

std::optional<protocol::ArchivedEvent> TransactionSearch::match() const {
  return matched_ ? std::optional(found_) : std::nullopt;
}

void TransactionSearch::add_statement(const Statement& statement) {
  if (matched_) return;
  const std::string text = printable_statement(statement.text);
  found_.statement = truncated(text, kMaxShownStatementBytes);
  if (found_.statement.size() < text.size()) found_.statement += "...";
  found_.database = single_spaced(statement.database);

  const std::string haystack = comparable(text);
  matched_ = contains(haystack, needle_);
  // The server logs DROP TABLE shop.orders without "shop." if that is the default database.
  const std::string prefix = comparable(found_.database) + ".";
  const std::size_t at = needle_.find(prefix);
  if (matched_ || found_.database.empty() || at == std::string::npos) return;
  matched_ = contains(" " + haystack, " " + std::string(needle_).erase(at, prefix.size()));
}

void TransactionSearch::add_table(const TableName& name) {
  const std::string table = single_spaced(name.database) + "." + single_spaced(name.table);
  matched_ = matched_ || contains(comparable(table), needle_);
  if (found_.tables.size() < kMaxShownTables && !contains(found_.tables, table)) {
    found_.tables.push_back(table);
  }
}

}  // namespace skep::backup::binlog
