// Decides what to copy of a restored database, and what to change in it first, so that the copy
// under another name neither reads nor changes the live databases.

#pragma once

#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "agent/backup/restore/table_copy.h"
#include "common/sql.h"
#include "common/units.h"

namespace skep::backup {

/// How a copy differs from the original, and the names of the objects that this concerns.
using Differences = std::map<std::string, std::set<std::string>>;

struct Extraction {
  std::string collation;  // The database's default. Empty if the database does not exist.
  std::vector<SourceTable> tables;
  Bytes size;              // Of the tables and their indexes. It is an estimate.
  std::string statements;  // To run on the scratch server before the tables are read.
  Differences differences;
};

/// Returns a query that lists the views of `database` without opening them, and the statements that
/// drop those `views`. Opening a view can call an application's function with the session's rights.
std::string view_query(std::string_view database);
std::string drop_views(std::string_view database, const std::vector<SqlRow>& views);

/// Returns queries that list the objects of `database`, as rows of kind, name and details. They
/// open views, so drop those first.
std::string extraction_queries(std::string_view database);

/// `objects` is the output of extraction_queries() and view_query(). History is left out unless the
/// member `accepts_history`, which depends on its secure_timestamp.
Extraction plan_extraction(std::string_view database, const std::vector<SqlRow>& objects,
                           bool accepts_history);

/// The difference that InsertWriter::tables_with_empty_periods() names.
inline constexpr const char* kEmptyPeriodsLeftOut =
    "Left out the history rows that were never current, in";

/// Returns a line for each kind of difference, such as "Left out the views: a, b."
std::vector<std::string> describe_differences(const Differences& differences);

}  // namespace skep::backup
