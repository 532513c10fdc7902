#include "coordinator/policy/pause.h"

#include <algorithm>
#include <vector>

namespace skep::coordinator {
namespace {

/// Those of `named` that are paused, or are not, each with `value` from here on.
std::vector<NodeId> change(const Situation& situation, const std::vector<NodeId>& named,
                           bool are_paused, std::optional<Utc> value, Put& put) {
  std::vector<NodeId> changed;
  for (const NodeId& node : named) {
    if (paused(situation.record, node) != are_paused) continue;
    put.facts.set(fact::kPausedSince.of(node), value);
    changed.push_back(node);
  }
  return changed;
}

}  // namespace

bool paused(const Record& record, const NodeId& node) {
  return record.has(fact::kPausedSince.of(node));
}

std::string paused_words(const Record& record, const NodeId& node) {
  return "since " + rfc3339(record.get(fact::kPausedSince.of(node)));
}

std::string who_is_paused(const Situation& situation) {
  std::vector<NodeId> nodes;
  for (const NodeState& node : situation.fleet.nodes) {
    if (paused(situation.record, node.name)) nodes.push_back(node.name);
  }
  return joined(nodes);
}

std::string pause_refused(const Situation& situation) {
  const Record& record = situation.record;
  if (!down_begun(record) && !down_done(record)) return {};
  return "the layers are off, or on their way: there is nothing to pause before `skep up`";
}

std::string held_by_pause(const Situation& situation, const std::string& what) {
  const std::string who = who_is_paused(situation);
  if (who.empty()) return {};
  const auto count = std::ranges::count_if(situation.fleet.nodes, [&](const NodeState& node) {
    return paused(situation.record, node.name);
  });
  return who + (count == 1 ? " is" : " are") + " paused, and " + what +
         " would touch every node: `skep resume " + who + "` first. Nothing was changed";
}

std::optional<Planned> begin_pause(const Situation& situation) {
  if (!pause_refused(situation).empty()) return std::nullopt;
  Put put;
  const auto begun = change(situation, situation.request.pause, false, situation.now.utc, put);
  if (begun.empty()) return std::nullopt;
  return Planned{.entries = {put},
                 .node = begun.front(),
                 .event = EventKind::NodePaused,
                 .because = joined(begun) + ": watched and not touched until `skep resume`"};
}

std::optional<Planned> end_pause(const Situation& situation) {
  Put put;
  const auto ended = change(situation, situation.request.resume, true, kUnset, put);
  if (ended.empty()) return std::nullopt;
  return Planned{.entries = {put},
                 .node = ended.front(),
                 .event = EventKind::NodeResumed,
                 .because = joined(ended) + ": kept as it should be again"};
}

}  // namespace skep::coordinator
