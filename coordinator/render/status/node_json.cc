#include "coordinator/render/status/node_json.h"

#include "common/machine_name.h"
#include "coordinator/render/errors.h"
#include "coordinator/render/status/database.h"
#include "coordinator/render/status/health.h"
#include "coordinator/render/status/transfer.h"

namespace skep::coordinator {
namespace {

/// In JSON, a condition takes the place of the stage.
std::string_view stage_name(const NodeView& node) {
  switch (node.condition) {
    case NodeCondition::None:
      return protocol::to_string(node.stage);
    case NodeCondition::Lost:
      return "lost";
    case NodeCondition::Stopped:
      return "stopped";
    case NodeCondition::Paused:
      return "paused";
    case NodeCondition::Refused:
      return "refused";
  }
  return "";
}

void galera_fields(Fields& f, const protocol::GaleraSample& sample) {
  // The first two never occur, but the schema of 1.0 lists them.
  Choice phase{protocol::to_string(sample.phase), {"recovering", "requesting_transfer"}};
  for (const auto name : protocol::kEnumNames<protocol::GaleraPhase>) phase.names.push_back(name);
  f.share("galera");
  f("running", sample.container_running);
  f("responding", sample.answered);
  f("state", sample.state);
  f("cluster_status", sample.cluster_status);
  f("state_uuid", sample.state_uuid);
  f("size", sample.size);
  f("last_committed", sample.last_committed);
  f("ready", sample.ready);
  f("phase", phase);
  f("probe_error", sample.probe_error);
  f("view", std::to_string(sample.view));
  f("fault", sample.fault);
  f("receive_queue", sample.load.receive_queue);
  f.nested("transfer", sample.transfer, [](Fields& t, const protocol::GaleraTransfer& transfer) {
    t("in_progress", transfer.in_progress);
    t("bytes", transfer.bytes);
    t("stalled_s", transfer.stalled);
  });
  f.nested("sentinel", sample.sentinel, [](Fields& s, const protocol::Sentinel& sentinel) {
    s("heartbeat", sentinel.heartbeat);
    s("rows", sentinel.rows);
    s("digest", sentinel.digest);
    s("committed", sentinel.committed);
    s("age_s", sentinel.age);
  });
}

void health_fields(Fields& f, const protocol::Health& health) {
  f.share("health", Fields::Nullable::Yes);
  f("age_s", health.age);
  f.nested("galera", health.galera, galera_fields);
  f("consul", health.consul_role);
  f("consul_leader", health.consul_leader);
  f("swarm", health.swarm_role);
  f("swarm_leader", health.swarm_leader);
  f("disk_percent", health.disk_percent);
  f("clock_offset_s", health.clock_offset);
  f.nested("volumes", health.volumes, [](Fields& v, const auto& volume) {
    v("size_bytes", volume.size);
    v("used_bytes", volume.used);
  });
  f("engine_responding", health.engine_responsive);
  f("engine_fault", health.engine_fault);
  f("drift", health.drift);
}

void reconciler_fields(Fields& f, const ReconcilerView& reconciler) {
  f.share("reconciler");
  f("name", reconciler.name);
  f("stage", Shared{"reached_stage", reconciler.stage});
  f("state", reconciler.state);
  f("reason", reconciler.reason);
  f("message", reconciler.message);
  f.explain(reconciler.explanation);
  f("changes", reconciler.changes);
  f("age_s", reconciler.age);
}

}  // namespace

void add_stage(Fields& f, const NodeView& node) {
  Choice stage{stage_name(node), {"lost", "stopped", "paused", "refused"}};
  const auto& stages = protocol::kEnumNames<protocol::Stage>;
  stage.names.insert(stage.names.begin(), stages.begin(), stages.end());
  f("stage", Shared{"stage", stage,
                    "The reached stage, unless the node is lost, stopped, paused or refused."});
}

void node_fields(Fields& f, const View& view, const NodeView& node) {
  f.share("node");
  f("name", configured_name(node.name),
    "The name in skep.yaml. It appears twice while a replacement runs beside the old machine.");
  f("machine", node.name, "The unique name of the machine, such as sw2 or sw2-gen2.");
  f("role", Choice{node.arbitrator ? "arbitrator" : "data", {"data", "arbitrator"}});
  f("status",
    Choice{node_status_name(view, node),
           {"serving", "blocked", "degraded", "down", "in_maintenance", "lost", "paused", "pending",
            "starting", "stopped", "stalled"}},
    "The label that skep status shows.");
  add_stage(f, node);
  f("reached_stage", Shared{"reached_stage", node.stage});
  f("message", node.condition_message,
    "Why the node is lost, stopped, paused or refused. Otherwise empty.");
  f("activity", node.activity);
  f("waiting", node.gate.has_value(), "Whether the node is waiting for other nodes.");
  f("reason", node.why.reason);
  f("state_duration_s", node.since);
  f("last_seen_s", node.last_seen,
    "Time since the last message from the agent. Null if it has never connected.");
  f("address", node.address);
  f("machine_kind", node.machine_kind);
  f("maintenance", node.in_maintenance,
    "Whether an operation has taken the node out of service or is setting it up.");
  f.nested("transfer", node.transfer, transfer_fields,
           "The SST that the node is receiving. The total and the remaining time are estimates.");
  f.nested("health", node.health, health_fields);
  f.nested("database", node.database, database_fields);
  f.nested("verdict", node.verdict, verdict_fields);
  f.nested("reconcilers", node.reconcilers, reconciler_fields);
}

void add_nodes(Fields& f, const View& view) {
  f.nested("nodes", view.nodes,
           [&](Fields& n, const NodeView& node) { node_fields(n, view, node); });
}

void add_failure(Fields& f, const View& view, int exit_code) {
  Failure failure{.code = exit_code,
                  .error = view.error.value_or(Error{}),
                  .node = view.failed_node,
                  .lose_after = view.lose_after};
  for (const NodeView& node : view.nodes) {
    if (node.name.value != view.failed_node) continue;
    failure.stage = protocol::to_string(node.stage);
    failure.error.explanation = node.why.explanation;
  }
  f.when(exit_code != 0, [&] { f.nested("error", failure, failure_fields); });
}

}  // namespace skep::coordinator
