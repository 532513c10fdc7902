#include "coordinator/policy/why.h"

#include <fmt/format.h>

#include <algorithm>

#include "coordinator/health/serving.h"
#include "coordinator/model/said.h"
#include "coordinator/policy/gate_join.h"
#include "coordinator/policy/permit.h"
#include "coordinator/policy/view_of.h"

namespace skep::coordinator {
namespace {

using protocol::RoomState;
using protocol::Stage;

std::string ago(Duration age) {
  const auto seconds = std::chrono::duration_cast<std::chrono::seconds>(age).count();
  if (seconds < 100) return fmt::format("{} s ago", seconds);
  return fmt::format("{} min {} s ago", seconds / 60, seconds % 60);
}

bool boots(const NodeState& node) {
  return node.phase == Phase::Booting && node.machine && node.machine->running;
}

/// Its headline stands above already where it is what the node is refused for.
void what_a_room_saw(const RoomSeen& room, NodeView& view) {
  const Said words = said(room.trouble());
  const std::string line = room.trouble_in_short();
  if (words.seen.empty() || view.beside_words != line) view.why_seen.push_back(line);
  view.why_seen.insert(view.why_seen.end(), words.seen.begin(), words.seen.end());
}

void what_was_seen(const NodeState& node, NodeView& view) {
  if (view.seen) {
    view.why_seen.push_back((node.heard ? "its agent spoke " : "a command last heard its agent ") +
                            ago(*view.seen));
  } else {
    view.why_seen.emplace_back("its agent was never heard");
  }
  if (node.machine && node.machine->kind == kHostKind) {
    if (!node.hello) view.why_seen.emplace_back("nobody but ssh says whether this host runs");
  } else if (node.machine) {
    view.why_seen.push_back(std::string("the provider says ") +
                            (node.machine->running ? "running" : "off") +
                            (node.machine->words.empty() ? "" : ": " + node.machine->words));
    if (boots(node) && !node.machine->console.empty()) {
      view.why_seen.push_back("its console says last: " + node.machine->console);
    }
  } else if (node.phase == Phase::Absent) {
    view.why_seen.emplace_back("the provider knows no machine of this name");
  }
  if (node.calls.failures > 0) {
    view.why_seen.push_back(fmt::format("{} ({} tries)", node.calls.words, node.calls.failures));
  }
  if (node.refused) view.why_seen.push_back(node.refused->message);
  for (const auto& [name, room] : node.rooms) {
    const RoomState state = room.report.state;
    if (state == RoomState::Failed || state == RoomState::Refused || state == RoomState::Waiting ||
        room.failing_since) {
      what_a_room_saw(room, view);
    }
  }
  view.why_seen.insert(view.why_seen.end(), node.donor_said.begin(), node.donor_said.end());
}

/// What the database's clients find, whatever has still to be proved of the node around it.
std::size_t count_serving(const Situation& situation) {
  const std::string& uuid = situation.record.fact("state_uuid");
  return static_cast<std::size_t>(std::ranges::count_if(
      situation.fleet.nodes, [&](const NodeState& node) { return takes_statements(node, uuid); }));
}

std::string what_it_means(const Situation& situation, const NodeState& node, const NodeView& view) {
  const std::string rest = fmt::format("{} serves on {} of {} nodes", situation.config.cluster,
                                       count_serving(situation), situation.fleet.nodes.size());
  const bool rests = view.beside == Beside::Stopped || view.beside == Beside::Paused;
  if (const RoomSeen* room = hindered(node); room != nullptr && !rests) {
    const std::string means = said(room->trouble()).means;
    if (!means.empty()) return means + " " + rest;
  }
  switch (view.beside) {
    case Beside::Lost:
      return "the host, its network or its agent is down; " + rest;
    case Beside::Stopped:
      return situation.record.fact("state_uuid").empty()
                 ? "the layers are off by `skep down`; there is no data"
                 : "the layers are off by `skep down`; the data is kept";
    case Beside::Refused:
      return "a person must act; nothing was changed there. " + rest;
    case Beside::Paused:
      return "it is watched and not touched, and tells no alert; " + rest;
    case Beside::None:
      break;
  }
  if (view.stage == Stage::Serving) return "it serves";
  if (node.phase == Phase::Absent) return "there is nothing to look at until it runs";
  // At a gate a later room's last words are old.
  if (const RoomSeen* room = hindered(node); room != nullptr && !view.waits) {
    return "it does not climb beyond " + room->report.room.value + " until that is proved; " + rest;
  }
  return view.doing.empty() ? rest : view.doing;
}

}  // namespace

void explain(const Situation& situation, const NodeState& node, NodeView& view) {
  what_was_seen(node, view);
  if (asks_for_permit(node) != nullptr && !permit_for(situation.record, node.name)) {
    const std::string words = permit_waits_for(situation, node);
    if (!words.empty()) view.why_seen.push_back("its permit waits for " + words);
  }
  view.why_means = what_it_means(situation, node, view);
  const std::size_t all = situation.fleet.nodes.size();
  const std::size_t serve = count_serving(situation);
  const bool rests = view.beside == Beside::Paused;
  const RoomSeen* room = hindered(node);
  if (view.stage == Stage::Serving && serve == all && !rests && room == nullptr) return;
  if (serve > 0 && serve < all) {
    view.why_holds =
        fmt::format("no other node may be taken out until it is back: Galera {} of {}", serve, all);
  }
  const std::string& name = node.name.value;
  if (room != nullptr) view.why_next = said(room->trouble()).next;
  // It served here, so that its engine answered once; after a full disk one may answer nobody for
  // as long as it runs.  A member that still serves beside it would end with it.
  const bool silent = node.phase == Phase::Speaking && node.health && !node.health->engine_answers;
  const bool serves = takes_statements(node, situation.record.fact("state_uuid"));
  if (silent && !serves && is_member(situation.record, node.name)) {
    view.why_next.push_back("skep ssh " + name + " -- systemctl restart docker");
  }
  if (serves) {
    std::ranges::move(end_member_by_hand(node, situation.now.tick),
                      std::back_inserter(view.why_next));
  }
  // Its own console tells why a machine does not boot, which nobody learns over the network.
  if (boots(node) && !node.machine->console.empty()) {
    view.why_next.push_back("skep local console " + name + "|what its boot printed");
    view.why_next.push_back("skep local cut " + name +
                            "|where that stands still; `skep up` starts it again");
  }
  if (rests) view.why_next.push_back("skep resume " + name);
  view.why_next.push_back("skep events " + name);
  if (node.phase == Phase::Speaking || node.phase == Phase::Enrolled) {
    view.why_next.push_back("skep logs " + name);
  }
  if (!rests) view.why_next.emplace_back("skep up");
}

}  // namespace skep::coordinator
