// Finds the tables that somebody has written in the cluster itself, instead of on the source.

#pragma once

#include <optional>
#include <set>
#include <string>

#include "coordinator/import/live/member.h"
#include "protocol/mariadb/gtid.h"
#include "protocol/mariadb/tables.h"

namespace skep::coordinator::live_import {

struct LocalWrites {
  std::set<std::string> tables{};      // Those with changed rows, as in SQL: `shop`.`orders`.
  std::set<std::string> statements{};  // The lines of all DDL. That includes what MySQL has sent.

  /// Pure. For DDL, it is enough that it has the name of the table.
  bool may_have_changed(const protocol::TableName& name) const;
};

/// Reads a member's binary logs after the cluster's GTID `own`. Returns nullopt if no member still
/// has all of them.
Result<std::optional<LocalWrites>> find_local_writes(const Members& members,
                                                     const protocol::Gtid& own);

}  // namespace skep::coordinator::live_import
