#include "coordinator/api/http/database_metrics.h"

#include <optional>
#include <string_view>

#include "coordinator/model/view/json_output.h"

namespace skep::coordinator {
namespace {

std::optional<double> gauge_value(std::optional<double> number) {
  return number;
}

std::optional<double> gauge_value(std::optional<Duration> duration) {
  return duration ? std::optional(to_seconds(*duration)) : std::nullopt;
}

}  // namespace

void add_database_gauges(GaugeWriter& gauges, const View& view) {
  const auto add = [&](std::string_view name, auto figure, std::string_view help) {
    gauges.per_node(view, name, help, [figure](const NodeView& node) {
      return node.database ? gauge_value((*node.database).*figure) : std::nullopt;
    });
  };
  add("skep_database_queries_per_second", &DatabaseView::queries_per_second,
      "Statements from clients and from Skep's probes, averaged over 10 seconds.");
  add("skep_database_commits_per_second", &DatabaseView::commits_per_second,
      "Write transactions that originated on the member, averaged over 10 seconds.");
  add("skep_database_connections", &DatabaseView::connections, "Number of open connections.");
  add("skep_database_max_connections", &DatabaseView::max_connections,
      "The member's max_connections.");
  add("skep_database_running_threads", &DatabaseView::running_threads,
      "Number of connections that are running a statement.");
  add("skep_database_buffer_pool_used_ratio", &DatabaseView::buffer_pool_used,
      "Fraction of the InnoDB buffer pool that is in use.");
  add("skep_database_buffer_pool_hit_ratio", &DatabaseView::buffer_pool_hit_ratio,
      "Fraction of the page reads in the last 10 seconds that needed no disk access.");
  add("skep_database_longest_transaction_seconds", &DatabaseView::longest_transaction,
      "Age of the oldest open transaction.");
  add("skep_galera_flow_control_paused_ratio", &DatabaseView::flow_control_paused,
      "Fraction of the last 10 seconds in which flow control paused writes.");
  add("skep_galera_member_slow", &DatabaseView::slow,
      "1 if this is the slow member that the others are waiting for.");
  add("skep_galera_receive_queue", &DatabaseView::receive_queue,
      "Number of write sets that are waiting to be applied.");
  add("skep_galera_send_queue", &DatabaseView::send_queue,
      "Number of write sets that are waiting to be sent.");
  add("skep_galera_conflicts_per_second", &DatabaseView::conflicts_per_second,
      "Certification failures and brute-force aborts, averaged over 10 seconds.");
  add("skep_galera_ist_window_seconds", &DatabaseView::ist_window,
      "How long another member could be away and still get an IST from this one, up to a day.");
}

}  // namespace skep::coordinator
