#include "coordinator/import/dump/definitions.h"

#include "common/sql.h"
#include "common/strings.h"

namespace skep::coordinator::dump {
namespace {

/// Returns the index of the first token of each item in the parenthesized list at `open`.
std::vector<std::size_t> list_items(const Tokens& tokens, std::size_t open) {
  std::vector<std::size_t> items;
  for (std::size_t i = open; tokens.is(i, {"(", ","}); i = tokens.end_of_item(i + 1))
    items.push_back(i + 1);
  return items;
}

/// MyISAM and Aria count separately for each prefix of a composite key, which InnoDB cannot do.
bool has_grouped_auto_increment(const Tokens& tokens, std::size_t body) {
  std::string column;
  std::vector<std::string> leading_columns;
  for (const std::size_t item : list_items(tokens, body)) {
    const std::size_t end = tokens.end_of_item(item);
    if (tokens.is(item, {"PRIMARY", "UNIQUE", "KEY", "INDEX", "CONSTRAINT"})) {
      leading_columns.push_back(to_lower(tokens[tokens.find(item, {"("}) + 1].value));
    } else if (tokens.find(item, {"AUTO_INCREMENT"}) < end &&
               tokens.find(item, {"KEY", "UNIQUE"}) >= end) {
      column = to_lower(tokens[item].value);
    }
  }
  return !column.empty() && !contains(leading_columns, column);
}

/// Returns whether InnoDB can replace the engine. Others, such as MERGE, store no rows themselves.
bool stores_rows(const std::string& engine) {
  const std::vector<std::string> engines{"myisam", "aria",    "memory", "heap",
                                         "csv",    "archive", "tokudb", "rocksdb"};
  return contains(engines, to_lower(engine));
}

}  // namespace

Result<std::string> convert_to_innodb(Tokens& tokens, std::size_t body) {
  const bool has_columns = tokens.is(body, {"("});
  const std::size_t options = has_columns ? tokens.end_of_item(body + 1) : body;
  const std::size_t query = tokens.find(body, {"SELECT"});
  const std::size_t partitions = tokens.find(body, {"PARTITION"});
  std::string previous;
  for (std::size_t i = options; i < query; ++i) {
    if (tokens[i].depth > 0 && i < partitions) continue;
    const bool assigns = tokens.is(i + 1, {"="});
    const std::size_t value = i + (assigns ? 2 : 1);
    if (tokens.is(i, {"ENGINE"}) && to_lower(tokens[value].value) != "innodb") {
      const std::string& engine = tokens[value].value;
      if (stores_rows(engine)) {
        previous = engine;
        tokens.replace(value, value, "InnoDB");
      } else if (assigns || has_columns) {  // Otherwise "engine" is the name of a column.
        return Error{Code::Invalid, "Galera cannot replicate the engine " + engine};
      }
    } else if ((assigns && tokens.is(i, {"TRANSACTIONAL", "PAGE_CHECKSUM"})) ||
               (tokens.is(i, {"ROW_FORMAT"}) && tokens.is(value, {"FIXED", "PAGE"}))) {
      tokens.replace(tokens.is(i - 1, {","}) ? i - 1 : i, value, "");
    } else if (assigns && tokens.is(i, {"DIRECTORY"}) && tokens.is(i - 1, {"DATA", "INDEX"})) {
      tokens.replace(i - 1, value, "");
    }
  }
  if (!previous.empty() && has_grouped_auto_increment(tokens, body))
    return Error{Code::Invalid, "InnoDB needs a key that starts with the AUTO_INCREMENT column"};
  return previous;
}

bool disable_sequence_cache(Tokens& tokens, std::size_t body) {
  const std::size_t increment = tokens.skip(tokens.find(body, {"INCREMENT"}) + 1, {"BY", "="});
  const std::size_t cache = tokens.find(body, {"CACHE", "NOCACHE"});
  if (tokens.is(increment, {"0"}) || tokens.is(cache, {"NOCACHE"})) return false;
  if (cache < tokens.size()) {
    tokens.replace(cache, tokens.skip(cache + 1, {"="}), "NOCACHE");
  } else {
    tokens.replace(body - 1, body - 1, quote_identifier(tokens[body - 1].value) + " NOCACHE");
  }
  return true;
}

std::vector<std::string> column_names(const Tokens& tokens, std::size_t body) {
  std::vector<std::string> names;
  for (const std::size_t item : list_items(tokens, body))
    names.push_back(to_lower(tokens[item].value));
  return names;
}

}  // namespace skep::coordinator::dump
