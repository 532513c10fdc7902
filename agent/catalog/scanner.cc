#include "agent/catalog/scanner.h"

#include <algorithm>
#include <utility>

#include "agent/effects/limits.h"
#include "common/strings.h"

namespace skep::agent::catalog {
namespace {

/// A poll reads the accounts and the statement counters.
constexpr Duration kPollInterval{10'000};
/// How soon a new digest is checked again.
constexpr Duration kConfirmInterval{2'000};
/// Pauses between schema scans, as multiples of the last one's duration: the shortest, which limits
/// scans to 5 % of one core, and the one without any DDL.
constexpr int kMinScanPause = 20;
constexpr int kMaxScanPause = 500;
constexpr Duration kMinRescanInterval{60'000};
/// A scan that has waited for a lock says nothing about its cost.
constexpr Duration kMaxScanCost{15'000};
constexpr std::size_t kMaxRanges = 8;

}  // namespace

void Scanner::Tracked::update(protocol::CatalogDigest scanned, std::int64_t before,
                              std::int64_t after, std::optional<std::uint64_t> count) {
  confirmed = !digest.valid.empty() && scanned.checksum == digest.checksum;
  if (!confirmed) digest = std::move(scanned);
  const bool continues = std::exchange(statements, count) == count && confirmed;
  if (!count) return;
  if (!continues) digest.valid.push_back({.first = after});
  if (confirmed) digest.valid.back().last = before;
  if (digest.valid.size() > kMaxRanges) digest.valid.erase(digest.valid.begin());
}

void Scanner::set_member(bool running, bool serving) {
  serving_ = running && serving;
  if (!serving_) run_.failing_since.reset();
  if (running || !run_.requested_at) return;
  run_ = {};
  probe_now();
}

std::optional<Tick> Scanner::due() const {
  if (!serving_ || in_flight_) return std::nullopt;
  return run_.scanning ? Tick{} : poll_due_;
}

std::vector<Effect> Scanner::next(Tick now) {
  in_flight_ = true;
  run_.requested_at = now;
  if (run_.scanning) {
    std::vector<Effect> queries{marker_query(), tables_query(), programs_query(),
                                not_innodb_query(), without_primary_key_query()};
    if (is_paired_) {
      queries.emplace_back(sequences_query());
      queries.emplace_back(privileged_procedures_query());
    }
    queries.emplace_back(marker_query());
    return queries;
  }
  poll_due_ = now + kPollInterval;
  return {marker_query(), accounts_query(), marker_query()};
}

void Scanner::on_results(std::span<const EffectResult> results, Tick now) {
  in_flight_ = false;
  if (!run_.requested_at) return;  // The server has stopped since.
  const bool scanned = std::exchange(run_.scanning, false);
  if (scanned) {
    const Duration cost = std::min(now - *run_.requested_at, kMaxScanCost);
    run_.earliest_scan = now + cost * kMinScanPause;
    run_.latest_scan = now + std::max(cost * kMaxScanPause, kMinRescanInterval);
  }
  const auto failed = std::ranges::find(results, false, &EffectResult::has_value);
  if (failed != results.end()) {
    if (!failure(now)) run_.failing_since = now;
    run_.error = truncated(failed->error().message, kMaxReportTextBytes);
    return;
  }
  const auto before = read_marker(results.front());
  const auto after = read_marker(results.back());
  if (!before || !after) return;
  if (scanned) {
    on_scan(*before, results.subspan(1, results.size() - 2), *after);
  } else {
    on_poll(*before, results[1], *after, now);
  }
  if (!(scanned ? run_.schemas : run_.accounts).confirmed)
    poll_due_ = std::min(poll_due_, now + kConfirmInterval);
}

void Scanner::on_poll(const Marker& before, const EffectResult& accounts, const Marker& after,
                      Tick now) {
  if (auto digest = read_digest({&accounts, 1})) {
    const bool quiet = before.account_statements == after.account_statements;
    run_.accounts.update(*std::move(digest), before.seqno, after.seqno,
                         quiet ? std::optional(after.account_statements) : std::nullopt);
  }
  Tracked& schemas = run_.schemas;
  const bool unchanged = schemas.confirmed && schemas.statements == after.schema_statements;
  if (unchanged) {
    schemas.digest.valid.back().last = after.seqno;
    run_.current_at = run_.requested_at;
  }
  run_.scanning = !after.ddl_running && now >= (unchanged ? run_.latest_scan : run_.earliest_scan);
}

void Scanner::on_scan(const Marker& before, std::span<const EffectResult> results,
                      const Marker& after) {
  auto digest = read_digest(results.first(2));
  auto not_innodb = read_tables(results[2]);
  auto without_primary_key = read_tables(results[3]);
  if (!digest || !not_innodb || !without_primary_key) return;
  // A statement is counted when it begins, and may take effect much later.
  const bool quiet = !before.ddl_running && before.schema_statements == after.schema_statements;
  run_.schemas.update(*std::move(digest), before.seqno, after.seqno,
                      quiet ? std::optional(after.schema_statements) : std::nullopt);
  run_.rest.series = after.series;
  run_.rest.server_version = after.version;
  run_.rest.not_innodb = *std::move(not_innodb);
  if (results.size() > 4) {
    run_.sequences = read_tables(results[4]).value_or(run_.sequences);
    run_.procedures = read_tables(results[5]).value_or(run_.procedures);
  }
  // A table that is dropped during the query seems to have no key.
  if (quiet) run_.rest.without_primary_key = *std::move(without_primary_key);
  run_.current_at = run_.requested_at;
}

std::optional<protocol::Catalog> Scanner::catalog(Tick now) const {
  if (!run_.current_at) return std::nullopt;
  protocol::Catalog result = run_.rest;
  result.accounts = run_.accounts.digest;
  result.schemas = run_.schemas.digest;
  result.age = now - *run_.current_at;
  return result;
}

std::optional<routing::CatalogRecord> Scanner::checksums() const {
  if (!run_.accounts.confirmed || !run_.schemas.confirmed) return std::nullopt;
  return {{run_.rest.series, run_.accounts.digest.checksum, run_.schemas.digest.checksum}};
}

std::optional<protocol::FailingProbe> Scanner::failure(Tick now) const {
  if (!run_.failing_since || run_.current_at > run_.failing_since) return std::nullopt;
  return {{"catalog", now - *run_.failing_since, run_.error}};
}

}  // namespace skep::agent::catalog
