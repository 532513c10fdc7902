#include "coordinator/render/status/queries.h"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <ranges>

#include "common/strings.h"

namespace skep::coordinator {
namespace {

using protocol::QueryDigest;

/// Applies the agent's limits again, because the node may be compromised.
void add_member(const NodeId& member, const protocol::QueryStatistics& statistics,
                QueryRanking& ranking) {
  const auto printable = [](const std::string& text) {
    return sanitize(truncated(text, protocol::kMaxDigestBytes));
  };
  ranking.period = std::max(ranking.period, statistics.period);
  ranking.total_time_us += statistics.total_time_us;
  for (const QueryDigest& own :
       statistics.digests | std::views::take(3 * protocol::kRankedDigests)) {
    const std::string id = printable(own.id);
    auto query = std::ranges::find_if(
        ranking.queries, [&](const RankedQuery& other) { return other.digest.id == id; });
    if (query == ranking.queries.end())
      query =
          ranking.queries.insert(query, {{id, printable(own.database), printable(own.text)}, {}});
    query->digest.calls += own.calls;
    query->digest.time_us += own.time_us;
    query->digest.rows_examined += own.rows_examined;
    query->members.push_back(member);
  }
}

/// Returns "0.25 ms", "120 ms" or "3.5 s".
std::string time_cell(double microseconds) {
  if (microseconds >= 999'500) return fmt::format("{:.1f} s", microseconds / 1e6);
  return fmt::format("{:.{}f} ms", microseconds / 1e3, microseconds < 10'000 ? 2 : 0);
}

double share_of_time(const QueryDigest& digest, const QueryRanking& ranking) {
  const std::uint64_t total = std::max({ranking.total_time_us, digest.time_us, std::uint64_t{1}});
  return static_cast<double>(digest.time_us) / static_cast<double>(total);
}

TableRow query_row(const RankedQuery& query, const QueryRanking& ranking, const Style& style) {
  const QueryDigest& digest = query.digest;
  const auto time = static_cast<double>(digest.time_us);
  const std::uint64_t calls = std::max<std::uint64_t>(digest.calls, 1);
  return {time_cell(time),
          fmt::format("{:.0f}%", 100 * share_of_time(digest, ranking)),
          std::to_string(digest.calls),
          time_cell(time / static_cast<double>(calls)),
          std::to_string(digest.rows_examined),
          ellipsize(digest.database, style.width / 10),
          digest.text};
}

std::string unknown_members_text(const QueryRanking& ranking, const Style& style) {
  if (ranking.unknown.empty()) return "";
  std::vector<std::string> names;
  for (const NodeId& member : ranking.unknown) names.push_back(member.value);
  return hanging_text("",
                      "No statistics from " + join(names, ", ") +
                          ". A member has none while it is down, or if performance_schema is off.",
                      style);
}

}  // namespace

QueryRanking rank_queries(const View& view, QueryMeasure measure) {
  QueryRanking ranking;
  for (const NodeView& node : view.nodes) {
    if (node.arbitrator) continue;
    if (node.database && node.health && node.health->workload && node.health->workload->queries) {
      add_member(node.name, *node.health->workload->queries, ranking);
    } else {
      ranking.unknown.push_back(node.name);
    }
  }
  std::ranges::stable_sort(ranking.queries, std::greater{},
                           [measure](const RankedQuery& query) { return query.digest.*measure; });
  return ranking;
}

std::string queries_text(const QueryRanking& ranking, bool full, const Style& style) {
  std::string text = unknown_members_text(ranking, style);
  const std::string period = "in the last " + long_age(ranking.period);
  if (ranking.queries.empty())
    return ranking.period > Duration{0} || text.empty() ? text + "No statements " + period + ".\n"
                                                        : text;
  std::vector<TableRow> rows{{"TIME", "SHARE", "CALLS", "MEAN", "EXAMINED", "DB", "STATEMENT"}};
  for (const RankedQuery& query : ranking.queries | std::views::take(protocol::kRankedDigests))
    rows.push_back(query_row(query, ranking, style));
  text += "Statements that ended " + period + "\n\n";
  if (full) return text + table_text(rows, style);
  for (const std::string& line : split_lines(table_text(rows)))
    text += ellipsize(line, style.width) + "\n";
  return text;
}

void queries_fields(Fields& f, const View& view, const QueryRanking& ranking) {
  f.envelope("queries", view.cluster, view.at);
  f("period_s", ranking.period, "The time that the figures cover. At most about five minutes.");
  f("unknown", ranking.unknown, "The machines whose members have no statistics.");
  f.nested("queries", ranking.queries, [&](Fields& q, const RankedQuery& query) {
    const QueryDigest& digest = query.digest;
    q("id", digest.id);
    q("database", digest.database,
      "The default database. Empty if there is none, or it is unknown.");
    q("text", digest.text, "Without literals. A long statement lacks its middle.");
    q("calls", digest.calls);
    q("time_s", static_cast<double>(digest.time_us) / 1e6, "The sum of the response times.");
    q("time_share", share_of_time(digest, ranking), "Of all statements, from 0 to 1.");
    q("rows_examined", digest.rows_examined);
    q("machines", query.members, "Where it is among the top statements.");
  });
}

}  // namespace skep::coordinator
