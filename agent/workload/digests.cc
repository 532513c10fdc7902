#include "agent/workload/digests.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>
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
/// An interval keeps this many statements for each measure.
constexpr std::size_t kKeptDigests = 50;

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

enum DigestColumn : std::uint8_t { DigestId, DigestDatabase, DigestText, FirstMeasure };
enum DigestMeasure : std::uint8_t { Calls, TimeUs, RowsExamined };

QueryDigest describe_digest(const std::vector<std::string>& row) {
  const std::string& text = row[DigestText];
  const bool has_literals = row[DigestId].starts_with(kOpenPreparedPrefix);
  return {.id = row[DigestId],
          .database = truncated(row[DigestDatabase], protocol::kMaxDigestBytes),
          .text = without_middle(trim(has_literals ? redact_statement(text) : text))};
}

void subtract(auto& from, const auto& part) {
  for (std::size_t i = 0; i < from.size(); ++i) from[i] -= std::min(from[i], part[i]);
}

}  // namespace

std::vector<std::string> DigestHistory::next_statements() const {
  if (must_reset_) {
    return {"SET wsrep_on = OFF, sql_log_bin = OFF, tx_read_only = 0",
            "TRUNCATE performance_schema.events_statements_summary_by_digest"};
  }
  const char* changed = read_at_ ? "LAST_SEEN > NOW() - INTERVAL 1 MINUTE" : "TRUE";
  return {fmt::format(fmt::runtime(kDigestsQuery), changed, kMaxDigests)};
}

void DigestHistory::add(const Rows& digests, Tick now) {
  if (std::exchange(must_reset_, false)) {
    std::erase_if(totals_,
                  [](const auto& entry) { return !entry.first.starts_with(kAllPreparedId); });
    return;
  }
  if (digests.rows.empty()) return;
  Interval interval = measure_growth(digests, now - read_at_.value_or(now));
  if (std::exchange(read_at_, now)) intervals_.push_back(std::move(interval));
  summarize();
}

DigestHistory::Interval DigestHistory::measure_growth(const Rows& digests, Duration length) {
  struct Growth {
    const std::vector<std::string>* row;
    Measures measures;
    bool kept = false;
  };
  std::vector<Growth> all;
  std::set<std::string_view> open_statements;
  for (const std::vector<std::string>& row : digests.rows) {
    Measures grown{};
    if (row.size() != FirstMeasure + grown.size()) continue;
    const std::string& id = row[DigestId];
    if (id.size() > protocol::kMaxDigestBytes) continue;
    for (std::size_t i = 0; i < grown.size(); ++i)
      parse_integer_into(row[FirstMeasure + i], grown[i]);
    subtract(grown, std::exchange(totals_[id], grown));
    if (id.starts_with(kOpenPreparedPrefix)) {
      open_statements.insert(id);
      if (!all.empty() && all.front().row->front() == kAllPreparedId)
        subtract(all.front().measures, grown);
    }
    must_reset_ = must_reset_ || id == kOverflowId;
    if (grown[Calls] > 0) all.push_back({&row, grown});
  }
  // Prepared statements can have any number of texts.
  std::erase_if(totals_, [&](const auto& entry) {
    return totals_.size() > kMaxDigests && entry.first.starts_with(kOpenPreparedPrefix) &&
           !open_statements.contains(entry.first);
  });
  for (const DigestMeasure measure : {TimeUs, Calls, RowsExamined}) {
    std::ranges::stable_sort(all, std::greater{},
                             [&](const Growth& each) { return each.measures[measure]; });
    for (std::size_t i = 0; i < std::min(all.size(), kKeptDigests); ++i) all[i].kept = true;
  }
  Interval interval{length};
  for (const auto& [row, measures, kept] : all) {
    interval.calls += measures[Calls];
    interval.total_time_us += measures[TimeUs];
    if (!kept) continue;
    interval.growth.emplace_back(row->front(), measures);
    if (!sums_.contains(row->front())) sums_[row->front()] = describe_digest(*row);
  }
  return interval;
}

void DigestHistory::summarize() {
  protocol::QueryStatistics summary;
  std::map<std::string, QueryDigest> previous = std::exchange(sums_, {});
  for (auto& [id, sum] : previous) sum.calls = sum.time_us = sum.rows_examined = 0;
  auto interval = intervals_.end();
  while (interval != intervals_.begin() && summary.period < kDigestPeriod) {
    summary.period += (--interval)->length;
    summary.total_time_us += interval->total_time_us;
    for (const auto& [id, grown] : interval->growth) {
      sums_.insert(previous.extract(id));
      QueryDigest& sum = sums_.at(id);
      sum.calls += grown[Calls];
      sum.time_us += grown[TimeUs];
      sum.rows_examined += grown[RowsExamined];
    }
  }
  intervals_.erase(intervals_.begin(), interval);
  if (!intervals_.empty()) {
    summary.recent_calls = intervals_.back().calls;
    summary.recent_period = intervals_.back().length;
  }
  std::vector<QueryDigest> all;
  for (const auto& [id, sum] : sums_) {
    if (sum.calls > 0) all.push_back(sum);
  }
  summary.digests = protocol::top_digests(std::move(all));
  summary_ = std::move(summary);
}

}  // namespace skep::agent::workload
