#include "coordinator/render/status/status.h"

#include <algorithm>
#include <string>

#include "common/machine_name.h"
#include "common/strings.h"
#include "coordinator/model/view/availability.h"
#include "coordinator/model/view/json_output.h"
#include "coordinator/model/view/security_view.h"
#include "coordinator/render/backup/status.h"
#include "coordinator/render/changes/operation.h"
#include "coordinator/render/status/availability.h"
#include "coordinator/render/status/database.h"
#include "coordinator/render/status/health.h"
#include "coordinator/render/status/node_json.h"
#include "coordinator/render/status/site.h"
#include "coordinator/render/status/swarm.h"
#include "coordinator/render/status/transfer.h"

namespace skep::coordinator {
namespace {

Duration shortest_validity(const std::vector<CertificateView>& certificates, Utc now) {
  return std::ranges::min(certificates, {}, &CertificateView::expires_at).expires_at - now;
}

std::string validity_text(Duration left) {
  using std::chrono::days, std::chrono::hours, std::chrono::minutes, std::chrono::seconds;
  if (left >= days(2)) return plural(left / days(1), "day");
  if (left >= hours(2)) return plural(left / hours(1), "hour");
  return left >= minutes(2) ? plural(left / minutes(1), "minute")
                            : plural(left / seconds(1), "second");
}

/// Returns a line such as "TLS on, certificates valid for 819 days, CAs for 3649 days", with the
/// earliest expiry of each. Returns "" until a certificate has been issued.
std::string security_text(const SecurityView& security, Utc now) {
  if (security.certificates.empty()) return "";
  std::string text = security.tls ? "TLS on" : "TLS off (except for Docker)";
  if (!security.consul_acls) text += ", Consul ACLs off";
  const Duration left = shortest_validity(security.certificates, now);
  if (left <= Duration{0}) return text + ", a certificate has expired\n";
  text += ", certificates valid for " + validity_text(left);
  if (security.authorities.empty()) return text + "\n";
  const Duration authority_left = shortest_validity(security.authorities, now);
  if (authority_left <= Duration{0}) return text + ", a CA has expired\n";
  return text + ", CAs for " + validity_text(authority_left) + "\n";
}

/// Returns the member "security" of packaging/schema/status.json.
void security_fields(Fields& f, const SecurityView& security) {
  const auto expiry_fields = [](Fields& e, const CertificateView& certificate) {
    e("domain", certificate.domain);
    e("expires_at", certificate.expires_at);
  };
  f("tls", security.tls);
  f("consul_acls", security.consul_acls);
  f.nested("certificates", security.certificates, [&](Fields& c, const CertificateView& issued) {
    expiry_fields(c, issued);
    c("node", issued.node);
  });
  f.nested("authorities", security.authorities, expiry_fields);
}

std::string galera_cell(const NodeView& node) {
  const protocol::GaleraSample& sample = node.health->galera;
  if (!sample.container_running) return "stopped";
  if (node.arbitrator) return "arbitrator";
  if (sample.answered)
    return sample.cluster_status == "Primary" ? sample.state : sample.cluster_status;
  const bool silent = sample.phase == protocol::GaleraPhase::None ||
                      sample.phase == protocol::GaleraPhase::Unresponsive;
  return silent ? "unresponsive" : describe_phase(sample);
}

std::string consul_cell(const protocol::Health& health) {
  if (health.consul_role == protocol::ConsulRole::None) return "";
  if (health.consul_leader) return "leader";
  return health.consul_role == protocol::ConsulRole::Voter ? "follower" : "non-voter";
}

std::string disk_cell(const protocol::Health& health, std::initializer_list<const char*> volumes) {
  std::optional<std::uint32_t> fullest;
  for (const char* volume : volumes) {
    const auto found = health.disk_percent.find(volume);
    if (found != health.disk_percent.end()) fullest = std::max(fullest.value_or(0), found->second);
  }
  return fullest ? std::to_string(*fullest) + " %" : "";
}

TableRow status_row(const View& view, const NodeView& node, const Style& style) {
  TableRow row{node.name.value, node_status_text(view, node, style)};
  const protocol::Health health = node.health.value_or(protocol::Health{});
  const std::int64_t seqno =
      health.galera.last_committed >= 0 ? health.galera.last_committed : node.position.seqno;
  for (const std::string& cell :
       {node.health ? galera_cell(node) : "", seqno < 0 ? "" : std::to_string(seqno),
        consul_cell(health), swarm_cell(view, node), disk_cell(health, {"mysql"}),
        disk_cell(health, {"docker", "pool", "pool_metadata"})}) {
    const char* prefix = node.condition == NodeCondition::Lost ? "was " : "";
    row.push_back(cell.empty() ? "-" : prefix + cell);
  }
  return row;
}

/// Returns the age of the oldest data that the table shows as current.
Duration data_age(const View& view) {
  Duration oldest{0};
  for (const NodeView& node : view.nodes) {
    if (node.condition != NodeCondition::Lost && node.last_seen)
      oldest = std::max(oldest, *node.last_seen);
  }
  return oldest;
}

std::string transfers_text(const View& view) {
  std::vector<TableRow> rows;
  for (const NodeView& node : view.nodes) {
    if (node.transfer) rows.push_back({node.name.value, transfer_text(*node.transfer)});
  }
  return rows.empty() ? "" : "\n" + table_text(rows);
}

std::string writer_and_backups_text(const View& view, const Style& style) {
  std::vector<std::string> phrases = backup_headline(view);
  if (!view.writer.empty()) phrases.insert(phrases.begin(), "Writer " + writer_label(view));
  return phrases.empty() ? "" : hanging_text("", join(phrases, " · "), style);
}

std::string import_headline(const std::optional<ImportView>& view) {
  if (!view) return "";
  const protocol::ImportStatus& status = view->status;
  return "Importing " + view->source + " · " +
         (view->problem
              ? "not following"
              : status.follower.value + " follows it · lag " +
                    std::to_string(status.lag.value_or(Duration{0}).count() / 1000) + " s") +
         "\n";
}

/// Returns a line such as "Rows compared 2 d ago · changed tables 5 min ago · comparing now".
std::string data_check_headline(const View& view) {
  if (!view.data_check) return "";
  const DataCheckHistory& history = view.data_check->history;
  const auto ago = [&](Utc at) { return short_age(std::max(Duration{0}, view.at - at)) + " ago"; };
  std::string text =
      history.whole_at ? "Rows compared " + ago(*history.whole_at) : "Rows not compared yet";
  if (history.changes_at > history.whole_at)
    text += " · changed tables " + ago(*history.changes_at);
  const DataCheck& check = view.data_check->check;
  if (!check.finished)
    text += " · comparing, " + plural(check.pending.size() + check.unlisted, "table") + " left";
  return text + "\n";
}

void data_check_fields(Fields& f, const DataCheckView& view) {
  f("running", !view.check.finished);
  f("all_tables_at", view.history.whole_at, "When the last comparison of all tables ended.");
  f("changed_tables_at", view.history.changes_at,
    "When a table was last compared because its definition had changed.");
}

void import_status_fields(Fields& f, const ImportView& view) {
  const protocol::ImportStatus& status = view.status;
  f("source", view.source, "Its URL, without the password.");
  f("state", status.state);
  f("node", configured_name_if_any(status.follower), "The member that is to follow it.");
  f("position", status.position, "The source's last applied GTIDs.");
  f("lag_s", status.lag ? std::optional(status.lag->count() / 1000) : std::nullopt,
    "Null unless the state is following.");
}

}  // namespace

std::string status_text(const View& view, const Style& style) {
  std::vector<TableRow> rows{
      {"NODE", "STATUS", "GALERA", "SEQNO", "CONSUL", "SWARM", "DATA DISK", "DOCKER DISK"}};
  for (const NodeView& node : view.nodes) rows.push_back(status_row(view, node, style));
  const OperationView* operation = current_operation(view);
  return append_right_aligned(
             "Cluster " + view.cluster + ": " + cluster_status_text(view, style),
             "updated " + short_age(data_age(view)) + " ago (" + clock_time(view.at) + " UTC)",
             right_edge(style)) +
         "\n" + writer_and_backups_text(view, style) + site_headline(view, style) +
         (view.rebuild.unfinished ? "If `skep rebuild` was interrupted, run it again.\n" : "") +
         load_headline(view, style) + availability_headline(view, style) + swarm_headline(view) +
         security_text(view.security, view.at) + data_check_headline(view) +
         import_headline(view.live_import) +
         (operation == nullptr ? "" : operation_headline(*operation, style)) + "\n" +
         table_text(rows) + transfers_text(view) + incidents_text(view, style) +
         conditions_text(view, style);
}

void status_fields(Fields& f, const View& view) {
  f.envelope("status", view.cluster, view.at);
  f("status",
    Choice{cluster_status_name(view),
           {"healthy", "degraded", "down", "maintenance", "not_started", "paused", "rebuilding",
            "stopped", "stalled"}},
    "The label that skep status shows.");
  f("serving", has_usable_member(view) && !is_stalled(view),
    "Whether applications can use at least one member, and commit. If the cluster is "
    "paired, site.writable says whether they may.");
  f("down", view.down);
  f.flag("rebuilding", view.rebuild.unfinished,
         "Present while `skep rebuild` is running or interrupted.");
  f("writer", configured_name_if_any(view.writer));
  f("message", view.cluster + " " + describe_cluster(view));
  f("state_uuid", view.state_uuid);
  f("provider", view.provider);
  add_nodes(f, view);
  f.nested("verdict", view.verdict, verdict_fields);
  f.nested("availability", view.availability, availability_fields);
  f.nested("security", view.security, security_fields);
  f.nested("backup", view.backups, backup_status_fields);
  f.nested("operation", current_operation(view), operation_fields);
  f.when(view.live_import.has_value(), [&] {
    f.nested("import", view.live_import.value_or(ImportView{}), import_status_fields,
             "Present while the cluster is meant to follow the source of a live import.");
  });
  f.when(view.site.has_value(), [&] {
    f.nested("site", view.site.value_or(SiteView{}), site_fields,
             "Present while the cluster is paired, as a primary or as a replica.");
  });
  f.when(view.data_check.has_value(), [&] {
    f.nested("row_comparison", view.data_check.value_or(DataCheckView{}), data_check_fields,
             "Present once a comparison of the members' rows has started.");
  });
  f.when(view.swarm_kind == protocol::SwarmKind::Classic,
         [&] { f.nested("classic_swarm", view, classic_swarm_fields); });
}

}  // namespace skep::coordinator
