#include "coordinator/cli/render/node_document.h"

#include <nlohmann/json.hpp>

#include "common/json.h"
#include "coordinator/cli/render/health.h"
#include "coordinator/cli/render/text.h"
#include "coordinator/model/json_output.h"

namespace skep::coordinator {
namespace {

std::string_view name(protocol::RoomState state) {
  switch (state) {
    case protocol::RoomState::Pending:
      return "pending";
    case protocol::RoomState::Working:
      return "working";
    case protocol::RoomState::Waiting:
      return "waiting";
    case protocol::RoomState::Proved:
      return "proved";
    case protocol::RoomState::Failed:
      return "failed";
    case protocol::RoomState::Refused:
      return "refused";
  }
  return "";
}

Json transfer_document(const protocol::GaleraTransfer& transfer) {
  return {{"under_way", transfer.under_way},
          {"bytes", transfer.bytes.count},
          {"still_s", to_seconds(transfer.still)}};
}

Json sentinel_document(const protocol::Sentinel& seen) {
  return {{"beat", seen.beat},
          {"rows", seen.rows},
          {"digest", seen.digest},
          {"committed", seen.committed},
          {"age_s", to_seconds(seen.age)}};
}

Json health_document(const protocol::Health& health) {
  const protocol::GaleraSample& seen = health.galera;
  Json galera = {{"running", seen.container_running},
                 {"answered", seen.answered},
                 {"state", seen.state},
                 {"cluster_status", seen.cluster_status},
                 {"state_uuid", seen.state_uuid},
                 {"size", seen.size},
                 {"last_committed", seen.last_committed},
                 {"ready", seen.ready},
                 {"phase", protocol::to_string(seen.phase)},
                 {"probe_error", seen.probe_error},
                 {"view", std::to_string(seen.view)},
                 {"fault", seen.fault},
                 {"receive_queue", seen.load.receive_queue},
                 {"transfer", transfer_document(seen.transfer)},
                 {"sentinel", seen.sentinel ? sentinel_document(*seen.sentinel) : Json()}};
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
    Json one = {{"size_bytes", volume.size.count}, {"used_bytes", volume.used.count}};
    volumes[name] = std::move(one);
  }
  document["volumes"] = std::move(volumes);
  document["engine_answers"] = health.engine_answers;
  document["engine_fault"] = health.engine_fault;
  document["drift"] = health.drift;
  return document;
}

Json rooms_document(const std::vector<RoomView>& rooms) {
  Json list = Json::array();
  for (const RoomView& room : rooms) {
    list.push_back({{"name", room.name},
                    {"stage", protocol::to_string(room.stage)},
                    {"state", name(room.state)},
                    {"reason", to_string(room.reason)},
                    {"message", room.words},
                    {"cause", room.explanation.cause},
                    {"evidence", room.explanation.evidence},
                    {"fix", room.explanation.fix},
                    {"changes", room.changes},
                    {"age_s", to_seconds(room.age)}});
  }
  return list;
}

}  // namespace

Json node_document(const NodeView& node) {
  return {{"name", node.name.value},
          {"stage", stage_word(node)},
          {"proved", protocol::to_string(node.stage)},
          {"words", node.beside_words},
          {"doing", node.doing},
          {"waits", node.gate.has_value()},
          {"reason", to_string(node.why.reason)},
          {"since_s", to_seconds(node.since)},
          {"seen_s", node.seen ? Json(to_seconds(*node.seen)) : Json()},
          {"address", node.address},
          {"machine", node.machine_kind},
          {"health", node.health ? health_document(*node.health) : Json()},
          {"verdict", verdict_document(node.verdict)},
          {"rooms", rooms_document(node.rooms)}};
}

Json nodes_document(const View& view) {
  Json list = Json::array();
  for (const NodeView& node : view.nodes) list.push_back(node_document(node));
  return list;
}

Json error_document(const View& view, int code) {
  Error error = view.failed.value_or(Error{});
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
