// Compares the definitions of the source and of the cluster, without reading any row.

#pragma once

#include <set>
#include <string>
#include <vector>

#include "coordinator/import/live/member.h"

namespace skep::coordinator::live_import {

/// One line for each table, column, key, view and stored program, in words that are the same for
/// all versions of MariaDB and MySQL. Each is "DATABASE\tKIND DESCRIPTION".
using Outline = std::set<std::string>;

Result<Outline> read_source_outline(SqlSession& source);
Result<Outline> read_member_outline(const Member& member);

/// Describes what the cluster lacks, and the tables and columns that only it has in one of
/// `databases`. An operator may add indexes, views and stored programs. Pure.
std::vector<std::string> outline_differences(const Outline& source, const Outline& cluster,
                                             const std::set<std::string>& databases);

}  // namespace skep::coordinator::live_import
