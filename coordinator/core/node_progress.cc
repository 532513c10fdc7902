#include "coordinator/core/node_progress.h"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "common/explanation.h"
#include "coordinator/core/limits.h"
#include "coordinator/model/limits.h"
#include "coordinator/model/report.h"
#include "coordinator/model/serving.h"
#include "coordinator/policy/permit.h"
#include "coordinator/policy/plan_recover.h"
#include "coordinator/policy/spec_builder.h"

namespace skep::coordinator {
namespace {

using protocol::Stage;

bool refused_by_room(const NodeState& node) {
  return std::ranges::any_of(node.rooms, [](const auto& entry) {
    return entry.second.report.state == protocol::RoomState::Refused;
  });
}

/// It waits in a room for what others do, and no member runs there that may be taking a copy.
bool waits_for_others(const NodeState& node, Tick now) {
  const RoomSeen* room = hindered(node);
  const bool runs = node.health && node.health->galera.container_running;
  if (room == nullptr || room->report.state != protocol::RoomState::Waiting || runs) return false;
  // One that restarts its engine for want of them begins its wait anew each time.
  const bool circles = room->report.stage > Stage::Quorate && now - node.goal_at > kStillness;
  return circles || now - room->state_since > kFailedPatience;
}

/// Of one that waits for others.  The restarts of its engine for want of the swarm or the overlay
/// move it, and are no headway; a member that is started again may be.
Outlook held_by_others(const NodeState& node) {
  const RoomSeen& room = *hindered(node);
  const bool circles = room.report.stage == Stage::Swarmed || room.report.stage == Stage::Networked;
  const Tick since = std::max(room.waiting_since.value_or(node.moved), node.goal_at);
  return {Course::Gated, timeout_error(room.report), circles ? since : node.moved};
}

/// Nobody is Primary, so no copy is on its way either, and its member starts again and again for
/// that: each start moves something, and none helps.
bool starts_in_vain(const Situation& situation, const NodeState& node) {
  const Tick now = situation.now.tick;
  const bool any_primary = std::ranges::any_of(situation.fleet.nodes, [](const NodeState& other) {
    return other.phase == Phase::Speaking && !other.alone_since;
  });
  if (any_primary || !node.alone_since || now - *node.alone_since <= kStillness) return false;
  // A room below may wait for the member that runs.
  const bool has_come =
      stage_of(node, true) >= Stage::Networked || node.health->galera.container_running;
  return has_come && now - node.climbed > kFormPatience;
}

/// Its engine hangs and is restarted once its member is gone, which other nodes that do not serve
/// keep from being asked for; and they may wait for just that engine.
Error hangs_and_serves(const RoomSeen& asks, const std::vector<std::string>& steps) {
  return refusal(Reason::MemberBlocksDockerRestart,
                 headline(asks.report) + "; no node gets one while another does not serve",
                 {.fix = steps});
}

/// Returns the error for a node whose state has not changed for kStillness.
Error stalled_error(const Situation& situation, const NodeState& node) {
  Error error{Code::TimedOut, node.phase_words, Reason::NoProgress};
  if (const RoomSeen* blocked = hindered(node)) {
    error = timeout_error(blocked->report);
  } else if (stage_of(node, true) == Stage::Serving) {
    const std::string& uuid = situation.record.get(fact::kStateUuid);
    error.message = not_serving(node, membership(situation.fleet, uuid), uuid);
    error.reason = Reason::MemberNotReady;
  }
  error.message =
      "nothing has moved for " + minutes(situation.now.tick - node.moved) + " at " + error.message;
  return error;
}

}  // namespace

Outlook outlook(const Situation& situation, const NodeState& node) {
  const Tick now = situation.now.tick;
  // What an agent says that is about to be replaced is not the last word; on a node that is refused
  // nothing is replaced.
  const bool renewed = node.renewed && !node.calls.busy;
  const bool replaced = node.other_build && !renewed && node.phase != Phase::Refused;
  if (situation.request.climbs() && replaced) {
    return {.course = Course::Moves};
  }
  if (auto error = stuck(node, now)) {
    if (!node.refused && refused_by_room(node)) error->code = Code::Refused;
    return {.course = Course::Stuck, .error = std::move(*error)};
  }
  // A machine says nothing while it boots: that has a limit of its own, which `stuck` knows.
  const bool still =
      now - node.moved > kStillness && !node.calls.busy && node.phase != Phase::Booting;
  const Stage stage = stage_of(node, true);
  if (!takes_down(situation) && node.phase == Phase::Speaking && node.sent) {
    const std::string& uuid = situation.record.get(fact::kStateUuid);
    const bool serves = not_serving(node, membership(situation.fleet, uuid), uuid).empty();
    if (stage == Stage::Serving && serves) return {.course = Course::Done};
    const Stage asked = asked_stage(situation);
    if (asked < Stage::Serving && stage >= asked) return {.course = Course::Done};
    // It may wait for ever where another member does not serve: no permit is given then.
    if (const RoomSeen* asks = asks_for_permit(node)) {
      if (const auto steps = end_member_by_hand(node, now); !steps.empty()) {
        return {.course = Course::Stuck, .error = hangs_and_serves(*asks, steps)};
      }
      if (const RoomSeen* room = hindered(node); still && waits_for_operator(room->report)) {
        return {.course = Course::Stuck, .error = timeout_error(room->report)};
      }
      return {Course::Gated, timeout_error(asks->report), asks->state_since};
    }
    const Climb way = climb(situation, node);
    // One that is stopped as its gate wants it has come as far as anybody.
    const bool rests = still && node.sent->galera.stopped && !way.held.open;
    if (stage >= way.until && (stage < Stage::Serving || way.held.refused || rests)) {
      return {way.held.refused || still ? Course::Stuck : Course::Gated, way.held.error(),
              node.moved, way.held.about, way.held.lose_after};
    }
  }
  // Where the others stop, what it waits for does not come; alone that is no reason to stop.
  if (!still) {
    if (waits_for_others(node, now)) return held_by_others(node);
    if (!starts_in_vain(situation, node)) return {.course = Course::Moves};
    return {Course::Gated,
            {Code::TimedOut, "MariaDB keeps restarting because there is no Primary Component",
             Reason::AwaitingPrimary},
            node.moved};
  }
  return {.course = Course::Stuck, .error = stalled_error(situation, node)};
}

}  // namespace skep::coordinator
