#include "coordinator/policy/why.h"

#include <fmt/format.h>

#include <algorithm>

#include "coordinator/model/report.h"
#include "coordinator/model/serving.h"
#include "coordinator/policy/gate_join.h"
#include "coordinator/policy/permit.h"
#include "coordinator/policy/view_builder.h"

namespace skep::coordinator {
namespace {

using protocol::ReconcilerState;
using protocol::Stage;

std::string ago(Duration age) {
  const auto seconds = std::chrono::duration_cast<std::chrono::seconds>(age).count();
  if (seconds < 100) return fmt::format("{} s ago", seconds);
  return fmt::format("{} min {} s ago", seconds / 60, seconds % 60);
}

bool is_booting(const NodeState& node) {
  return node.phase == Phase::Booting && node.machine && node.machine->running;
}

void append_lines(std::vector<std::string>& lines, const std::vector<std::string>& more) {
  lines.insert(lines.end(), more.begin(), more.end());
}

/// Sets the reason, summary and duration of `view.why`.
void summarize(const NodeState& node, NodeView& view, Tick now) {
  Why& why = view.why;
  why.summary = view.condition == NodeCondition::None ? view.activity : view.condition_message;
  why.duration = view.since;
  if (node.refused) {
    const Reason reason = node.refused->reason;
    why.reason = reason == Reason::None ? Reason::OperatorRequired : reason;
  } else if (view.condition == NodeCondition::Stopped) {
    why.reason = Reason::ClusterStopped;
  } else if (view.condition == NodeCondition::Paused) {
    why.reason = Reason::NodePaused;
  } else if (view.condition == NodeCondition::Lost) {
    why.reason = node.phase == Phase::Absent ? Reason::MachineOff : Reason::AgentSilent;
    why.duration = view.last_seen.value_or(view.since);
  } else if (view.condition == NodeCondition::None && node.phase != Phase::Online) {
    why.reason = connection_reason(node);
  } else if (view.condition == NodeCondition::None && view.gate) {
    // Reconcilers behind a closed gate do not run, so their reports are out of date.
    why.reason = *view.gate;
  } else if (const ReconcilerStatus* blocked = blocking_reconciler(node)) {
    // A reconciler that failed earlier and is now pending reports no reason.
    const Reason reason = blocked->problem().reason;
    why.reason = reason == Reason::None ? Reason::Reconciling : reason;
    why.summary = headline(blocked->problem());
    why.duration = now - blocked->failing_since.value_or(blocked->state_since);
  } else if (view.stage != Stage::Serving) {
    const bool applied = verified_stage(node, false) == Stage::Serving;
    why.reason = applied ? Reason::MemberNotReady : Reason::Reconciling;
    if (why.summary.empty()) why.summary = describe_node(node);
  } else {
    why = {};
  }
}

std::vector<std::string> collect_evidence(const PolicyInput& input, const NodeState& node,
                                          const NodeView& view) {
  std::vector<std::string> evidence;
  if (view.last_seen) {
    evidence.push_back((node.last_seen ? "its agent spoke " : "a command last heard its agent ") +
                       ago(*view.last_seen));
  } else {
    evidence.emplace_back("its agent was never heard");
  }
  if (node.machine && node.machine->kind == kHostKind) {
    if (!node.hello) evidence.emplace_back("nobody but ssh says whether this host runs");
  } else if (node.machine) {
    evidence.push_back(std::string("the provider says ") +
                       (node.machine->running ? "running" : "off") +
                       (node.machine->message.empty() ? "" : ": " + node.machine->message));
    if (is_booting(node) && !node.machine->console.empty()) {
      evidence.push_back("its console says last: " + node.machine->console);
    }
  } else if (node.phase == Phase::Absent) {
    evidence.emplace_back("the provider knows no machine of this name");
  }
  if (node.calls.failures > 0) {
    evidence.push_back(fmt::format("{} ({} tries)", node.calls.message, node.calls.failures));
  }
  if (node.refused) {
    evidence.push_back(node.refused->message);
    append_lines(evidence, node.refused->explanation.evidence);
  }
  const ReconcilerStatus* refusing =
      view.condition == NodeCondition::Refused && !node.refused ? blocking_reconciler(node) : nullptr;
  for (const auto& [name, reconciler] : node.reconcilers) {
    const ReconcilerState state = reconciler.report.state;
    if (state == ReconcilerState::Failed || state == ReconcilerState::Refused || state == ReconcilerState::Waiting ||
        reconciler.failing_since) {
      const protocol::Report& report = reconciler.problem();
      // The message of a refusal is already the summary.
      if (&reconciler != refusing || report.explanation.evidence.empty()) {
        evidence.push_back(headline(report));
      }
      append_lines(evidence, report.explanation.evidence);
    }
  }
  append_lines(evidence, node.donor_log);
  if (permit_requester(node) != nullptr && !permit_for(input.state, node.name)) {
    const std::string obstacle = describe_permit_obstacle(input, node);
    if (!obstacle.empty()) evidence.push_back("its permit waits for " + obstacle);
  }
  return evidence;
}

/// What the database's clients find, whatever has still to be proved of the node around it.
std::size_t count_serving(const PolicyInput& input) {
  const std::string& uuid = input.state.get(fact::kStateUuid);
  return static_cast<std::size_t>(std::ranges::count_if(
      input.fleet.nodes, [&](const NodeState& node) { return accepts_queries(node, uuid); }));
}

std::string describe_cause(const PolicyInput& input, const NodeState& node,
                           const NodeView& view) {
  if (node.refused && !node.refused->explanation.cause.empty()) {
    return node.refused->explanation.cause;
  }
  const bool inactive = view.condition == NodeCondition::Stopped || view.condition == NodeCondition::Paused;
  if (const ReconcilerStatus* reconciler = blocking_reconciler(node); reconciler != nullptr && !inactive) {
    const std::string& cause = reconciler->problem().explanation.cause;
    if (!cause.empty()) return cause;
  }
  switch (view.condition) {
    case NodeCondition::Lost:
      return "the host, its network or its agent is down";
    case NodeCondition::Stopped:
      return !input.state.has(fact::kStateUuid)
                 ? "the layers are off by `skep down`; there is no data"
                 : "the layers are off by `skep down`; the data is kept";
    case NodeCondition::Refused:
      return "a person must act; nothing was changed there";
    case NodeCondition::Paused:
      return "it is watched and not touched, and tells no alert";
    case NodeCondition::None:
      break;
  }
  if (view.stage == Stage::Serving) return "it serves";
  if (node.phase == Phase::Absent) return "there is nothing to look at until it runs";
  // At a gate a later room's last words are old.
  if (const ReconcilerStatus* reconciler = blocking_reconciler(node); reconciler != nullptr && !view.gate) {
    return "it does not climb beyond " + reconciler->report.reconciler.value + " until that is proved";
  }
  return view.activity;
}

/// Returns the operator's next steps: first those for this problem, then general diagnostics.
std::vector<std::string> suggest_fix(const PolicyInput& input, const NodeState& node,
                                     const NodeView& view) {
  const std::string& name = node.name.value;
  const bool paused = view.condition == NodeCondition::Paused;
  std::vector<std::string> fix;
  if (node.refused) fix = node.refused->explanation.fix;
  if (const ReconcilerStatus* blocked = blocking_reconciler(node)) {
    append_lines(fix, blocked->problem().explanation.fix);
  }
  // It served here, so that its engine answered once; after a full disk one may answer nobody for
  // as long as it runs.  A member that still serves beside it would end with it.
  const bool docker_hung = node.phase == Phase::Online && node.health && !node.health->engine_responsive;
  const bool serving = accepts_queries(node, input.state.get(fact::kStateUuid));
  if (docker_hung && !serving && is_member(input.state, node.name)) {
    fix.push_back("skep ssh " + name + " -- systemctl restart docker");
  }
  if (serving) append_lines(fix, manual_stop_commands(node, input.now.tick));
  // Its own console tells why a machine does not boot, which nobody learns over the network.
  if (is_booting(node) && !node.machine->console.empty()) {
    fix.push_back("skep local console " + name + "  # what its boot printed");
    fix.push_back("skep local cut " + name +
                  "  # where that stands still; `skep up` starts it again");
  }
  if (paused) fix.push_back("skep resume " + name);
  fix.push_back("skep events " + name);
  if (node.phase == Phase::Online || node.phase == Phase::Enrolled) {
    fix.push_back("skep logs " + name);
  }
  if (!paused) fix.emplace_back("skep up");
  return fix;
}

}  // namespace

void explain(const PolicyInput& input, const NodeState& node, NodeView& view) {
  summarize(node, view, input.now.tick);
  Why& why = view.why;
  const std::string& uuid = input.state.get(fact::kStateUuid);
  if (accepts_queries(node, uuid) && !manual_stop_commands(node, input.now.tick).empty() &&
      view.condition == NodeCondition::None) {
    why.reason = Reason::MemberBlocksDockerRestart;
    why.summary = headline(permit_requester(node)->report);
  }
  why.explanation.evidence = collect_evidence(input, node, view);
  why.explanation.cause = describe_cause(input, node, view);
  const std::size_t total = input.fleet.nodes.size();
  const std::size_t serving = count_serving(input);
  if (why.reason == Reason::None && serving == total) return;
  why.impact = fmt::format("{} serves on {} of {} nodes", input.config.cluster, serving, total);
  if (serving > 0 && serving < total) {
    why.impact += "; no other node may be taken out until it is back";
  }
  why.explanation.fix = suggest_fix(input, node, view);
}

void explain_verdict(NodeView& view) {
  Why& why = view.why;
  const bool generic = why.reason == Reason::None || why.reason == Reason::Reconciling ||
                       why.reason == Reason::MemberNotReady;
  if (!generic || view.verdict.severity < Severity::Warning) return;
  const ActiveCondition& worst = view.verdict.conditions.front();
  why.reason = worst.reason;
  why.summary = why.explanation.cause = worst.message;
  why.duration = worst.duration;
}

}  // namespace skep::coordinator
