// The planned entries of `down`: its beginning, where each member stood, its end.

#include <algorithm>

#include "coordinator/policy/gate_join.h"
#include "coordinator/policy/pause.h"
#include "coordinator/policy/plan.h"
#include "coordinator/policy/positions.h"
#include "coordinator/policy/stop_order.h"

namespace skep::coordinator {
namespace {

/// One that was cut is gone on with for what is asked now: whoever does not say it himself neither
/// wipes nor purges.
std::optional<Planned> begin_down(const Situation& situation) {
  const Record& record = situation.record;
  Put put;
  if (!down_begun(record)) {
    put.facts["down"] = "begun";
    // Where no member was started since the last one, it still holds what that found.
    if (opened(record, "seeded") && !down_done(record)) {
      for (const char* fact : {"last_stopped", "last_stopped_position", "last_member"}) {
        put.facts[fact] = "";
      }
      for (const NodeState& node : situation.fleet.nodes) {
        put.facts[of_node(node.name, "stopped_at")] = "";
      }
    }
  }
  const auto ask = [&](bool asked, const std::string& what) {
    if (asked != (record.fact(what) == "yes")) put.facts[what] = asked ? "yes" : "";
  };
  ask(situation.request.wipe_data, "down/wipe_data");
  ask(situation.request.purge, "down/purge");
  if (put.facts.empty()) return std::nullopt;
  return Planned{.entries = {put}, .event = "down_begun", .because = "asked for"};
}

/// Where a member stood when it stopped; the last one to be written is the last that was stopped.
std::optional<Planned> record_stop(const Situation& situation) {
  const Record& record = situation.record;
  for (const NodeState& node : situation.fleet.nodes) {
    const RoomSeen* room = node.room("galera");
    const bool told = room != nullptr && node.sent && node.sent->galera.stopped &&
                      node.looked_in_this_run(*room) && node.found("galera", "stopped") == "yes";
    if (!told) continue;
    const auto position = parse_position(node.found("galera", "position"));
    if (!position || !position->real()) continue;
    const std::string name = of_node(node.name, "stopped_at");
    if (record.fact(name) == words(*position)) continue;
    Put put{{{name, words(*position)}}};
    // A recovery went on without it, and it was not let in since: its number means other rows.
    const bool parted = parse_position(record.fact(of_node(node.name, "left_out"))).has_value() &&
                        !join_begun(record, node.name);
    if (position->uuid == record.fact("state_uuid") && !parted) {
      const std::int64_t highest = record.position("highest_seqno");
      put.facts["highest_seqno"] = std::to_string(std::max(highest, position->seqno));
      // Galera's own word that nobody was left; one that has not joined since may say so of old.
      const bool last_member =
          node.found("galera", "safe_to_bootstrap") == "yes" && is_member(record, node.name);
      if (last_member) put.facts["last_member"] = node.name.value;
      const auto last = parse_position(record.fact("last_stopped_position"));
      if (!last || position->seqno >= last->seqno) {
        put.facts["last_stopped"] = node.name.value;
        put.facts["last_stopped_position"] = words(*position);
      }
    }
    return Planned{.entries = {put},
                   .node = node.name,
                   .event = "member_stopped",
                   .because = "stopped in order at " + words(*position)};
  }
  return std::nullopt;
}

std::optional<Planned> end_down(const Situation& situation, Tick began) {
  const Record& record = situation.record;
  if (!not_in_the_yaml(situation).empty()) return std::nullopt;
  if (order_of_stop(situation, began).step != StopStep::Layers) return std::nullopt;
  const bool all_off = std::ranges::all_of(situation.fleet.nodes, [&](const NodeState& node) {
    return nothing_there(record, node.name) || layers_off(node);
  });
  if (!all_off) return std::nullopt;
  Put put{{{"down", "done"}, {"down/wipe_data", ""}, {"down/purge", ""}}};
  if (record.fact("down/purge") == "yes") {
    put.facts["purged"] = std::to_string(round_of(record));
  }
  if (record.fact("down/wipe_data") == "yes") {
    put.facts["state_uuid"] = "";
    put.facts["highest_seqno"] = "";
    put.facts["last_stopped"] = "";
    put.facts["last_stopped_position"] = "";
    put.facts["last_member"] = "";
    put.facts["wiped_epoch"] = record.fact("epoch");
    put.facts["group"] = "";
    for (const NodeState& node : situation.fleet.nodes) {
      put.facts[of_node(node.name, "left_out")] = "";
    }
  }
  return Planned{.entries = {put}, .event = "down_done", .because = "every node proved it"};
}

}  // namespace

std::optional<Planned> plan_down(const Situation& situation, Tick began) {
  // Nothing is done on a paused node, and a `skep resume` that finds a `down` begun waits for it.
  if (auto planned = end_pause(situation)) return planned;
  if (auto planned = begin_down(situation)) return planned;
  if (auto planned = record_stop(situation)) return planned;
  return end_down(situation, began);
}

}  // namespace skep::coordinator
