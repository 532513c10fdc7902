#include "coordinator/policy/lines.h"

#include <algorithm>

#include "coordinator/policy/pause.h"
#include "coordinator/policy/permit.h"
#include "coordinator/policy/view_of.h"

namespace skep::coordinator {
namespace {

std::string join_names(const std::vector<std::string>& names) {
  std::string text;
  for (const std::string& name : names) text += (text.empty() ? "" : " ") + name;
  return text;
}

void add(std::vector<PlanLine>& lines, PlanAction verb, const std::vector<std::string>& nodes,
         const std::string& because) {
  if (!nodes.empty())
    lines.push_back({.verb = verb, .what = join_names(nodes), .because = because});
}

}  // namespace

std::vector<PlanLine> plan_lines(const Situation& situation) {
  std::vector<std::string> make;
  std::vector<std::string> start;
  std::vector<std::string> install;
  std::vector<std::string> prepare;
  std::vector<std::string> keep;
  std::vector<std::string> rest;
  std::vector<PlanLine> lines;
  const Record& record = situation.record;
  for (const NodeState& node : situation.fleet.nodes) {
    const std::string& name = node.name.value;
    if (paused(record, node.name)) {
      rest.push_back(name);
      continue;
    }
    const bool made = node.machine.has_value() || record.has(fact::kPrivateAddress.of(node.name));
    if (!made) make.push_back(name);
    if (made && node.phase == Phase::Absent) start.push_back(name);
    if (!record.has(fact::kAgentKey.of(node.name))) install.push_back(name);
    if (shown_stage(situation, node) == protocol::Stage::Serving) {
      keep.push_back(name);
    } else {
      prepare.push_back(name);
    }
  }
  const std::string& path = situation.config.path;
  add(lines, PlanAction::Create, make, "they are in " + path + " and in no ledger");
  add(lines, PlanAction::Start, start, "their machines are off");
  add(lines, PlanAction::Install, install, "no agent's key is in the ledger");
  add(lines, PlanAction::Prepare, prepare,
      "they do not serve: packages, disk, engine, Consul, swarm, "
      "overlay " +
          situation.config.overlay_subnet + ", Galera");
  if (keep.empty() && rest.empty() && !prepare.empty()) {
    const bool seeded_before = record.has(fact::kStateUuid);
    lines.push_back({.verb = PlanAction::Bootstrap,
                     .what = seeded_before
                                 ? "from the highest position of " + record.get(fact::kStateUuid)
                                 : "from an empty directory",
                     .because = seeded_before ? "no member runs" : "no state UUID is pinned"});
  }
  add(lines, PlanAction::Keep, keep, "nothing there would be changed");
  add(lines, PlanAction::Skip, rest, "paused: not touched until `skep resume`");
  for (const NodeState& node : situation.fleet.nodes) {
    const RoomSeen* room = asks_for_permit(node);
    if (room == nullptr) continue;
    lines.push_back({.verb = PlanAction::Restart,
                     .what = node.name.value + " " + room->report.room.value,
                     .because = room->report.words,
                     .disruptive = true});
  }
  return lines;
}

void add_settings(const Config& applied, const Config& wanted, std::vector<PlanLine>& lines) {
  protocol::GaleraSpec galera = applied.galera;
  galera.sentinel = wanted.galera.sentinel;  // nothing is restarted for it
  std::vector<std::string> changed;
  if (applied.engine != wanted.engine) changed.emplace_back("engine");
  if (applied.consul != wanted.consul) changed.emplace_back("consul");
  if (galera != wanted.galera) changed.emplace_back("galera");
  if (changed.empty()) return;
  for (PlanLine& line : lines) {
    if (line.verb != PlanAction::Keep) continue;
    line.verb = PlanAction::Restart;
    line.because = wanted.path + " was changed since the last `up`, at " + join_names(changed) +
                   ": restarted with that, one node at a time";
    line.disruptive = true;
  }
}

}  // namespace skep::coordinator
