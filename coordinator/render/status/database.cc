#include "coordinator/render/status/database.h"

#include <cmath>
#include <cstdint>
#include <nlohmann/json.hpp>
#include <optional>
#include <utility>

#include "common/strings.h"
#include "coordinator/model/view/json_output.h"

namespace skep::coordinator {
namespace {

Json figure_json(std::optional<double> number) {
  return number ? Json(std::round(*number * 1e4) / 1e4) : Json();
}

Json figure_json(std::optional<Duration> duration) {
  return duration ? Json(to_seconds(*duration)) : Json();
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

Json database_json(const DatabaseView& database) {
  Json statements = Json::array();
  for (const protocol::RunningStatement& statement : database.statements) {
    statements.push_back({{"id", statement.id},
                          {"user", statement.user},
                          {"database", statement.database},
                          {"duration_s", to_seconds(statement.duration)},
                          {"state", statement.state},
                          {"text", statement.text}});
  }
  return {{"queries_per_second", figure_json(database.queries_per_second)},
          {"commits_per_second", figure_json(database.commits_per_second)},
          {"connections", database.connections},
          {"max_connections", database.max_connections ? Json(*database.max_connections) : Json()},
          {"running_threads", database.running_threads},
          {"flow_control_paused", figure_json(database.flow_control_paused)},
          {"slow", database.slow},
          {"receive_queue", database.receive_queue},
          {"send_queue", database.send_queue},
          {"conflicts_per_second", figure_json(database.conflicts_per_second)},
          {"buffer_pool_used", figure_json(database.buffer_pool_used)},
          {"buffer_pool_hit_ratio", figure_json(database.buffer_pool_hit_ratio)},
          {"longest_transaction_s", figure_json(database.longest_transaction)},
          {"ist_window_s", figure_json(database.ist_window)},
          {"statements", std::move(statements)}};
}

}  // namespace skep::coordinator
