#include "coordinator/model/fleet.h"

#include <algorithm>
#include <array>
#include <tuple>
#include <utility>

#include "common/time.h"
#include "coordinator/model/limits.h"
#include "coordinator/model/report.h"

namespace skep::coordinator {
namespace {

/// A host that exists does not boot for us: ssh has failed on it for so long, three times its limit
/// to connect, and the others go on without it.
constexpr Duration kHostPatience{30'000};
/// A wait so long after a failure is no part of it: a member that finds no group gives up after
/// 34 s and is started again (galera.md 1.3).
constexpr Duration kWaitHolds{40'000};
/// No room of a node came to stand for so long, and no member runs there: it goes in circles.
/// Longer than the longest single room: a package transaction's 30 min in all.
constexpr Duration kClimbLimit{2'100'000};

using namespace std::string_view_literals;
using protocol::RoomState;
using protocol::Stage;

/// The last room of each stage: what is proved when the stage is.
constexpr std::array<std::pair<Stage, std::string_view>, 5> kLastRooms{{
    {Stage::Prepared, protocol::reconciler::kPosition},
    {Stage::Quorate, protocol::reconciler::kConsul},
    {Stage::Swarmed, protocol::reconciler::kSwarm},
    {Stage::Networked, protocol::reconciler::kNetwork},
    {Stage::Serving, protocol::reconciler::kGalera},
}};

bool stands_now(const NodeState& node, const RoomSeen& room, bool of_this_run) {
  if (room.proved_goal == 0) return false;
  if (!of_this_run) return true;
  return room.proved_goal >= node.first_goal && node.looked_in_this_run(room);
}

/// A wait that holds is no failure any more; a short one between two failures is a part of them.
bool waited_long(const RoomSeen& room, Tick now) {
  return room.report.state == RoomState::Waiting && now - room.state_since >= kWaitHolds;
}

/// Few failures in a long time are tries that take long: an engine is restarted between them.
bool fails_for_good(const RoomSeen& room, Tick now) {
  if (!room.failing_since || waited_long(room, now)) return false;
  const Duration fails = now - *room.failing_since;
  return fails > (room.failures < kFailuresLeast ? kFailedSlowly : kFailedPatience);
}

/// Of two tellings of one pass, the longer holds the shorter; another pass begins anew.
std::uint32_t added(const std::vector<std::string>& before, const std::vector<std::string>& now) {
  const bool goes_on =
      now.size() >= before.size() && std::equal(before.begin(), before.end(), now.begin());
  return static_cast<std::uint32_t>(goes_on ? now.size() - before.size() : now.size());
}

const protocol::Findings& findings_of(const RoomSeen* reconciler) {
  static const protocol::Findings kNone;
  return reconciler == nullptr ? kNone : reconciler->report.found;
}

/// A boot that ended does not come back; that of a machine made from this one's disk does.
void hear_another_boot(NodeState& node, const std::string& boot, Tick now) {
  if (boot != node.former_boot) {
    node.by_turns.reset();
  } else if (!node.by_turns) {
    node.by_turns = now;
  } else if (now - *node.by_turns >= kTwoMachines) {
    node.doubled = true;
  }
  node.former_boot = node.health->boot_id;
}

}  // namespace

bool may_be_two(const NodeState& node, Tick now) {
  return node.by_turns && now - *node.by_turns <= kTwoMachines + kHeartbeat;
}

const protocol::Report& RoomSeen::trouble() const {
  return failing_since && report.state == RoomState::Working ? failure : report;
}

const RoomSeen* NodeState::room(std::string_view room_name) const {
  const auto found_room = rooms.find(room_name);
  return found_room == rooms.end() ? nullptr : &found_room->second;
}

const protocol::PartitionFindings& NodeState::partition_findings() const {
  return findings_of(room(protocol::reconciler::kPartition)).partition;
}

const protocol::PositionFindings& NodeState::position_findings() const {
  return findings_of(room(protocol::reconciler::kPosition)).position;
}

const protocol::ConsulFindings& NodeState::consul_findings() const {
  return findings_of(room(protocol::reconciler::kConsul)).consul;
}

const protocol::SwarmFindings& NodeState::swarm_findings() const {
  return findings_of(room(protocol::reconciler::kSwarm)).swarm;
}

const protocol::NetworkFindings& NodeState::network_findings() const {
  return findings_of(room(protocol::reconciler::kNetwork)).network;
}

const protocol::GaleraFindings& NodeState::galera_findings() const {
  return findings_of(room(protocol::reconciler::kGalera)).galera;
}

bool NodeState::stands(std::string_view room_name) const {
  const RoomSeen* seen = room(room_name);
  return seen != nullptr && stands_now(*this, *seen, true);
}

void NodeState::begin_anew() {
  rooms.clear();
  sent.reset();
  sent_at.reset();
  first_goal = 0;
  down_goal = 0;
}

NodeState* Fleet::find(const NodeId& node) {
  const auto found = places.find(node.value);
  return found == places.end() ? nullptr : &nodes[found->second];
}

const NodeState* Fleet::find(const NodeId& node) const {
  return const_cast<Fleet*>(this)->find(node);  // NOLINT: the same search, nothing is changed
}

Fleet make_fleet(const Config& config, Tick now) {
  Fleet fleet;
  for (const NodeConfig& node : config.nodes) {
    NodeState state;
    state.name = node.name;
    state.since = now;
    state.moved = now;
    state.climbed = now;
    state.unheard_since = now;
    fleet.places[node.name.value] = fleet.nodes.size();
    fleet.nodes.push_back(std::move(state));
  }
  return fleet;
}

void happen(NodeState& node, Happening happening, Tick now) {
  const PhaseRow* row = row_for(node.phase, happening);
  if (row == nullptr) return;
  const bool had_machine = node.phase != Phase::Unknown && node.phase != Phase::Absent;
  if (!had_machine || node.phase == Phase::Speaking) node.unheard_since = now;
  node.phase = row->to;
  node.phase_words = row->words;
  node.since = now;
  node.moved = now;
}

void hear(NodeState& node, const protocol::Hello& hello, Tick now) {
  // Another boot: nothing that was proved before it is known to hold.
  const bool same_boot = node.hello && node.hello->boot_id == hello.boot_id;
  if (node.hello && !same_boot) node.rooms.clear();
  // Said again until somebody answers, and nobody has: two samples in a row would never come.
  const bool again = same_boot && !node.sent && node.phase == Phase::Speaking;
  if (!again) node.samples = 0;
  node.hello = hello;
  node.heard = now;
  node.heard_goal = 0;
  node.sent_at.reset();
  node.calls = Calls{.busy = node.calls.busy};
  happen(node, Happening::Hello, now);
}

void hear(NodeState& node, const protocol::Report& report, Tick now) {
  node.heard = now;
  node.heard_goal = std::max(node.heard_goal, report.goal);
  const auto [place, fresh] = node.rooms.try_emplace(report.room.value);
  if (fresh && node.rooms.size() > kRoomsMax) {
    node.rooms.erase(place);
    return;
  }
  RoomSeen& seen = place->second;
  const bool turned = fresh || seen.report.state != report.state;
  const bool works = report.state == RoomState::Working;
  const bool rested = waited_long(seen, now);
  if (turned) seen.state_since = now;
  if (turned || (works && seen.report.words != report.words)) node.moved = now;
  if (seen.report.found.galera.restorable_view != report.found.galera.restorable_view) {
    node.view_since = now;
  }
  seen.looked = now - report.age;
  // An agent tells all rooms anew under each goal: what it did before this run is not of this run.
  const bool of_this_run = node.first_goal != 0 && report.goal >= node.first_goal;
  if (of_this_run && (works || seen.looked >= node.first_sent)) {
    seen.changes += added(seen.counted, report.changes);
    seen.counted = report.changes;
    seen.looks = std::max(seen.looks, report.looks);
  }
  seen.report = report;
  seen.at = now;
  if (rested || report.state == RoomState::Proved) {
    seen.failing_since.reset();
    seen.failures = 0;
  }
  if (report.state == RoomState::Proved) {
    if (turned) node.climbed = now;
    seen.waiting_since.reset();
    seen.proved_goal = std::max<GoalNumber>(report.goal, 1);
    return;
  }
  // While it looks again it still stands as it was last proved.
  if (!works) seen.proved_goal = 0;
  if (report.state == RoomState::Waiting && !seen.waiting_since) seen.waiting_since = now;
  if (report.state != RoomState::Failed) return;
  if (turned) ++seen.failures;
  seen.failure = report;
  if (!seen.failing_since) seen.failing_since = now;
}

void hear(NodeState& node, const protocol::Health& health, Tick now) {
  node.heard = now;
  const bool same_life = node.health && node.health->boot_id == health.boot_id;
  if (node.health && !same_life) hear_another_boot(node, health.boot_id, now);
  // A peer that connects again replays what it could not send before.
  if (same_life && health.sequence <= node.health->sequence) return;
  // What clients write moves a member that catches up, and nobody else.
  const bool catches_up = health.galera.state != "Synced";
  if (!node.health || node.health->galera.phase != health.galera.phase ||
      node.health->galera.probe_error != health.galera.probe_error ||
      node.health->galera.state != health.galera.state ||
      (catches_up && node.health->galera.last_committed != health.galera.last_committed)) {
    node.moved = now;
  }
  ++node.samples;
  const bool primary = health.galera.answered && health.galera.cluster_status == "Primary";
  const bool may_be = primary || health.galera.may_serve;
  if (may_be) node.alone_since.reset();
  if (!may_be && !node.alone_since) node.alone_since = now;
  if (health.galera.state.starts_with("Donor")) node.gave = now;
  // Its last word on it: an agent that started again knows of no goal, even if its Hello got lost.
  node.heard_goal = health.goal;
  node.health = health;
}

namespace {

template <typename Stands>
Stage last_stage(const NodeState& node, const Stands& stands) {
  if (!node.hello) {
    if (node.phase == Phase::Enrolled) return Stage::Enrolled;
    return node.phase == Phase::Reachable ? Stage::Reachable : Stage::Ordered;
  }
  std::optional<Stage> broken;  // the first with a room that does not stand
  for (const auto& [name, room] : node.rooms) {
    if ((broken && room.report.stage >= *broken) || stands(room)) continue;
    broken = room.report.stage;
    if (*broken <= kLastRooms.front().first) return Stage::Enrolled;
  }
  Stage stage = Stage::Enrolled;
  for (const auto& [reached, last] : kLastRooms) {
    if ((broken && reached >= *broken) || node.room(last) == nullptr) return stage;
    stage = reached;
  }
  return stage;
}

}  // namespace

protocol::Stage stage_of(const NodeState& node, bool of_this_run) {
  return last_stage(node,
                    [&](const RoomSeen& room) { return stands_now(node, room, of_this_run); });
}

protocol::Stage stage_since(const NodeState& node, GoalNumber since) {
  // An agent that has just started names no goal until it is told one.  What it works on is what it
  // kept last, or, cut between its two writes, the one before: near enough for a table, and for no
  // decision.
  const GoalNumber kept = node.hello ? node.hello->kept.goal : 0;
  return last_stage(node, [&](const RoomSeen& room) {
    // What runs by former settings serves all the same.
    return room.proved_goal > since || room.report.room.value == protocol::reconciler::kSettings ||
           (room.proved_goal > 0 && room.report.goal == 0 && kept > since);
  });
}

const RoomSeen* hindered(const NodeState& node) {
  const RoomSeen* worst = nullptr;
  // The first in the climb: what a later room said lately may be old, as it is not come to; that of
  // an earlier run is.
  const auto rank = [&node](const RoomSeen& room) {
    const RoomState state = room.report.state;
    int order = 3;
    if (state == RoomState::Waiting) order = 2;
    if (state == RoomState::Failed || room.failing_since) order = 1;
    if (state == RoomState::Refused) order = 0;
    return std::tuple(order == 3, !node.looked_in_this_run(room), order, room.report.stage);
  };
  for (const auto& [name, room] : node.rooms) {
    if (std::get<0>(rank(room))) continue;
    if (worst == nullptr || rank(room) < rank(*worst)) worst = &room;
  }
  if (worst == nullptr || !waits_for_permit(worst->report)) return worst;
  // That holds up no later room, and may never come before a person has acted there.
  for (const auto& [name, room] : node.rooms) {
    if (waits_for_operator(room.report)) return &room;
  }
  return worst;
}

Reason connection_reason(const NodeState& node) {
  const bool call_failed = node.calls.failures > 0;
  switch (node.phase) {
    case Phase::Unknown:
      return Reason::AwaitingProvider;
    case Phase::Absent:
      return call_failed ? Reason::ProvisioningFailed : Reason::MachineOff;
    case Phase::Booting:
      return Reason::AwaitingSsh;
    case Phase::Reachable:
    case Phase::Speaking:  // The only call for a connected node is an agent upgrade.
      return call_failed ? Reason::AgentInstallFailed : Reason::AgentInstalling;
    case Phase::Enrolled:
      return Reason::AgentNotConnected;
    case Phase::Lost:
      return Reason::AgentSilent;
    case Phase::Refused:
      break;
  }
  return Reason::OperatorRequired;
}

std::optional<Error> stuck(const NodeState& node, Tick now) {
  if (node.refused) return node.refused;
  for (const auto& [name, room] : node.rooms) {
    // `down` has rooms of its own; what another goal was refused is nothing to it.
    if (room.report.goal < node.down_goal) continue;
    // What was wrong in an earlier run is looked at once more first; by now it may wait behind
    // another room, which is the one to name.
    if (!node.looked_in_this_run(room)) continue;
    const bool refuses = room.report.state == RoomState::Refused;
    // Behind a gate that has closed since it is not tried, and that gate opens for nobody who is
    // stuck.
    const bool tried = !node.sent || node.sent->down || room.report.stage <= node.sent->until;
    if (refuses || (tried && fails_for_good(room, now))) return timeout_error(room.trouble());
  }
  const bool runs = node.health && node.health->galera.container_running;
  if (node.phase == Phase::Speaking && node.sent && !runs && now - node.climbed > kClimbLimit &&
      stage_of(node, true) < node.sent->until) {
    const RoomSeen* room = hindered(node);
    if (room != nullptr) return timeout_error(room->trouble());
    return Error{Code::TimedOut, "no room has come to stand", Reason::NoProgress};
  }
  const bool exists = node.machine && node.machine->kind == kHostKind && !node.hello;
  const Duration patience = exists ? kHostPatience : kEnrolLimit;
  if (node.calls.since && now - *node.calls.since > patience) {
    return Error{Code::TimedOut, node.calls.words, connection_reason(node)};
  }
  const bool should_speak =
      node.phase != Phase::Speaking && node.phase != Phase::Unknown && node.phase != Phase::Absent;
  if (should_speak && !node.calls.busy && now - node.unheard_since > kEnrolLimit) {
    return Error{Code::TimedOut, node.phase_words, connection_reason(node)};
  }
  return std::nullopt;
}

std::string state_in_words(const NodeState& node) {
  const std::string& who = node.name.value;
  switch (node.phase) {
    case Phase::Unknown:
    case Phase::Absent:
      return who + " has no running machine yet";
    case Phase::Booting:
      return who + " boots";
    case Phase::Reachable:
      return who + " gets its agent";
    case Phase::Enrolled:
      return who + " has yet to dial";
    case Phase::Lost:
      return who + " is lost";
    case Phase::Refused:
      return who + " is refused";
    case Phase::Speaking:
      break;
  }
  const RoomSeen* room = hindered(node);
  if (room != nullptr && room->report.state == RoomState::Refused) {
    return who + " is refused at " + room->report.room.value;
  }
  if (room != nullptr && room->failing_since) return who + " fails at " + room->report.room.value;
  const Stage stage = stage_of(node, true);
  return stage < Stage::Prepared ? who + " still prepares"
                                 : who + " is " + std::string(protocol::to_string(stage));
}

}  // namespace skep::coordinator
