#include "coordinator/policy/stop_order.h"

#include <algorithm>
#include <set>
#include <utility>

#include "common/time.h"
#include "coordinator/model/limits.h"
#include "coordinator/model/serving.h"
#include "coordinator/policy/node_number.h"

namespace skep::coordinator {
namespace {

/// `down` goes on without a node that has not spoken after so long.
constexpr Duration kDownPatience{10'000};

bool member_runs(const NodeState& node) {
  const RoomSeen* room = node.room(protocol::reconciler::kGalera);
  // The room's own word comes first; the next sample may be two seconds away.
  const bool told = room != nullptr && node.sent && node.sent->galera.stopped &&
                    node.looked_for_goal(*room) && node.galera_findings().stopped;
  return !told && node.health && node.health->galera.container_running;
}

/// It was told to stop and does not get there: an earlier room is in the way, or time is up.
bool cannot_stop_alone(const NodeState& node, Tick now) {
  if (!node.sent || !node.sent->galera.stopped) return false;
  const RoomSeen* room = hindered(node);
  const bool barred = room != nullptr && room->report.room.value != protocol::reconciler::kGalera &&
                      node.looked_for_goal(*room) && now - node.goal_at > kLostAfter;
  return barred || now - node.goal_at > kStopPatience;
}

std::set<NodeId> strangers(const Situation& situation) {
  std::set<NodeId> all;
  for (const auto& known : {situation.record.facts.nodes_with(fact::kAgentKey),
                            situation.record.facts.nodes_with(fact::kNotAdopted)}) {
    for (const NodeId& node : known) {
      if (situation.fleet.find(node) == nullptr) all.insert(node);
    }
  }
  return all;
}

}  // namespace

std::string not_in_the_yaml(const Situation& situation) {
  const std::set<NodeId> all = strangers(situation);
  return joined({all.begin(), all.end()});
}

bool lacks_the_first(const Situation& situation) {
  const Record& record = situation.record;
  const std::uint32_t first = number_of(record, situation.fleet.nodes.front().name, 0);
  return std::ranges::any_of(strangers(situation), [&](const NodeId& node) {
    return number_of(record, node, first) < first;
  });
}

std::string holds_up(const Situation& situation, const NodeId& node) {
  if (const NodeState* found = situation.fleet.find(node)) return state_in_words(*found);
  const bool hosts = situation.config.provider == ProviderKind::Hosts;
  return node.value + " is not in " + situation.config.path +
         " any more. Name it there again, then `skep up`" +
         (hosts ? "; where its host is gone for good, `skep replace " + node.value + "` before that"
                : "");
}

Gate held_up(const Situation& situation, Reason reason, const std::string& words,
             const NodeId& node) {
  std::string all = words + ": " + holds_up(situation, node);
  // In the place of one that is gone another begins.
  const bool moves = situation.fleet.find(node) != nullptr || is_gone(situation, node);
  return moves ? Gate::wait(reason, std::move(all))
               : Gate::refuse(Reason::NodeNotInConfig, std::move(all));
}

bool nothing_there(const Record& record, const NodeId& node) {
  return !record.has(fact::kAgentKey.of(node));
}

bool is_gone(const Situation& situation, const NodeId& node) {
  const Record& record = situation.record;
  // One that an `adopt` did not take over has no key here, and may run.
  return situation.fleet.find(node) == nullptr && nothing_there(record, node) &&
         !record.has(fact::kNotAdopted.of(node));
}

StopOrder order_of_stop(const Situation& situation, Tick began) {
  const auto& nodes = situation.fleet.nodes;
  const Tick now = situation.now.tick;
  for (const NodeState& node : nodes) {
    if (nothing_there(situation.record, node.name) || now - began > kDownPatience) continue;
    // An agent that has just been started does not know of its member at its first sample.
    const bool known =
        node.phase == Phase::Speaking ? node.samples >= 2 : node.phase == Phase::Refused;
    if (!known)
      return {.words = "waits to hear " + node.name.value, .reason = Reason::NodeUnreachable};
  }
  const NodeState* next = nullptr;
  for (auto at = nodes.rbegin(); at != nodes.rend(); ++at) {
    const NodeState& node = *at;
    // Who takes its layers off has no turn any more; its last sample may still say that it runs.
    const bool goes = node.sent && node.sent->down;
    if (node.phase != Phase::Speaking || node.refused || goes || !member_runs(node)) continue;
    // What stands in its own turn is stopped with the layers, by the same room.
    if (cannot_stop_alone(node, now)) continue;
    // Without their donors joiners would be a group of no history.
    const bool has_data = holds_data(node, situation.record.get(fact::kStateUuid));
    if (next == nullptr || !has_data) next = &node;
    if (!has_data) break;
  }
  if (next == nullptr) return {.step = StopStep::Layers};
  return {.step = StopStep::Members,
          .stops = next,
          .words = "waits for " + next->name.value + "'s member to stop",
          .reason = Reason::AwaitingStopTurn};
}

bool layers_off(const NodeState& node) {
  if (node.down_goal == 0) return false;
  const RoomSeen* engine = node.room(protocol::reconciler::kEngine);
  if (engine == nullptr || engine->proved_goal < node.down_goal) return false;
  if (!node.looked_in_this_run(*engine)) return false;
  return std::ranges::all_of(node.rooms, [&](const auto& entry) {
    const RoomSeen& room = entry.second;
    if (room.report.goal < node.down_goal) return true;
    // One that works again has found something to take off, such as data that are to be wiped now.
    const bool stands = room.report.state == protocol::RoomState::Proved;
    return stands && room.proved_goal >= node.down_goal;
  });
}

}  // namespace skep::coordinator
