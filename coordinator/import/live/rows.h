// The SQL that copies the rows of a table exactly. mariadb-dump would round FLOAT values. Pure.

#pragma once

#include <string>

#include "common/result.h"
#include "protocol/mariadb/tables.h"

namespace skep::coordinator::live_import {

/// Selects two fields for each column: whether it is NULL, and its value. The session must have
/// character_set_results = binary.
std::string select_rows_sql(const protocol::TableName& name, const protocol::Table& table);

/// Returns "INSERT INTO ... VALUES ".
std::string insert_prefix(const protocol::TableName& name, const protocol::Table& table);

/// Returns "(...)" for a row of select_rows_sql(). Fails with Code::Corrupt for any other row.
Result<std::string> row_literal(const protocol::Table& table, const SqlRow& row);

}  // namespace skep::coordinator::live_import
