#include "coordinator/import/live/checksums.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>
#include <vector>

#include "common/explanation.h"
#include "common/machine_name.h"
#include "common/reasons/commands.h"
#include "common/strings.h"

namespace skep::coordinator::live_import {
namespace {

constexpr std::size_t kMaxDifferences = 20;
constexpr Duration kSnapshotLifetime{300'000};
constexpr int kMaxReadsOfTable = 3;

/// Returns the source's tables, and those that members have in the imported databases.
std::set<protocol::TableName> tables_to_compare(const Snapshots& snapshots,
                                                const ComparisonRequest& request) {
  if (!request.only.empty()) return request.only;
  std::set<std::string> databases = request.databases;
  for (const auto& [name, table] : snapshots.front().tables) databases.insert(name.database);
  std::set<protocol::TableName> names;
  for (const Snapshot& snapshot : snapshots) {
    for (const auto& [name, table] : snapshot.tables) {
      if (databases.contains(name.database)) names.insert(name);
    }
  }
  return names;
}

/// All servers read the same table at the same time.
class TableReader {
 public:
  explicit TableReader(const ComparisonRequest& request) : request_(request) {}

  const Snapshots& snapshots() const { return snapshots_; }

  Result<void> renew_snapshots() {
    snapshots_.clear();
    ASSIGN_OR_RETURN(snapshots_, request_.open_snapshots());
    opened_at_ = SystemClock().now().tick;
    return {};
  }

  Result<std::vector<Reading>> read(const protocol::TableName& name,
                                    const OnProgress& on_progress) {
    if (are_snapshots_old()) RETURN_IF_ERROR(renew_snapshots());
    std::vector<Reading> readings;
    std::vector<Cursor> cursors;
    for (const Snapshot& snapshot : snapshots_) {
      readings.push_back({snapshot.server});
      if (!snapshot.tables.contains(name)) continue;
      readings.back().table = protocol::empty_checksum(name, snapshot.tables.at(name));
      cursors.push_back({readings.size() - 1, snapshot.tables.at(name)});
    }
    for (std::uint64_t size = protocol::kMinChunkRows; !cursors.empty();) {
      const std::uint64_t rows = readings[cursors.front().server].table.rows;
      RETURN_IF_ERROR(on_progress(fmt::format(
          "{} of about {} rows", rows, std::max(rows, cursors.front().table.estimated_rows))));
      if (are_snapshots_old() && are_at_same_key(readings)) {
        RETURN_IF_ERROR(renew_snapshots());
        for (Cursor& cursor : cursors) cursor.is_new = true;
      }
      const Tick started = SystemClock().now().tick;
      RETURN_IF_ERROR(read_chunk(name, size, cursors, readings));
      size = protocol::next_chunk_size(size, SystemClock().now().tick - started);
    }
    return readings;
  }

 private:
  /// A server that has more rows to read.
  struct Cursor {
    std::size_t server;
    protocol::Table table;
    bool is_new = true;  // Its session has no position in the table yet.
  };

  bool are_snapshots_old() const {
    return request_.is_source_in_use && SystemClock().now().tick - opened_at_ > kSnapshotLifetime;
  }

  /// MySQL and MariaDB may sort a key differently. Each row must be read in the same snapshot on
  /// all servers.
  static bool are_at_same_key(const std::vector<Reading>& readings) {
    return std::ranges::all_of(readings, [&](const Reading& reading) {
      const protocol::TableChecksum& source = readings.front().table;
      return reading.table.end == source.end && reading.table.checksum == source.checksum;
    });
  }

  Result<void> read_chunk(const protocol::TableName& name, std::uint64_t size,
                          std::vector<Cursor>& cursors, std::vector<Reading>& readings) const {
    for (const Cursor& cursor : cursors) {
      RETURN_IF_ERROR(snapshots_[cursor.server].reader->send(
          protocol::checksum_chunk_sql(name, cursor.table, cursor.is_new, size,
                                       readings[cursor.server].table.end) +
          protocol::kReleaseTables));
    }
    for (Cursor& cursor : std::exchange(cursors, {})) {
      const Snapshot& snapshot = snapshots_[cursor.server];
      auto result = snapshot.reader->receive(kLongTimeout);
      if (!result) return std::move(result).error().within(snapshot.server.value);
      ASSIGN_OR_RETURN(const bool more,
                       protocol::add_chunk(*result, readings[cursor.server].table));
      cursor.is_new = false;
      if (more) cursors.push_back(std::move(cursor));
    }
    return {};
  }

  const ComparisonRequest& request_;
  Snapshots snapshots_;
  Tick opened_at_{};
};

Result<std::vector<Reading>> read_until_decided(TableReader& reader,
                                                const protocol::TableName& name,
                                                const OnProgress& on_progress) {
  bool has_differed = false;
  for (int reads = 1;; ++reads) {
    auto readings = reader.read(name, on_progress);
    if (readings &&
        (difference_from_source(*readings).empty() || std::exchange(has_differed, true)))
      return readings;
    // An error with a reason is not that of a statement.
    if (!readings && (reads >= kMaxReadsOfTable || readings.error().reason != Reason::None))
      return readings;
    RETURN_IF_ERROR(reader.renew_snapshots());
  }
}

std::string describe_reading(const Reading& reading) {
  const bool exists = reading.table.kind == protocol::TableKind::Table;
  return configured_name(reading.server).value + ": " +
         (exists ? plural(reading.table.rows, "row") : "no such table");
}

}  // namespace

std::string difference_from_source(const std::vector<Reading>& readings) {
  const protocol::TableChecksum& source = readings.front().table;
  std::vector<std::string> parts;
  for (const Reading& reading : readings) {
    const protocol::TableChecksum& table = reading.table;
    if (has_same_content(source, table)) continue;
    parts.push_back(describe_reading(reading));
    if (source.kind != table.kind || source.rows != table.rows) continue;
    parts.back() += source.columns == table.columns ? ", other values" : ", other columns";
  }
  return parts.empty() ? "" : describe_reading(readings.front()) + "; " + join(parts, "; ");
}

Result<Compared> compare_with_source(const ComparisonRequest& request,
                                     const OnProgress& on_progress) {
  TableReader reader(request);
  RETURN_IF_ERROR(reader.renew_snapshots());
  Compared compared;
  std::vector<std::string> differences;
  const auto names = tables_to_compare(reader.snapshots(), request);
  for (const auto& name : names) {
    const std::string title = fmt::format("Comparing {} (table {} of {}): ", to_string(name),
                                          ++compared.tables, names.size());
    const auto report = [&](const std::string& rows) { return on_progress(title + rows); };
    auto readings = request.is_source_in_use ? read_until_decided(reader, name, report)
                                             : reader.read(name, report);
    if (!readings) return std::move(readings).error().within("cannot compare " + to_string(name));
    compared.rows += readings->front().table.rows;
    if (const std::string text = difference_from_source(*readings); !text.empty())
      differences.push_back(to_string(name) + " (" + text + ")");
    if (differences.size() == kMaxDifferences) break;
  }
  if (differences.empty()) return compared;
  return refusal(Reason::ImportDataDiffers,
                 "the checksums differ, so the cluster keeps following the source",
                 {"Somebody wrote to these tables in the cluster, or on the source with "
                  "sql_log_bin = 0.",
                  std::move(differences),
                  {"Correct the tables in the cluster, and repeat the command.",
                   "Or keep using the source, and start over after `skep import abort`."}});
}

}  // namespace skep::coordinator::live_import
