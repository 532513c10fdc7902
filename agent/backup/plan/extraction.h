// Decides what to change in a restored database, so that a copy of it under another name neither
// reads nor changes the live databases.

#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "common/sql.h"
#include "common/units.h"

namespace skep::backup {

struct Extraction {
  std::string collation;  // The database's default. Empty if the database does not exist.
  std::uint64_t tables = 0;
  Bytes size;                      // Of the tables and their indexes. It is an estimate.
  std::string statements;          // To run on the scratch server before the dump.
  std::vector<std::string> notes;  // What the copy lacks.
  /// To run between the dumps of the definitions and of the rows. MariaDB prints only six digits of
  /// a FLOAT, but a DOUBLE with the same value is exact.
  std::string widen_floats;
};

/// Returns a query that lists the views of `database` without opening them, and the statements that
/// drop those `views`. Opening a view can call an application's function with the session's rights.
std::string view_query(std::string_view database);
std::string drop_views(std::string_view database, const std::vector<SqlRow>& views);

/// Returns queries that list the objects of `database`, as rows of kind, name and detail. They
/// open views, so drop those first.
std::string extraction_queries(std::string_view database);

/// `objects` is the output of extraction_queries() and view_query().
Extraction plan_extraction(std::string_view database, const std::vector<SqlRow>& objects);

}  // namespace skep::backup
