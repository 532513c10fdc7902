#include "agent/workload/digests.h"

#include <fmt/format.h>

#include <algorithm>
#include <string_view>
#include <utility>

#include "agent/workload/redact.h"
#include "common/strings.h"

namespace skep::agent::workload {
namespace {

using protocol::QueryDigest;

constexpr Duration kDigestPeriod = std::chrono::minutes(5);
/// The limit of one result. Skep's default for the server's table is lower.
constexpr std::size_t kMaxDigests = 4'000;

/// The row into which a full table puts all new statements.
constexpr std::string_view kOverflowId = "other";
/// MariaDB computes no digest for a statement that a driver has prepared on the server. It keeps
/// totals for each while it is open, and for all of them together.
constexpr std::string_view kAllPreparedId = "prepared";
constexpr std::string_view kOpenPreparedPrefix = "prepared-";

/// The first row exists only if performance_schema is on. Skep's own sessions have no default
/// database, and mostly name no table, or only its own and the server's.
constexpr std::string_view kDigestsQuery = R"(
SELECT 'prepared', '', '(other server-side prepared statements)', COUNT_STAR,
    SUM_TIMER_WAIT DIV 1000000, SUM_ROWS_EXAMINED
  FROM performance_schema.events_statements_summary_global_by_event_name
  WHERE EVENT_NAME = 'statement/com/Execute'
UNION ALL (SELECT CONCAT('prepared-', LEFT(MD5(SQL_TEXT), 16)) AS id, '', MIN(LEFT(SQL_TEXT, 1024)),
    SUM(COUNT_EXECUTE), SUM(SUM_TIMER_EXECUTE) DIV 1000000, SUM(SUM_ROWS_EXAMINED)
  FROM performance_schema.prepared_statements_instances WHERE STATEMENT_NAME IS NULL
  GROUP BY id ORDER BY 5 DESC LIMIT 1000)
UNION ALL (SELECT IFNULL(LEFT(MD5(CONCAT(IFNULL(SCHEMA_NAME, ''), DIGEST)), 16), 'other'),
    SCHEMA_NAME, IFNULL(LEFT(DIGEST_TEXT, 2048), '(other statements)'), COUNT_STAR,
    SUM_TIMER_WAIT DIV 1000000, SUM_ROWS_EXAMINED
  FROM performance_schema.events_statements_summary_by_digest
  WHERE {} AND (SCHEMA_NAME IS NOT NULL OR DIGEST IS NULL
    OR (DIGEST_TEXT RLIKE '(FROM|INTO|UPDATE|TABLE|EXISTS|CALL) [^ ]+ [.] '
    AND DIGEST_TEXT NOT RLIKE '^SET|@@|`(skep(_[a-z]+)?|mysql|[a-z]+_schema)` [.]'))
  ORDER BY SUM_TIMER_WAIT DESC)
LIMIT {})";

/// The list of columns is long, and the end of a statement says more about it.
std::string without_middle(const std::string& text) {
  if (text.size() <= protocol::kMaxDigestBytes) return text;
  constexpr std::size_t kTailBytes = 300;
  const std::size_t tail = std::min(text.find(' ', text.size() - kTailBytes), text.size());
  return truncated(text, protocol::kMaxDigestBytes - kTailBytes - 4) + " ..." + text.substr(tail);
}

std::optional<QueryDigest> read_digest(const std::vector<std::string>& row) {
  if (row.size() != 6) return std::nullopt;
  const bool has_literals = row[0].starts_with(kOpenPreparedPrefix);
  QueryDigest digest{
      .id = truncated(row[0], protocol::kMaxDigestBytes),
      .database = truncated(row[1], protocol::kMaxDigestBytes),
      .text = without_middle(trim(has_literals ? redact_statement(row[2]) : row[2]))};
  parse_integer_into(row[3], digest.calls);
  parse_integer_into(row[4], digest.time_us);
  parse_integer_into(row[5], digest.rows_examined);
  return digest;
}

constexpr std::uint64_t QueryDigest::*kMeasures[]{&QueryDigest::calls, &QueryDigest::time_us,
                                                  &QueryDigest::rows_examined};

void subtract(QueryDigest& from, const QueryDigest& part) {
  for (const auto measure : kMeasures) from.*measure -= std::min(from.*measure, part.*measure);
}

}  // namespace

std::vector<std::string> DigestHistory::next_statements() const {
  if (must_reset_) {
    return {"SET wsrep_on = OFF, sql_log_bin = OFF",
            "TRUNCATE performance_schema.events_statements_summary_by_digest"};
  }
  const char* changed = read_at_ ? "LAST_SEEN > NOW() - INTERVAL 1 MINUTE" : "TRUE";
  return {fmt::format(fmt::runtime(kDigestsQuery), changed, kMaxDigests)};
}

void DigestHistory::add(const Rows& digests, Tick now) {
  if (std::exchange(must_reset_, false)) {
    for (auto& [id, total] : totals_) {
      if (!id.starts_with(kAllPreparedId)) subtract(total, QueryDigest(total));
    }
    return;
  }
  if (digests.rows.empty()) return;
  std::vector<QueryDigest> growth;
  for (const std::vector<std::string>& row : digests.rows) {
    const auto digest = read_digest(row);
    if (!digest) continue;
    QueryDigest grown{digest->id, "", "", digest->calls, digest->time_us, digest->rows_examined};
    subtract(grown, std::exchange(totals_[digest->id], *digest));
    const bool is_part = digest->id.starts_with(kOpenPreparedPrefix) && !growth.empty();
    if (is_part && growth.front().id == kAllPreparedId) subtract(growth.front(), grown);
    must_reset_ = must_reset_ || digest->id == kOverflowId;
    if (grown.calls > 0) growth.push_back(std::move(grown));
  }
  if (read_at_) intervals_.push_back({now - *read_at_, std::move(growth)});
  read_at_ = now;
  summarize();
}

void DigestHistory::summarize() {
  protocol::QueryStatistics summary;
  Digests sums;
  auto interval = intervals_.end();
  while (interval != intervals_.begin() && summary.period < kDigestPeriod) {
    summary.period += (--interval)->length;
    for (const QueryDigest& grown : interval->growth) {
      for (const auto measure : kMeasures) sums[grown.id].*measure += grown.*measure;
      summary.total_time_us += grown.time_us;
    }
  }
  intervals_.erase(intervals_.begin(), interval);
  // Totals of zero are from before a reset. Prepared statements can have any number of texts.
  std::erase_if(totals_, [&](const auto& entry) {
    const bool is_prepared = entry.first.starts_with(kOpenPreparedPrefix);
    const bool dispensable =
        entry.second.calls == 0 || (is_prepared && totals_.size() > kMaxDigests);
    return dispensable && !sums.contains(entry.first);
  });
  std::vector<QueryDigest> all;
  for (const auto& [id, sum] : sums) {
    const QueryDigest& total = totals_.at(id);
    if (sum.calls > 0)
      all.push_back({id, total.database, total.text, sum.calls, sum.time_us, sum.rows_examined});
  }
  summary.digests = protocol::top_digests(std::move(all));
  summary_ = std::move(summary);
}

}  // namespace skep::agent::workload
