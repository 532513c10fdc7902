// Field tables for sending a View over the control socket (see common/json_codec.h).
//
// Every member needs a row here, or commands that query a running coordinator will not see it.

#pragma once

#include "coordinator/model/view/verdict.h"
#include "coordinator/model/view/view.h"
#include "protocol/encoding/fields.h"

namespace skep::coordinator {

constexpr Severity highest(Severity) {
  return Severity::Critical;
}
constexpr Activity highest(Activity) {
  return Activity::Other;
}
constexpr PositionSource highest(PositionSource) {
  return PositionSource::InSchemaChange;
}
constexpr PlanAction highest(PlanAction) {
  return PlanAction::Restart;
}
constexpr Listing highest(Listing) {
  return Listing::Deleted;
}
constexpr NodeCondition highest(NodeCondition) {
  return NodeCondition::Refused;
}

template <protocol::Is<ActiveCondition> M, typename F>
void fields(M& m, F&& f) {
  f("node", m.node);
  f("severity", m.severity);
  f("reason", m.reason);
  f("subject", m.subject);
  f("message", m.message);
  f("duration_ms", m.duration);
  f("explanation", m.explanation);
}

template <protocol::Is<Verdict> M, typename F>
void fields(M& m, F&& f) {
  f("severity", m.severity);
  f("message", m.message);
  f("duration_ms", m.duration);
  f("reason", m.reason);
  f("age_ms", m.age);
  f("conditions", m.conditions);
}

template <protocol::Is<ReconcilerView> M, typename F>
void fields(M& m, F&& f) {
  f("name", m.name);
  f("stage", m.stage);
  f("state", m.state);
  f("reason", m.reason);
  f("explanation", m.explanation);
  f("message", m.message);
  f("changes", m.changes);
  f("age_ms", m.age);
}

template <protocol::Is<Span> M, typename F>
void fields(M& m, F&& f) {
  f("activity", m.activity);
  f("from_ms", m.from);
  f("to_ms", m.to);
  f("node", m.node);
}

template <protocol::Is<PositionView> M, typename F>
void fields(M& m, F&& f) {
  f("source", m.source);
  f("uuid", m.uuid);
  f("seqno", m.seqno);
}

template <protocol::Is<Why> M, typename F>
void fields(M& m, F&& f) {
  f("reason", m.reason);
  f("summary", m.summary);
  f("duration_ms", m.duration);
  f("explanation", m.explanation);
  f("impact", m.impact);
}

template <protocol::Is<TransferView> M, typename F>
void fields(M& m, F&& f) {
  f("donor", m.donor);
  f("copied", m.copied);
  f("total", m.total);
  f("rate", m.rate);
  f("remaining_ms", m.remaining);
}

template <protocol::Is<DatabaseView> M, typename F>
void fields(M& m, F&& f) {
  f("queries_per_second", m.queries_per_second);
  f("commits_per_second", m.commits_per_second);
  f("connections", m.connections);
  f("max_connections", m.max_connections);
  f("running_threads", m.running_threads);
  f("flow_control_paused", m.flow_control_paused);
  f("slow", m.slow);
  f("receive_queue", m.receive_queue);
  f("send_queue", m.send_queue);
  f("conflicts_per_second", m.conflicts_per_second);
  f("buffer_pool_used", m.buffer_pool_used);
  f("buffer_pool_hit_ratio", m.buffer_pool_hit_ratio);
  f("longest_transaction_ms", m.longest_transaction);
  f("ist_window_ms", m.ist_window);
  f("statements", m.statements);
}

template <protocol::Is<NodeView> M, typename F>
void fields(M& m, F&& f) {
  f("name", m.name);
  f("arbitrator", m.arbitrator);
  f("stage", m.stage);
  f("condition", m.condition);
  f("condition_message", m.condition_message);
  f("activity", m.activity);
  f("gate", m.gate);
  f("reconciler", m.reconciler);
  f("since_ms", m.since);
  f("last_seen_ms", m.last_seen);
  f("address", m.address);
  f("machine_kind", m.machine_kind);
  f("machine_id", m.machine_id);
  f("listing", m.listing);
  f("new_address", m.new_address);
  f("server", m.server);
  f("isolated", m.isolated);
  f("maintenance", m.maintenance);
  f("health", m.health);
  f("position", m.position);
  f("verdict", m.verdict);
  f("reconcilers", m.reconcilers);
  f("spans", m.spans);
  f("why", m.why);
  f("in_maintenance", m.in_maintenance);
  f("data_differs", m.data_differs);
  f("agent_version", m.agent_version);
  f("transfer", m.transfer);
  f("database", m.database);
}

template <protocol::Is<PlanLine> M, typename F>
void fields(M& m, F&& f) {
  f("action", m.action);
  f("target", m.target);
  f("detail", m.detail);
  f("consequence", m.consequence);
  f("refused", m.refused);
  f("disruptive", m.disruptive);
}

template <protocol::Is<OperationView> M, typename F>
void fields(M& m, F&& f) {
  f("id", m.id);
  f("kind", m.kind);
  f("title", m.title);
  f("state", m.state);
  f("started_at_ms", m.started_at);
  f("duration_ms", m.duration);
  f("steps", m.steps);
  f("activity", m.activity);
  f("obstacle", m.obstacle);
  f("failure", m.failure);
  f("params", m.params);
  f("suspended", m.suspended);
  f("abort_refusal", m.abort_refusal);
  f("summary", m.summary);
}

template <protocol::Is<AccountsView> M, typename F>
void fields(M& m, F&& f) {
  f("applied", m.applied);
  f("changes", m.changes);
  f("notes", m.notes);
}

template <protocol::Is<CertificateView> M, typename F>
void fields(M& m, F&& f) {
  f("domain", m.domain);
  f("node", m.node);
  f("expires_at_ms", m.expires_at);
}

template <protocol::Is<SecurityView> M, typename F>
void fields(M& m, F&& f) {
  f("tls", m.tls);
  f("consul_acls", m.consul_acls);
  f("certificates", m.certificates);
  f("authorities", m.authorities);
}

template <protocol::Is<RebuildView> M, typename F>
void fields(M& m, F&& f) {
  f("unfinished", m.unfinished);
  f("erasing", m.erasing);
  f("pending", m.pending);
  f("refusal", m.refusal);
}

template <protocol::Is<BackupView> M, typename F>
void fields(M& m, F&& f) {
  f("configured", m.configured);
  f("node", m.node);
  f("repository", m.repository);
  f("archive_lag_ms", m.archive_lag);
  f("job", m.job);
  f("warnings", m.warnings);
}

template <protocol::Is<ImportView> M, typename F>
void fields(M& m, F&& f) {
  f("source", m.source);
  f("status", m.status);
  f("problem", m.problem);
}

template <protocol::Is<PairedReplicaView> M, typename F>
void fields(M& m, F&& f) {
  f("name", m.name);
  f("promotable", m.promotable);
  f("report", m.report);
}

template <protocol::Is<SiteView> M, typename F>
void fields(M& m, F&& f) {
  f("status", m.status);
  f("primary", m.primary);
  f("source", m.source);
  f("replicas", m.replicas);
}

template <protocol::Is<DataCheckView> M, typename F>
void fields(M& m, F&& f) {
  f("check", m.check);
  f("history", m.history);
  f("activity", m.activity);
  f("due", m.due);
}

template <protocol::Is<AvailabilityWindow> M, typename F>
void fields(M& m, F&& f) {
  f("observed_ms", m.observed);
  f("unavailable_ms", m.unavailable);
}

template <protocol::Is<AvailabilityView> M, typename F>
void fields(M& m, F&& f) {
  f("hour", m.hour);
  f("day", m.day);
  f("month", m.month);
  f("incidents", m.incidents);
}

template <protocol::Is<View> M, typename F>
void fields(M& m, F&& f) {
  f("cluster", m.cluster);
  f("provider", m.provider);
  f("manages_machines", m.capabilities.manages_machines);
  f("billed", m.capabilities.billed);
  f("on_this_computer", m.capabilities.on_this_computer);
  f("time_ms", m.at);
  f("target_stage", m.target_stage);
  f("copy_time_ms", m.copy_time);
  f("serving", m.serving);
  f("writer", m.writer);
  f("swarm_kind", m.swarm_kind);
  f("state_uuid", m.state_uuid);
  f("highest_seqno", m.highest_seqno);
  f("verdict", m.verdict);
  f("elapsed_ms", m.elapsed);
  f("remaining_ms", m.remaining);
  f("nodes", m.nodes);
  f("operations", m.operations);
  f("followed_operation", m.followed_operation);
  f("server_settings", m.server_settings);
  f("accounts", m.accounts);
  f("security", m.security);
  f("backups", m.backups);
  f("live_import", m.live_import);
  f("site", m.site);
  f("data_check", m.data_check);
  f("availability", m.availability);
  f("rebuild", m.rebuild);
  f("plan", m.plan);
  f("observations", m.observations);
  f("oldest_observation_ms", m.oldest_observation);
  f("changes", m.changes);
  f("critical_path", m.critical_path);
  f("error", m.error);
  f("failed_node", m.failed_node);
  f("lose_after", m.lose_after);
  f("interrupted", m.interrupted);
  f("down", m.down);
  f("recovering", m.recovering);
}

}  // namespace skep::coordinator
