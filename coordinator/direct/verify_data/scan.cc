#include "coordinator/direct/verify_data/scan.h"

#include <fmt/format.h>

#include <algorithm>
#include <thread>
#include <utility>

#include "common/strings.h"

namespace skep::coordinator::verify_data {
namespace {

/// For one table, and for consecutive snapshots that fail.
constexpr int kMaxAttempts = 3;
/// Table::altered_at has whole seconds.
constexpr Duration kSnapshotInterval{1'000};
constexpr std::uint64_t kMinChunkRows = 1'000;
constexpr std::uint64_t kMaxChunkRows = 1'000'000;
/// The chunk size adapts so that a chunk takes about this long.
constexpr Duration kChunkDuration{250};
constexpr Duration kMaxRest{10'000};
/// A table without a key is a single chunk.
constexpr Duration kReadTimeout = std::chrono::hours(6);

bool is_pending(const TableResult& result) {
  return result.verdict == TableVerdict::Inconclusive && result.attempts < kMaxAttempts;
}

/// Adds the result of checksum_chunk_sql() to `reading`. Returns whether more chunks follow.
Result<bool> add_chunk(const std::vector<SqlRow>& result, Reading& reading) {
  std::uint64_t rows = 0;
  std::uint64_t checksum = 0;
  if (result.size() != 1 || result[0].size() != 3 || !parse_integer_into(result[0][1], rows) ||
      !parse_integer_into(result[0][2], checksum)) {
    return Error{Code::Corrupt, reading.node.value + " returned no checksum"};
  }
  reading.rows += rows;
  reading.checksum += checksum;
  return result[0][0] == "0";
}

/// Compares pending tables in a new snapshot. A table that cannot be read ends the snapshot.
Result<void> scan_snapshot(const std::vector<Member>& members, Comparison& comparison,
                           const OnProgress& on_progress) {
  ASSIGN_OR_RETURN(auto snapshot, take_snapshot(members));
  std::vector<Tables> tables;
  for (const auto& rows : snapshot.listings) tables.push_back(protocol::parse_tables(rows));
  if (comparison.seqno < 0) {
    comparison.seqno = snapshot.seqno;
    for (const Tables& listed : tables) {
      for (const auto& [name, table] : listed) comparison.tables.try_emplace(name);
    }
  }

  const std::set<TableName> views = protocol::parse_views(snapshot.listings.front());
  std::size_t number = 0;
  for (auto& [name, result] : comparison.tables) {
    const std::string title = fmt::format("Comparing {} (table {} of {}): ", to_string(name),
                                          ++number, comparison.tables.size());
    if (!is_pending(result)) continue;
    Readings readings = empty_readings(members, tables, name);
    ++result.attempts;
    const auto read = read_table(snapshot.readers, name, readings, Pace::Half,
                                 [&](const std::string& rows) { on_progress(title + rows); });
    result.error = read ? "" : read.error().message;
    if (!read) break;
    result.verdict = compare(readings, result.readings);
    if (result.verdict == TableVerdict::Dropped && views.contains(name))
      result.verdict = TableVerdict::ReplacedByView;
    result.readings = std::move(readings);
  }
  return {};
}

}  // namespace

Readings empty_readings(const std::vector<Member>& members, const std::vector<Tables>& tables,
                        const TableName& name) {
  Readings readings;
  for (std::size_t i = 0; i < members.size(); ++i) {
    readings.push_back({members[i].name});
    if (tables[i].contains(name)) readings.back().table = tables[i].at(name);
  }
  return readings;
}

Result<void> read_table(Sessions& readers, const TableName& name, Readings& readings, Pace pace,
                        const OnProgress& on_progress) {
  std::vector<std::size_t> unfinished;
  for (std::size_t i = 0; i < readings.size(); ++i) {
    if (readings[i].table) unfinished.push_back(i);
  }
  for (std::uint64_t size = kMinChunkRows, chunk = 0; !unfinished.empty(); ++chunk) {
    const Reading& shown = readings[unfinished.front()];
    on_progress(fmt::format("{} of about {} rows", shown.rows,
                            std::max(shown.rows, shown.table->estimated_rows)));
    const Tick started = SystemClock().now().tick;
    for (const std::size_t i : unfinished) {
      const std::string sql = checksum_chunk_sql(name, *readings[i].table, chunk == 0, size);
      RETURN_IF_ERROR(readers.send(i, sql));
    }
    ASSIGN_OR_RETURN(const auto results, readers.query(kReleaseTables, kReadTimeout));
    for (const std::size_t i : std::exchange(unfinished, {})) {
      ASSIGN_OR_RETURN(const auto more, add_chunk(results[i], readings[i]));
      if (more) unfinished.push_back(i);
    }
    const Duration took = SystemClock().now().tick - started;
    size = std::clamp(took < kChunkDuration ? size * 2 : size / 2, kMinChunkRows, kMaxChunkRows);
    if (pace == Pace::Half) std::this_thread::sleep_for(std::min(took, kMaxRest));
  }
  return {};
}

Result<Comparison> scan(const std::vector<Member>& members, const OnProgress& on_progress) {
  Comparison comparison;
  Result<void> scanned;
  for (int failures = 0; failures < kMaxAttempts; failures = scanned ? 0 : failures + 1) {
    scanned = scan_snapshot(members, comparison, on_progress);
    const bool pending = std::ranges::any_of(
        comparison.tables, [](const auto& entry) { return is_pending(entry.second); });
    if (scanned && !pending) return comparison;
    std::this_thread::sleep_for(kSnapshotInterval);
  }
  if (comparison.seqno < 0) return std::move(scanned).error();
  for (auto& [name, result] : comparison.tables) {
    if (is_pending(result)) result.error = scanned.error().message;
  }
  return comparison;
}

}  // namespace skep::coordinator::verify_data
