// Compares the tables of the source with those of every member.

#pragma once

#include <cstdint>
#include <functional>
#include <set>
#include <string>
#include <vector>

#include "coordinator/import/live/snapshots.h"
#include "protocol/spec/checksums.h"

namespace skep::coordinator::live_import {

struct Compared {
  std::uint64_t tables = 0;
  std::uint64_t rows = 0;
};

/// One table on one server.
struct Reading {
  NodeId server;
  protocol::TableChecksum table{};
};

/// Says how the members differ from the source, whose reading is the first. Returns "" if they do
/// not. Pure.
std::string difference_from_source(const std::vector<Reading>& readings);

struct ComparisonRequest {
  std::function<Result<Snapshots>()> open_snapshots;
  /// If so, the snapshots are renewed every few minutes, so that no server keeps old rows for long.
  /// A table that differs or cannot be read is also read again, because a snapshot does not cover
  /// DDL.
  bool is_source_in_use = false;
  std::set<std::string> databases{};     // A member must have no other tables in these.
  std::set<protocol::TableName> only{};  // If empty, all tables are compared.
};

/// Fails with Reason::ImportDataDiffers, naming the tables.
Result<Compared> compare_with_source(const ComparisonRequest& request,
                                     const OnProgress& on_progress);

}  // namespace skep::coordinator::live_import
