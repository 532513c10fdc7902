// Builds the catalog from the output of `restic snapshots --json`.

#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "agent/backup/catalog/catalog.h"
#include "common/result.h"

namespace skep::backup {

/// Sorts `records`, and joins each backup with its stream. Adding records never takes a backup out
/// of the result, nor changes its stream or its position.
Catalog make_catalog(std::vector<Record> records);

/// Parses one snapshot at a time, because an append-only repository can have very many.
class CatalogParser {
 public:
  /// Takes the next piece of output. Fails with Code::Corrupt if it is not a list of snapshots.
  Result<void> add(std::string_view bytes);

  Catalog finish() &&;

 private:
  Result<void> add_snapshot(std::string_view text);

  std::string object_;  // The snapshot that is being read.
  int depth_ = 0;
  bool in_string_ = false;
  bool escaped_ = false;
  std::vector<Record> records_;
  std::vector<SnapshotId> unreadable_;
};

}  // namespace skep::backup
