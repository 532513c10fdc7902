#include "coordinator/render/status/node_json.h"

#include <nlohmann/json.hpp>

#include "common/json.h"
#include "common/machine_name.h"
#include "coordinator/model/view/json_output.h"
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

Json transfer_sample_json(const protocol::GaleraTransfer& transfer) {
  return {{"in_progress", transfer.in_progress},
          {"bytes", transfer.bytes.count},
          {"stalled_s", to_seconds(transfer.stalled)}};
}

Json sentinel_json(const protocol::Sentinel& sample) {
  return {{"heartbeat", sample.heartbeat},
          {"rows", sample.rows},
          {"digest", sample.digest},
          {"committed", sample.committed},
          {"age_s", to_seconds(sample.age)}};
}

Json health_json(const protocol::Health& health) {
  const protocol::GaleraSample& sample = health.galera;
  Json galera = {{"running", sample.container_running},
                 {"responding", sample.answered},
                 {"state", sample.state},
                 {"cluster_status", sample.cluster_status},
                 {"state_uuid", sample.state_uuid},
                 {"size", sample.size},
                 {"last_committed", sample.last_committed},
                 {"ready", sample.ready},
                 {"phase", protocol::to_string(sample.phase)},
                 {"probe_error", sample.probe_error},
                 {"view", std::to_string(sample.view)},
                 {"fault", sample.fault},
                 {"receive_queue", sample.load.receive_queue},
                 {"transfer", transfer_sample_json(sample.transfer)},
                 {"sentinel", sample.sentinel ? sentinel_json(*sample.sentinel) : Json()}};
  Json disks = Json::object();
  for (const auto& [disk, percent] : health.disk_percent) disks[disk] = percent;
  Json document = {{"age_s", to_seconds(health.age)},
                   {"galera", std::move(galera)},
                   {"consul", protocol::to_string(health.consul_role)},
                   {"consul_leader", health.consul_leader},
                   {"swarm", protocol::to_string(health.swarm_role)},
                   {"swarm_leader", health.swarm_leader},
                   {"disk_percent", std::move(disks)},
                   {"clock_offset_s", to_seconds(health.clock_offset)}};
  Json volumes = Json::object();
  for (const auto& [name, volume] : health.volumes) {
    volumes[name] = {{"size_bytes", volume.size.count}, {"used_bytes", volume.used.count}};
  }
  document["volumes"] = std::move(volumes);
  document["engine_responding"] = health.engine_responsive;
  document["engine_fault"] = health.engine_fault;
  document["drift"] = health.drift;
  return document;
}

Json reconcilers_json(const std::vector<ReconcilerView>& reconcilers) {
  Json list = Json::array();
  for (const ReconcilerView& reconciler : reconcilers) {
    list.push_back({{"name", reconciler.name},
                    {"stage", protocol::to_string(reconciler.stage)},
                    {"state", protocol::to_string(reconciler.state)},
                    {"reason", to_string(reconciler.reason)},
                    {"message", reconciler.message},
                    {"cause", reconciler.explanation.cause},
                    {"evidence", reconciler.explanation.evidence},
                    {"fix", reconciler.explanation.fix},
                    {"changes", reconciler.changes},
                    {"age_s", to_seconds(reconciler.age)}});
  }
  return list;
}

}  // namespace

Json node_json(const View& view, const NodeView& node) {
  return {{"name", configured_name(node.name).value},
          {"machine", node.name.value},
          {"role", node.arbitrator ? "arbitrator" : "data"},
          {"status", node_status_name(view, node)},
          {"stage", stage_name(node)},
          {"reached_stage", protocol::to_string(node.stage)},
          {"message", node.condition_message},
          {"activity", node.activity},
          {"waiting", node.gate.has_value()},
          {"reason", to_string(node.why.reason)},
          {"state_duration_s", to_seconds(node.since)},
          {"last_seen_s", node.last_seen ? Json(to_seconds(*node.last_seen)) : Json()},
          {"address", node.address},
          {"machine_kind", node.machine_kind},
          {"maintenance", node.in_maintenance},
          {"transfer", node.transfer ? transfer_json(*node.transfer) : Json()},
          {"health", node.health ? health_json(*node.health) : Json()},
          {"database", node.database ? database_json(*node.database) : Json()},
          {"verdict", verdict_json(node.verdict)},
          {"reconcilers", reconcilers_json(node.reconcilers)}};
}

Json nodes_json(const View& view) {
  Json list = Json::array();
  for (const NodeView& node : view.nodes) list.push_back(node_json(view, node));
  return list;
}

Json failure_json(const View& view, int code) {
  Error error = view.error.value_or(Error{});
  std::string_view stage;
  for (const NodeView& node : view.nodes) {
    if (node.name.value != view.failed_node) continue;
    stage = protocol::to_string(node.stage);
    error.explanation = node.why.explanation;
  }
  Json document = {{"code", code},
                   {"node", view.failed_node},
                   {"stage", stage},
                   {"reason", to_string(error.reason)},
                   {"message", error.message},
                   {"cause", error.explanation.cause},
                   {"evidence", error.explanation.evidence},
                   {"fix", error.explanation.fix}};
  if (view.lose_after) document["lose_after"] = *view.lose_after;
  return document;
}

}  // namespace skep::coordinator
