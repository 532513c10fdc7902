// Reads privileges from the three forms in which grant tables store them.

#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "coordinator/import/dump/system_rows.h"

namespace skep::coordinator::dump {

/// Names as GRANT accepts them, such as "SELECT" and "GRANT OPTION".
using Privileges = std::vector<std::string>;

/// Reads the "access" value of mysql.global_priv.
Privileges privileges_from_bits(std::uint64_t access);

/// Reads the Y/N columns of mysql.user or mysql.db.
Privileges privileges_from_columns(const SystemRow& row);

/// Reads a SET column such as mysql.tables_priv.Table_priv. Leaves out unknown names.
Privileges privileges_from_set(const std::string& value);

}  // namespace skep::coordinator::dump
