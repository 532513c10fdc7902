// Decides which tables differ between the members, and describes the result. Pure.

#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "coordinator/model/ledger/data_report.h"
#include "coordinator/render/verify.h"
#include "protocol/mariadb/tables.h"

namespace skep::coordinator::verify_data {

using protocol::Table;
using protocol::TableName;
using protocol::Tables;

/// One table on one member.
struct Reading {
  NodeId node;
  std::optional<Table> table{};  // Unset if the member does not have it.
  std::uint64_t rows = 0;
  std::uint64_t checksum = 0;
};

/// Returns whether both lack the table, or have the same columns and rows.
bool has_same_content(const Reading& a, const Reading& b);

/// One table on all members, which always have the same order.
using Readings = std::vector<Reading>;

enum class TableVerdict : std::uint8_t {
  Inconclusive,
  Equal,
  Different,
  Dropped,         // On all members, since the comparison began. It may have been renamed.
  ReplacedByView,  // Likewise.
};

/// Judges a table by its readings in this snapshot and in the `previous` one, which may be empty.
TableVerdict compare(const Readings& current, const Readings& previous);

struct TableResult {
  TableVerdict verdict = TableVerdict::Inconclusive;
  Readings readings{};
  int attempts = 0;
  std::string error{};  // Why the last attempt could not read the table, if so.
};

struct Comparison {
  std::int64_t seqno = -1;  // Of the first snapshot.
  std::map<TableName, TableResult> tables{};
};

/// Returns the groups of members that agree about all the tables that differ.
DataReport make_report(const Comparison& comparison);

/// Returns a passed check for all equal tables, a skipped one for all that were dropped, and a
/// failed one for each other table.
std::vector<VerifyCheck> describe(const Comparison& comparison);

}  // namespace skep::coordinator::verify_data
