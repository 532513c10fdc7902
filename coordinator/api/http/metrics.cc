#include "coordinator/api/http/metrics.h"

#include <functional>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "coordinator/api/http/gauge_writer.h"
#include "coordinator/model/view/availability.h"
#include "coordinator/model/view/json_output.h"
#include "coordinator/model/view/status_summary.h"
#include "coordinator/model/view/view.h"

namespace skep::coordinator {
namespace {

std::optional<double> gauge_value(std::optional<double> number) {
  return number;
}

std::optional<double> gauge_value(std::optional<Duration> duration) {
  return duration ? std::optional(to_seconds(*duration)) : std::nullopt;
}

/// Adds a series for each figure of NodeView::database that is known. Statements are not exported.
void add_database_gauges(GaugeWriter& gauges, const View& view) {
  const auto add = [&](std::string_view name, auto figure, std::string_view help) {
    gauges.per_node(view, name, help, [figure](const NodeView& node) {
      return node.database ? gauge_value((*node.database).*figure) : std::nullopt;
    });
  };
  add("skep_database_queries_per_second", &DatabaseView::queries_per_second,
      "Statements from clients, averaged over 10 seconds.");
  add("skep_database_commits_per_second", &DatabaseView::commits_per_second,
      "Write transactions that originated on the member, averaged over 10 seconds.");
  add("skep_database_connections", &DatabaseView::connections, "Number of clients' connections.");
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

std::optional<double> as_gauge(bool is_set) {
  return is_set ? 1 : 0;
}

void add_cluster_gauges(GaugeWriter& gauges, const View& view, Utc now) {
  gauges.declare("skep_cluster_serving", "1 if at least one member accepts queries and commits.");
  gauges.flag(has_usable_member(view) && !is_stalled(view));
  gauges.declare("skep_cluster_converged", "1 if every node that is not paused is serving.");
  gauges.flag(is_fully_serving(view));
  gauges.declare("skep_cluster_health", "Cluster health: 0 ok, 1 info, 2 warning, 3 critical.");
  gauges.value(static_cast<double>(view.verdict.severity));
  gauges.declare("skep_cluster_down",
                 "1 if the cluster was stopped with `skep down` or never bootstrapped.");
  gauges.flag(view.down || view.state_uuid.empty());
  gauges.declare("skep_cluster_nodes", "Number of machines in the cluster.");
  gauges.value(static_cast<double>(view.nodes.size()));
  gauges.declare("skep_view_age_seconds", "Age of the status that these metrics are based on.");
  gauges.value(to_seconds(std::max(now - view.at, Duration{0})));
}

void add_availability_gauges(GaugeWriter& gauges, const AvailabilityView& availability) {
  const std::array windows{std::pair("1h", availability.hour), std::pair("1d", availability.day),
                           std::pair("30d", availability.month)};
  gauges.declare("skep_write_availability_ratio",
                 "Fraction of the observed time in the window in which clients could write.");
  for (const auto& [name, window] : windows) {
    if (const auto ratio = window.ratio()) gauges.value(*ratio, {{"window", name}});
  }
  gauges.declare("skep_write_observed_seconds", "Time in the window in which Skep was watching.");
  for (const auto& [name, window] : windows)
    gauges.value(to_seconds(window.observed), {{"window", name}});

  gauges.declare("skep_incident_unavailable_seconds",
                 "Time without writes in each of the latest ten incidents.");
  constexpr std::size_t kExportedIncidents = 10;
  for (const Incident& incident : availability.incidents | std::views::take(kExportedIncidents)) {
    gauges.value(to_seconds(incident.unavailable),
                 {{"started_at", format_rfc3339(incident.start)},
                  {"reason", std::string(to_string(incident.reason))}});
  }
}

void add_condition_gauges(GaugeWriter& gauges, const View& view) {
  gauges.declare(
      "skep_condition",
      "1 for each active health condition. The node label is empty for the whole cluster.");
  const auto add = [&gauges](const ActiveCondition& condition) {
    gauges.value(1, {{"node", condition.node.value},
                     {"reason", std::string(to_string(condition.reason))},
                     {"subject", condition.subject},
                     {"severity", std::string(to_string(condition.severity))}});
  };
  // The cluster's verdict repeats the warnings of its nodes, and a series must appear only once.
  for (const ActiveCondition& condition : view.verdict.conditions) {
    if (condition.node.empty()) add(condition);
  }
  for (const NodeView& node : view.nodes) {
    for (const ActiveCondition& condition : node.verdict.conditions) add(condition);
  }
  for (const ActiveCondition& warning : view.backups.warnings) add(warning);
  gauges.declare("skep_node_reason",
                 "1 for the reason that `skep why` reports for the node, if any.");
  for (const NodeView& node : view.nodes) {
    if (node.why.reason == Reason::None) continue;
    gauges.value(1,
                 {{"node", node.name.value}, {"reason", std::string(to_string(node.why.reason))}});
  }
}

void add_galera_gauges(GaugeWriter& gauges, const View& view) {
  using Number = std::optional<double>;
  const auto sampled = [](const std::function<double(const protocol::GaleraSample&)>& read) {
    return [read](const NodeView& node) -> Number {
      // The last sample of a lost node is out of date.
      if (!node.health || !node.health->galera.answered || node.condition == NodeCondition::Lost) {
        return std::nullopt;
      }
      return read(node.health->galera);
    };
  };
  gauges.per_node(view, "skep_galera_synced", "1 if the member is Synced in a Primary Component.",
                  sampled([](const protocol::GaleraSample& sample) {
                    return sample.state == "Synced" && sample.cluster_status == "Primary" ? 1.0
                                                                                          : 0.0;
                  }));
  gauges.per_node(
      view, "skep_galera_size", "The member's wsrep_cluster_size.",
      sampled([](const protocol::GaleraSample& sample) { return double(sample.size); }));
  gauges.per_node(view, "skep_galera_last_committed", "The member's wsrep_last_committed seqno.",
                  sampled([](const protocol::GaleraSample& sample) {
                    return static_cast<double>(sample.last_committed);
                  }));
}

void add_node_gauges(GaugeWriter& gauges, const View& view) {
  using Number = std::optional<double>;
  gauges.per_node(view, "skep_node_serving", "1 if the node is serving clients.",
                  [](const NodeView& node) { return as_gauge(serves_clients(node)); });
  gauges.per_node(
      view, "skep_node_health", "Node health: 0 ok, 1 info, 2 warning, 3 critical.",
      [](const NodeView& node) -> Number { return static_cast<double>(node.verdict.severity); });
  gauges.declare("skep_node_state",
                 "1 if the node is in this state: lost, stopped, paused or refused.");
  for (const NodeView& node : view.nodes) {
    for (const auto& [state, label] :
         {std::pair(NodeCondition::Lost, "lost"), std::pair(NodeCondition::Stopped, "stopped"),
          std::pair(NodeCondition::Paused, "paused"),
          std::pair(NodeCondition::Refused, "refused")}) {
      gauges.flag(node.condition == state, {{"node", node.name.value}, {"state", label}});
    }
  }
  gauges.per_node(view, "skep_node_stage", "The node's stage, from 0 (ordered) to 8 (serving).",
                  [](const NodeView& node) -> Number { return static_cast<double>(node.stage); });
  gauges.per_node(view, "skep_node_last_seen_age_seconds", "Time since the agent's last message.",
                  [](const NodeView& node) -> Number {
                    return node.last_seen ? Number(to_seconds(*node.last_seen)) : std::nullopt;
                  });
  gauges.per_node(view, "skep_node_clock_offset_seconds", "The clock offset that the node reports.",
                  [](const NodeView& node) -> Number {
                    return node.health ? Number(to_seconds(node.health->clock_offset))
                                       : std::nullopt;
                  });
  gauges.declare("skep_node_disk_used_percent", "Used space on the volume, from 0 to 100.");
  for (const NodeView& node : view.nodes) {
    if (!node.health) continue;
    for (const auto& [disk, percent] : node.health->disk_percent) {
      gauges.value(percent, {{"node", node.name.value}, {"disk", disk}});
    }
  }
}

void add_writer_gauges(GaugeWriter& gauges, const View& view) {
  gauges.per_node(view, "skep_node_writer", "1 if the writer port leads to this node's member.",
                  [&view](const NodeView& node) { return as_gauge(node.name == view.writer); });
  std::uint64_t version = 0;
  for (const NodeView& node : view.nodes) {
    if (node.health) version = std::max(version, node.health->routing.version);
  }
  gauges.declare("skep_writer_version", "A number that increases whenever the writer moves.");
  gauges.value(static_cast<double>(version));
}

void add_operation_gauges(GaugeWriter& gauges, const View& view) {
  const OperationView* operation = current_operation(view);
  gauges.declare("skep_operation_in_progress", "1 while an operation is unfinished.");
  gauges.flag(operation != nullptr);
  gauges.declare("skep_operation_blocked", "1 if the current operation cannot continue.");
  gauges.flag(operation != nullptr && operation->state == OperationState::Blocked);
  gauges.per_node(view, "skep_node_maintenance", "1 while an operation works on the node.",
                  [](const NodeView& node) { return as_gauge(node.in_maintenance); });
  if (operation == nullptr) return;
  gauges.declare("skep_operation_duration_seconds", "Time since the current operation started.");
  gauges.value(to_seconds(operation->duration), {{"kind", operation->kind}});
}

void add_transfer_gauges(GaugeWriter& gauges, const View& view) {
  using Number = std::optional<double>;
  gauges.per_node(view, "skep_transfer_copied_bytes", "Data received in the current SST.",
                  [](const NodeView& node) -> Number {
                    if (!node.transfer) return std::nullopt;
                    return static_cast<double>(node.transfer->copied.count);
                  });
  gauges.per_node(view, "skep_transfer_size_bytes", "Estimated size of the current SST.",
                  [](const NodeView& node) -> Number {
                    if (!node.transfer || !node.transfer->total) return std::nullopt;
                    return static_cast<double>(node.transfer->total->count);
                  });
}

void add_expiry_gauges(GaugeWriter& gauges, const SecurityView& security) {
  const auto add = [&gauges](const CertificateView& certificate) {
    GaugeWriter::Labels labels{{"domain", std::string(to_string(certificate.domain))}};
    if (!certificate.node.empty()) labels.push_back({"node", certificate.node.value});
    gauges.value(to_seconds(certificate.expires_at.time_since_epoch()), std::move(labels));
  };
  gauges.declare("skep_certificate_expiry_timestamp_seconds",
                 "When the node's latest certificate expires, as a Unix time.");
  for (const CertificateView& certificate : security.certificates) add(certificate);
  gauges.declare("skep_ca_expiry_timestamp_seconds", "When the active CA expires, as a Unix time.");
  for (const CertificateView& authority : security.authorities) add(authority);
}

void add_backup_gauges(GaugeWriter& gauges, const BackupView& backups) {
  gauges.declare("skep_backup_configured", "1 if the cluster has a backup repository.");
  gauges.flag(backups.configured);
  gauges.declare("skep_backup_warnings", "Number of backup warnings in `skep status`.");
  gauges.value(static_cast<double>(backups.warnings.size()));
  if (!backups.repository) return;
  const auto timestamp = [&gauges](const std::string& name, const std::string& help, Utc time) {
    gauges.declare("skep_backup_" + name + "_timestamp_seconds", help + ", as a Unix time.");
    gauges.value(to_seconds(time.time_since_epoch()));
  };
  if (const auto& last = backups.repository->last_backup)
    timestamp("last", "When the last backup was made", last->time);
  if (const auto& verified = backups.repository->last_verified)
    timestamp("last_verified", "When the last verified backup was made", verified->time);
  if (const auto& range = backups.repository->range) {
    timestamp("restorable_from", "The start of the newest restorable range", range->from);
    timestamp("restorable_to", "The end of the newest restorable range", range->to);
  }
  if (!backups.archive_lag) return;
  gauges.declare("skep_backup_archive_lag_seconds", "Time since all commits were last archived.");
  gauges.value(to_seconds(*backups.archive_lag));
}

void add_import_gauges(GaugeWriter& gauges, const ImportView& view) {
  gauges.declare("skep_import_following", "During a live import, 1 if changes are arriving.");
  gauges.flag(!view.problem);
  if (!view.status.lag) return;
  gauges.declare("skep_import_lag_seconds", "How far the cluster is behind the imported server.");
  gauges.value(to_seconds(*view.status.lag));
}

/// Adds a series for each enumerator, with its name as `label`. That of `current` is 1.
template <protocol::NamedEnum E>
void add_state_series(GaugeWriter& gauges, const char* label, E current,
                      const GaugeWriter::Labels& others = {}) {
  for (const std::string_view name : protocol::kEnumNames<E>) {
    GaugeWriter::Labels labels = others;
    labels.push_back({label, std::string(name)});
    gauges.flag(name == protocol::to_string(current), labels);
  }
}

void add_own_replica_gauges(GaugeWriter& gauges, const SiteView& site) {
  const protocol::ReplicaProgress* progress = site.progress();
  if (progress == nullptr) return;
  const GaugeWriter::Labels source{{"source", site.source}};
  gauges.declare("skep_replica_state", "On a replica, 1 for the state in which it follows.");
  add_state_series(gauges, "state", progress->state, source);
  gauges.declare("skep_replica_lag_seconds", "How far this replica is behind, with its delay.");
  if (progress->lag) gauges.value(to_seconds(*progress->lag), source);
  gauges.declare("skep_replica_delay_seconds", "How far this replica stays behind on purpose.");
  gauges.value(to_seconds(progress->delay), source);
  gauges.declare("skep_replica_data_timestamp_seconds",
                 "The primary's time at its last heartbeat that was applied, as a Unix time.");
  if (site.status.data_as_of != Utc{})
    gauges.value(to_seconds(site.status.data_as_of.time_since_epoch()), source);
}

void add_paired_replica_gauges(GaugeWriter& gauges, const SiteView& site) {
  const auto labels_of = [](const PairedReplicaView& replica) {
    return GaugeWriter::Labels{{"replica", replica.name}};
  };
  gauges.declare("skep_paired_replica_promotable",
                 "For each replica of this cluster, 1 if it can become the primary.");
  std::vector<PairedReplicaView> reporting;
  for (const PairedReplicaView& replica : site.replicas) {
    gauges.flag(replica.promotable, labels_of(replica));
    if (replica.report.age) reporting.push_back(replica);
  }
  gauges.declare("skep_paired_replica_report_age_seconds", "Time since the replica last reported.");
  for (const PairedReplicaView& replica : reporting)
    gauges.value(to_seconds(*replica.report.age), labels_of(replica));
  gauges.declare("skep_paired_replica_state", "1 for the state that the replica last reported.");
  for (const PairedReplicaView& replica : reporting)
    add_state_series(gauges, "state", replica.report.progress.state, labels_of(replica));
  gauges.declare("skep_paired_replica_lag_seconds", "The lag that it reported, with its delay.");
  for (const PairedReplicaView& replica : reporting) {
    const std::optional<Duration>& lag = replica.report.progress.lag;
    if (lag) gauges.value(to_seconds(*lag), labels_of(replica));
  }
  gauges.declare("skep_paired_replica_delay_seconds", "How far it stays behind on purpose.");
  for (const PairedReplicaView& replica : reporting)
    gauges.value(to_seconds(replica.report.progress.delay), labels_of(replica));
}

void add_site_gauges(GaugeWriter& gauges, const SiteView& site) {
  gauges.declare("skep_site_role", "In a paired cluster, 1 for its role.");
  add_state_series(gauges, "role", site.status.role);
  gauges.declare("skep_site_writable", "In a paired cluster, 1 if it is open for writes.");
  gauges.flag(site.status.writable);
  gauges.declare("skep_site_epoch", "A number that increases with each switch or promotion.");
  gauges.value(static_cast<double>(site.status.leadership.epoch), {{"primary", site.primary}});
  add_own_replica_gauges(gauges, site);
  if (!site.replicas.empty()) add_paired_replica_gauges(gauges, site);
}

}  // namespace

std::string render_metrics(const std::optional<View>& view, const ServiceMetrics& service,
                           Utc now) {
  GaugeWriter gauges(view ? view->cluster : "");
  gauges.declare("skep_monitoring_active", "1 if the coordinator is monitoring the cluster.");
  gauges.flag(view.has_value() && !service.monitoring_failed);
  if (!view) return gauges.serialize();
  gauges.declare("skep_alerts_firing", "Number of alerts that have fired and are not resolved.");
  gauges.value(static_cast<double>(service.firing_alerts));
  gauges.declare("skep_request_in_progress",
                 "1 while the service runs `skep up`, `down`, `recover` or `pause`.");
  gauges.flag(service.request_in_progress);
  add_cluster_gauges(gauges, *view, now);
  add_availability_gauges(gauges, view->availability);
  add_node_gauges(gauges, *view);
  add_galera_gauges(gauges, *view);
  add_database_gauges(gauges, *view);
  add_writer_gauges(gauges, *view);
  add_operation_gauges(gauges, *view);
  add_transfer_gauges(gauges, *view);
  add_expiry_gauges(gauges, view->security);
  add_backup_gauges(gauges, view->backups);
  if (view->live_import) add_import_gauges(gauges, *view->live_import);
  if (view->site) add_site_gauges(gauges, *view->site);
  add_condition_gauges(gauges, *view);
  return gauges.serialize();
}

}  // namespace skep::coordinator
