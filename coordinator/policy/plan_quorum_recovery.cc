#include "coordinator/policy/plan_quorum_recovery.h"

#include <algorithm>
#include <sstream>

#include "coordinator/model/servers.h"

namespace skep::coordinator {
namespace {

struct Asked {
  Epoch epoch = 0;
  NodeId keeper;
};

/// Of "EPOCH NODE EPOCH NODE ...".
std::vector<Asked> all_asked(const std::string& text) {
  if (text.empty()) return {};
  std::vector<Asked> all;
  std::istringstream in(text);
  for (Asked one; in >> one.epoch >> one.keeper.value;) all.push_back(one);
  return all;
}

Asked asked(const Record& record) {
  const std::vector<Asked> all = all_asked(record.fact("regain"));
  return all.empty() ? Asked{} : all.front();
}

std::string text_of(const Asked& one) {
  return std::to_string(one.epoch) + " " + one.keeper.value;
}

/// Former keepers that may have gone on alone after the swarm was forced last; the latest first.
std::vector<Asked> unheard(const Record& record) {
  std::vector<Asked> all = all_asked(record.fact("regain/unheard"));
  std::erase_if(all, [&](const Asked& one) { return one.epoch <= record.number("regain/forced"); });
  return all;
}

std::string fact_of(const std::string& layer) {
  return "regain/" + layer;
}

/// A keeper before this one may have gone on alone, and not have been heard yet.
std::map<std::string, std::string> ask(const Record& record, Epoch epoch, const NodeId& keeper) {
  std::map<std::string, std::string> facts{{"regain", text_of({epoch, keeper})}};
  const Asked before = asked(record);
  const bool heard = record.fact(fact_of("swarm")).starts_with(std::to_string(before.epoch) + " ");
  if (before.epoch == 0 || before.keeper == keeper || heard) return facts;
  std::string& all = facts["regain/unheard"] = text_of(before);
  for (const Asked& one : unheard(record)) all += " " + text_of(one);
  return facts;
}

/// Whom it struck off waits for a leader for ever, unless it is told to enter anew.
std::optional<Planned> hear_former_keeper(const Situation& situation) {
  for (const Asked& one : unheard(situation.record)) {
    const NodeState* keeper = situation.fleet.find(one.keeper);
    const std::string epoch = std::to_string(one.epoch);
    if (keeper == nullptr || keeper->found("swarm", "regained") != epoch + " forced") continue;
    return Planned{.entries = {Put{{{"regain/forced", epoch}}}},
                   .node = one.keeper,
                   .event = "swarm_regained",
                   .because = "the swarm went on from " + one.keeper.value + " alone"};
  }
  return std::nullopt;
}

/// An engine that has just started may pass for a worker, and an election takes its time.
bool waits_long_for_swarm(const NodeState& node, Tick now) {
  const RoomSeen* room = node.room("swarm");
  return node.phase == Phase::Speaking && room != nullptr && room->waiting_since &&
         now - *room->waiting_since >= kFormPatience;
}

}  // namespace

std::map<std::string, std::string> regain_facts(const Situation& situation,
                                                const std::vector<NodeId>& missing, Epoch epoch) {
  const Survivors one = survivors(situation.fleet.nodes, missing);
  if (!one.one_goes_on()) return {};
  return ask(situation.record, epoch, one.left.front());
}

std::optional<Planned> regain_after_all(const Situation& situation,
                                        const std::vector<NodeId>& missing, Epoch epoch) {
  const Record& record = situation.record;
  if (std::max(asked(record).epoch, record.number("regain/forced")) >= epoch) return std::nullopt;
  const Survivors named = survivors(situation.fleet.nodes, missing);
  // Nobody can ask those who are left out: each is taken to have had its vote.
  Survivors managers{.all = named.all - named.left.size(), .left = {}};
  for (const NodeState& node : situation.fleet.nodes) {
    const bool is_named = std::ranges::find(named.left, node.name) != named.left.end();
    if (is_named && !waits_long_for_swarm(node, situation.now.tick)) return std::nullopt;
    const bool speaks = node.phase == Phase::Speaking && node.health;
    const std::string_view role = speaks ? node.health->swarm_role : std::string_view();
    if (is_named ? role == "worker" : !role.starts_with("manager")) continue;
    ++managers.all;
    managers.left.push_back(node.name);
  }
  if (!managers.one_goes_on()) return std::nullopt;
  const NodeId& keeper = managers.left.front();
  return Planned{.entries = {Put{ask(record, epoch, keeper)}},
                 .node = keeper,
                 .event = "regain_begun",
                 .because = "of the swarm's " + std::to_string(managers.all) + " managers only " +
                            joined(managers.left) + " are left, fewer than skep.yaml names: " +
                            keeper.value + " is to go on alone"};
}

std::string regain_refused(const Situation& situation, const std::vector<NodeId>& missing) {
  if (!survivors(situation.fleet.nodes, missing).left.empty()) return "";
  return "every server of Consul and every manager of the swarm is named as missing: nobody is "
         "left who could go on alone. Bring one of them back";
}

protocol::RegainSpec regain_goal(const Record& record, const NodeId& node,
                                 const std::string& layer) {
  const Asked one = asked(record);
  if (one.epoch > 0 && node == one.keeper) return {.number = one.epoch};
  // Who comes back to a Consul is taken in by its leader, state and all.
  const Epoch forced = layer == "swarm" ? record.number("regain/forced") : 0;
  return {.number = forced, .anew = forced > 0};
}

std::optional<Planned> end_regain(const Situation& situation) {
  if (auto former = hear_former_keeper(situation)) return former;
  const Asked one = asked(situation.record);
  const NodeState* keeper = situation.fleet.find(one.keeper);
  if (one.epoch == 0 || keeper == nullptr) return std::nullopt;
  for (const std::string layer : {"consul", "swarm"}) {
    const std::string said = keeper->found(layer, "regained");
    const bool forced = said == std::to_string(one.epoch) + " forced";
    const bool held = said == std::to_string(one.epoch) + " held";
    if ((!forced && !held) || situation.record.fact(fact_of(layer)) == said) continue;
    const std::string name = layer == "consul" ? "Consul" : "the swarm";
    Put put{{{fact_of(layer), said}}};
    // A later recovery that finds a leader changes nothing for who has yet to enter anew.
    if (forced && layer == "swarm") put.facts["regain/forced"] = std::to_string(one.epoch);
    return Planned{.entries = {put},
                   .node = one.keeper,
                   .event = layer + "_regained",
                   .because = name + (forced ? " goes on from " + one.keeper.value + " alone"
                                             : std::string(" has its majority after all"))};
  }
  return std::nullopt;
}

}  // namespace skep::coordinator
