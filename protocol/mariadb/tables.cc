#include "protocol/mariadb/tables.h"

#include <fmt/format.h>

#include <algorithm>
#include <string_view>

#include "common/strings.h"

namespace skep::protocol {
namespace {

constexpr const char* kIsComparedSchema =
    "BINARY TABLE_SCHEMA NOT IN"
    " ('information_schema', 'performance_schema', 'mysql', 'sys', 'skep_verify')";
constexpr const char* kStoresRows =
    "TABLE_TYPE IN ('BASE TABLE', 'SYSTEM VERSIONED')"
    " AND IFNULL(ENGINE, '') IN ('InnoDB', 'MyISAM', 'Aria', 'ARCHIVE', 'CSV', 'ROCKSDB', '')";

/// See make_portable().
constexpr const char* kPortableFloat = "floating point";

/// Returns whether values keep their order in a user variable. ENUM values, for example, do not.
bool can_delimit_chunks(const std::string& type) {
  return contains({"tinyint", "smallint", "mediumint", "int", "bigint", "decimal", "char",
                   "varchar", "binary", "varbinary", "date", "datetime", "timestamp", "uuid"},
                  type);
}

/// Returns an expression that is short, never NULL, and different for each value of the column.
std::string encode_column(const Column& column) {
  std::string value = quote_identifier(column.name);
  // A FLOAT prints with only six digits.
  if (column.type == "float") value = "CAST(" + value + " AS DOUBLE)";
  // A point has the bits of its coordinates. The sum turns -0, which MariaDB does not keep, into 0.
  if (column.type == kPortableFloat) value = "POINT(" + value + " + 0e0, 0)";
  // Any other value could be longer than max_allowed_packet.
  if (!can_delimit_chunks(column.type)) value = "MD5(" + value + ")";
  return "QUOTE(CAST(" + value + " AS BINARY))";
}

/// Returns the condition that a row's key is greater than `values`, which are SQL expressions.
std::string key_is_after(const Table& table, const std::vector<std::string>& values,
                         std::size_t part = 0) {
  const std::string column = quote_identifier(table.key[part]);
  if (part + 1 == table.key.size()) return fmt::format("({} > {})", column, values[part]);
  return fmt::format("({0} > {1} OR {0} = {1} AND {2})", column, values[part],
                     key_is_after(table, values, part + 1));
}

bool is_binary_key(const Table& table, std::size_t part) {
  return std::ranges::find(table.columns, table.key[part], &Column::name)->type.ends_with("binary");
}

/// Returns an expression for the key in @end0, @end1 and so on: "x3132,x616263" for (12, 'abc').
std::string encode_position(const Table& table) {
  std::vector<std::string> parts;
  for (std::size_t i = 0; i < table.key.size(); ++i) {
    parts.push_back(fmt::format("CONCAT('x', HEX(CONVERT(@end{} USING {})))", i,
                                is_binary_key(table, i) ? "binary" : "utf8mb4"));
  }
  return parts.empty() ? "''" : "IF(@end0 IS NULL, '', CONCAT_WS(',', " + join(parts, ", ") + "))";
}

/// Returns a literal for each column of the key, or none if `position` does not fit the table.
std::vector<std::string> decode_position(const Table& table, const std::string& position) {
  std::vector<std::string> values = split(position, ',');
  if (values.size() != table.key.size()) return {};
  for (std::size_t i = 0; i < values.size(); ++i) {
    if (!values[i].starts_with('x') ||
        values[i].find_first_not_of("0123456789ABCDEF", 1) != std::string::npos)
      return {};
    values[i] = fmt::format("{} X'{}'", is_binary_key(table, i) ? "_binary" : "_utf8mb4",
                            values[i].substr(1));
  }
  return values;
}

void add_key_column(Table& table, const std::string& name, const std::string& position) {
  const auto column = std::ranges::find(table.columns, name, &Column::name);
  const bool is_next = position == std::to_string(table.key.size() + 1);
  if (is_next && column != table.columns.end() && can_delimit_chunks(column->type))
    table.key.push_back(name);
}

}  // namespace

std::string qualified_name(const TableName& name) {
  return quote_identifier(name.database) + "." + quote_identifier(name.table);
}

std::string base_table_sql(const TableName& name) {
  return qualified_name(name) + " USE INDEX ()";
}

std::string list_tables_sql(const std::optional<TableName>& only) {
  const std::string condition =
      only ? fmt::format("TABLE_SCHEMA = {} AND TABLE_NAME = {}", quote_string(only->database),
                         quote_string(only->table))
           : kIsComparedSchema;
  return fmt::format(
      R"(
SELECT 'table', TABLE_SCHEMA, TABLE_NAME, ENGINE, CREATE_TIME, TABLE_ROWS
  FROM information_schema.TABLES WHERE {0} AND {1};
SELECT 'view', TABLE_SCHEMA, TABLE_NAME, '', '', '' FROM information_schema.TABLES
  WHERE {0} AND TABLE_TYPE = 'VIEW';
SELECT 'column', TABLE_SCHEMA, TABLE_NAME, COLUMN_NAME, DATA_TYPE, ''
  FROM information_schema.COLUMNS WHERE {0} AND IFNULL(GENERATION_EXPRESSION, '') = ''
  ORDER BY ORDINAL_POSITION;
SELECT 'key', TABLE_SCHEMA, TABLE_NAME, COLUMN_NAME, SEQ_IN_INDEX, ''
  FROM information_schema.STATISTICS WHERE {0} AND INDEX_NAME = 'PRIMARY' AND INDEX_TYPE = 'BTREE'
  AND SUB_PART IS NULL AND COLLATION = 'A' ORDER BY SEQ_IN_INDEX;
)",
      condition, kStoresRows);
}

std::string list_names_sql(const TableName& after, std::size_t window, std::int64_t changed_since) {
  const auto follows = [](const std::string& database, const std::string& table) {
    return fmt::format(
        "(BINARY TABLE_SCHEMA > {0} OR BINARY TABLE_SCHEMA = {0} AND BINARY TABLE_NAME > {1})",
        database, table);
  };
  // CREATE_TIME is that of the definition's file. Reading it opens the table in its engine.
  const std::string changed =
      changed_since == 0 ? ""
                         : fmt::format(" AND UNIX_TIMESTAMP(CREATE_TIME) >= {}", changed_since);
  // The server checks the conditions on names before it opens a table.
  return fmt::format(
      R"(
SET @last_database = '', @last_table = '', @beyond = 0;
SELECT TABLE_SCHEMA, TABLE_NAME, COUNT(*) OVER () - {window}
  INTO @last_database, @last_table, @beyond {source} {order} LIMIT {last}, 1;
SELECT TABLE_SCHEMA, TABLE_NAME {source} AND (@beyond = 0 OR NOT {is_beyond}) AND {wanted} {order};
SELECT @last_database, @last_table, @beyond)",
      fmt::arg("source",
               fmt::format("FROM information_schema.TABLES WHERE {} AND {}", kIsComparedSchema,
                           follows(quote_string(after.database), quote_string(after.table)))),
      fmt::arg("order", "ORDER BY BINARY TABLE_SCHEMA, BINARY TABLE_NAME"),
      fmt::arg("window", window), fmt::arg("last", window - 1),
      fmt::arg("is_beyond", follows("@last_database", "@last_table")),
      fmt::arg("wanted", kStoresRows + changed));
}

Tables parse_tables(const std::vector<SqlRow>& rows) {
  Tables tables;
  for (const SqlRow& row : rows) {
    if (row.size() != 6) continue;
    const TableName name{row[1], row[2]};
    if (row[0] == "table")
      tables[name] = {row[3], row[4], parse_integer<std::uint64_t>(row[5]).value_or(0)};
    const auto table = tables.find(name);
    if (table == tables.end()) continue;
    if (row[0] == "column") table->second.columns.push_back({row[3], row[4]});
    if (row[0] == "key") add_key_column(table->second, row[3], row[4]);
  }
  return tables;
}

void make_portable(Table& table) {
  for (Column& column : table.columns) {
    if (column.type == "float" || column.type == "double") column.type = kPortableFloat;
    if (column.type == "geomcollection") column.type = "geometrycollection";
  }
}

std::set<TableName> parse_views(const std::vector<SqlRow>& rows) {
  std::set<TableName> views;
  for (const SqlRow& row : rows) {
    if (row.size() == 6 && row[0] == "view") views.insert({row[1], row[2]});
  }
  return views;
}

Chunk select_chunk(const TableName& name, const Table& table, bool first, std::uint64_t size,
                   const std::string& start) {
  if (table.key.empty()) return {"SET @end0 = NULL;\n", base_table_sql(name)};
  Chunk chunk;
  std::vector<std::string> key;
  std::vector<std::string> after;
  std::vector<std::string> end;
  for (const std::string& column : table.key) {
    chunk.prepare += fmt::format("SET @start{0} = @end{0}; ", key.size());
    after.push_back(fmt::format("@start{}", key.size()));
    end.push_back(fmt::format("@end{}", key.size()));
    key.push_back(quote_identifier(column));
  }
  if (first) after = decode_position(table, start);
  chunk.source = qualified_name(name) + " FORCE INDEX (PRIMARY) WHERE " +
                 (after.empty() ? "TRUE" : key_is_after(table, after));
  chunk.prepare +=
      fmt::format("SET @end0 = NULL;\nSELECT {0} INTO {1} FROM {2} ORDER BY {0} LIMIT {3}, 1;\n",
                  join(key, ", "), join(end, ", "), chunk.source, size - 1);
  chunk.source += " AND (@end0 IS NULL OR NOT " + key_is_after(table, end) + ")";
  return chunk;
}

std::string checksum_chunk_sql(const TableName& name, const Table& table, bool first,
                               std::uint64_t size, const std::string& start) {
  const Chunk chunk = select_chunk(name, table, first, size, start);
  std::string values = "''";
  for (const Column& column : table.columns) values += ", " + encode_column(column);
  return fmt::format(
      "{}SELECT {}, COUNT(*), IFNULL(SUM(CAST(CONV(LEFT(MD5(CONCAT_WS(',', {})), 16), 16, 10)"
      " AS UNSIGNED)), 0) % 18446744073709551616 FROM {};\n",
      chunk.prepare, encode_position(table), values, chunk.source);
}

std::uint64_t next_chunk_size(std::uint64_t size, Duration took) {
  constexpr Duration kChunkDuration{250};
  constexpr std::uint64_t kMaxChunkRows = 1'000'000;
  return std::clamp(took < kChunkDuration ? size * 2 : size / 2, kMinChunkRows, kMaxChunkRows);
}

Result<TableName> parse_table_name(const std::string& text) {
  const std::size_t dot = text.find('.');
  if (dot == 0 || dot == std::string::npos || dot + 1 == text.size())
    return Error{Code::Invalid, "expected DATABASE.TABLE, such as shop.orders"};
  return TableName{text.substr(0, dot), text.substr(dot + 1)};
}

std::string printable_name(const TableName& table) {
  std::string name = to_string(table);
  std::ranges::replace_if(
      name, [](unsigned char c) { return c < ' ' || c == 0x7f; }, '?');
  return name;
}

}  // namespace skep::protocol
