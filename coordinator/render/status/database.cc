#include "coordinator/render/status/database.h"

#include <cmath>
#include <cstdint>
#include <optional>
#include <utility>

#include "common/strings.h"

namespace skep::coordinator {
namespace {

std::optional<double> rounded_figure(std::optional<double> number) {
  return number ? std::optional(std::round(*number * 1e4) / 1e4) : std::nullopt;
}

}  // namespace

std::string load_headline(const View& view, const Style& style) {
  std::optional<double> queries;
  double commits = 0;
  std::uint64_t connections = 0;
  for (const NodeView& node : view.nodes) {
    if (!node.database || !node.database->queries_per_second) continue;
    queries = queries.value_or(0) + *node.database->queries_per_second;
    commits += node.database->commits_per_second.value_or(0);
    connections += node.database->connections;
  }
  if (!queries) return "";
  return hanging_text("Load ",
                      std::to_string(std::llround(*queries)) + " queries/s · " +
                          std::to_string(std::llround(commits)) + " commits/s · " +
                          plural(connections, "connection"),
                      style);
}

void database_fields(Fields& f, const DatabaseView& database) {
  const auto statement_fields = [](Fields& s, const protocol::RunningStatement& statement) {
    s("id", statement.id);
    s("user", statement.user);
    s("database", statement.database);
    s("duration_s", statement.duration);
    s("state", statement.state);
    s("text", statement.text);
  };
  f.share("database", Fields::Nullable::Yes,
          "MariaDB's work in the last ten seconds. Null means unknown.");
  f("queries_per_second", rounded_figure(database.queries_per_second),
    "From clients. If performance_schema is off, it includes Skep's own probes.");
  f("commits_per_second", rounded_figure(database.commits_per_second),
    "Write transactions that originated on this member.");
  f("connections", database.connections);
  f("max_connections", database.max_connections);
  f("running_threads", database.running_threads);
  f("flow_control_paused", rounded_figure(database.flow_control_paused),
    "The fraction of the time in which writes were paused, from 0 to 1.");
  f("slow", database.slow, "Whether the others are waiting for this member (MemberSlow).");
  f("receive_queue", database.receive_queue);
  f("send_queue", database.send_queue);
  f("conflicts_per_second", rounded_figure(database.conflicts_per_second));
  f("buffer_pool_used", rounded_figure(database.buffer_pool_used), "From 0 to 1.");
  f("buffer_pool_hit_ratio", rounded_figure(database.buffer_pool_hit_ratio), "From 0 to 1.");
  f("longest_transaction_s", database.longest_transaction);
  f("ist_window_s", database.ist_window,
    "How long another member could be away and rejoin by IST. At most 86400.");
  f.nested("statements", database.statements, statement_fields,
           "The ten longest-running statements, without literals and comments.");
}

}  // namespace skep::coordinator
