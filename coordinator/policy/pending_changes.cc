#include "coordinator/policy/pending_changes.h"

#include <algorithm>

#include "coordinator/policy/pause.h"
#include "coordinator/policy/permit.h"
#include "coordinator/policy/view_builder.h"

namespace skep::coordinator {
namespace {

std::string space_separated(const std::vector<std::string>& names) {
  std::string text;
  for (const std::string& name : names) text += (text.empty() ? "" : " ") + name;
  return text;
}

void add(std::vector<PlanLine>& lines, PlanAction verb, const std::vector<std::string>& nodes,
         const std::string& message) {
  if (!nodes.empty())
    lines.push_back({.action = verb, .target = space_separated(nodes), .detail = message});
}

}  // namespace

std::vector<PlanLine> pending_changes(const PolicyInput& input) {
  std::vector<std::string> make;
  std::vector<std::string> start;
  std::vector<std::string> install;
  std::vector<std::string> prepare;
  std::vector<std::string> keep;
  std::vector<std::string> rest;
  std::vector<PlanLine> lines;
  const ClusterState& state = input.state;
  for (const NodeState& node : input.fleet.nodes) {
    const std::string& name = node.name.value;
    if (is_paused(state, node.name)) {
      rest.push_back(name);
      continue;
    }
    const bool creation = node.machine.has_value() || state.has(fact::kPrivateAddress.of(node.name));
    if (!creation) make.push_back(name);
    if (creation && node.phase == Phase::Absent) start.push_back(name);
    if (!state.has(fact::kAgentKey.of(node.name))) install.push_back(name);
    if (displayed_stage(input, node) == protocol::Stage::Serving) {
      keep.push_back(name);
    } else {
      prepare.push_back(name);
    }
  }
  const std::string& path = input.config.path;
  add(lines, PlanAction::Create, make, "they are in " + path + " and in no ledger");
  add(lines, PlanAction::Start, start, "their machines are off");
  add(lines, PlanAction::Install, install, "no agent's key is in the ledger");
  add(lines, PlanAction::Prepare, prepare,
      "they do not serve: packages, disk, engine, Consul, swarm, "
      "overlay " +
          input.config.overlay_subnet + ", Galera");
  if (keep.empty() && rest.empty() && !prepare.empty()) {
    const bool bootstrapped_before = state.has(fact::kStateUuid);
    lines.push_back({.action = PlanAction::Bootstrap,
                     .target = bootstrapped_before
                                 ? "from the highest position of " + state.get(fact::kStateUuid)
                                 : "from an empty directory",
                     .detail = bootstrapped_before ? "no member runs" : "no state UUID is pinned"});
  }
  add(lines, PlanAction::Keep, keep, "nothing there would be changed");
  add(lines, PlanAction::Skip, rest, "paused: not touched until `skep resume`");
  for (const NodeState& node : input.fleet.nodes) {
    const ReconcilerStatus* reconciler = permit_requester(node);
    if (reconciler == nullptr) continue;
    lines.push_back({.action = PlanAction::Restart,
                     .target = node.name.value + " " + reconciler->report.reconciler.value,
                     .detail = reconciler->report.message,
                     .disruptive = true});
  }
  return lines;
}

void add_setting_changes(const Config& applied, const Config& desired, std::vector<PlanLine>& lines) {
  protocol::GaleraSpec galera = applied.galera;
  galera.sentinel = desired.galera.sentinel;  // nothing is restarted for it
  std::vector<std::string> changed;
  if (applied.engine != desired.engine) changed.emplace_back("engine");
  if (applied.consul != desired.consul) changed.emplace_back("consul");
  if (galera != desired.galera) changed.emplace_back("galera");
  if (changed.empty()) return;
  for (PlanLine& line : lines) {
    if (line.action != PlanAction::Keep) continue;
    line.action = PlanAction::Restart;
    line.detail = desired.path + " was changed since the last `up`, at " + space_separated(changed) +
                   ": restarted with that, one node at a time";
    line.disruptive = true;
  }
}

}  // namespace skep::coordinator
