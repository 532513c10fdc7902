#include "coordinator/policy/explain/why.h"

#include <fmt/format.h>

#include <algorithm>

#include "common/explanation.h"
#include "common/reasons/agent.h"
#include "common/reasons/galera.h"
#include "common/reasons/health.h"
#include "common/reasons/operations.h"
#include "common/reasons/policy.h"
#include "common/strings.h"
#include "coordinator/model/nodes/report.h"
#include "coordinator/model/nodes/routing.h"
#include "coordinator/model/nodes/serving.h"
#include "coordinator/policy/bringup/gate_join.h"
#include "coordinator/policy/explain/view_builder.h"
#include "coordinator/policy/maintenance/permit.h"
#include "coordinator/policy/maintenance/planned_maintenance.h"

namespace skep::coordinator {
namespace {

using protocol::ReconcilerState;
using protocol::Stage;

std::string describe_age(Duration age) {
  const auto seconds = std::chrono::duration_cast<std::chrono::seconds>(age).count();
  if (seconds < 100) return fmt::format("{} s ago", seconds);
  return fmt::format("{} min {} s ago", seconds / 60, seconds % 60);
}

bool is_booting(const NodeState& node) {
  return node.phase == Phase::Booting && node.machine && node.machine->running;
}

/// An arbitrator's agent cannot tell whether its vote is in use, so it always asks for a permit.
bool needs_permit_to_stop(const PolicyInput& input, const NodeState& node) {
  if (node.arbitrator) return node.health && node.health->galera.container_running;
  return accepts_queries(node, input.state.get(fact::kStateUuid));
}

void append_lines(std::vector<std::string>& lines, const std::vector<std::string>& more) {
  lines.insert(lines.end(), more.begin(), more.end());
}

/// Returns the report's message without the name of the reconciler, unless it has no message.
std::string describe_report(const protocol::Report& report) {
  return report.message.empty() ? headline(report) : one_line(report.message);
}

/// Sets the reason, summary and duration of `view.why`. Returns the reconciler that they come from,
/// or null if they have another source.
const ReconcilerStatus* summarize(const NodeState& node, NodeView& view, Tick now) {
  Why& why = view.why;
  why.summary = view.condition == NodeCondition::None ? view.activity : view.condition_message;
  why.duration = view.since;
  if (node.refused) {
    const ReasonCode reason = node.refused->reason;
    why.reason = reason == Reason::None ? Reason::OperatorRequired : reason;
  } else if (view.condition == NodeCondition::Stopped) {
    why.reason = Reason::ClusterStopped;
  } else if (view.condition == NodeCondition::Paused) {
    why.reason = Reason::NodePaused;
    why.summary = "in maintenance " + view.condition_message;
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
    const ReasonCode reason = blocked->problem().reason;
    why.reason = reason == Reason::None ? Reason::Reconciling : reason;
    why.summary = describe_report(blocked->problem());
    why.duration = now - blocked->failing_since.value_or(blocked->state_since);
    return blocked;
  } else if (view.stage != Stage::Serving) {
    const bool applied = verified_stage(node, false) == Stage::Serving;
    why.reason = applied ? Reason::MemberNotReady : Reason::Reconciling;
    if (why.summary.empty()) why.summary = "setup is in progress";
  } else {
    why = {};
  }
  return nullptr;
}

/// Returns what is known about the agent's connection and the machine.
std::vector<std::string> connection_evidence(const NodeState& node, const NodeView& view) {
  std::vector<std::string> evidence{
      view.last_seen ? "agent: last seen " + describe_age(*view.last_seen) : "agent: never seen"};
  if (node.machine && node.machine->kind == kHostKind) {
    if (!node.hello) evidence.emplace_back("provider: the host's power state is unknown");
  } else if (node.machine) {
    evidence.push_back(std::string("provider: the machine is ") +
                       (node.machine->running ? "running" : "off") +
                       (node.machine->message.empty() ? "" : " (" + node.machine->message + ")"));
    if (is_booting(node) && !node.machine->console.empty()) {
      evidence.push_back("console: " + node.machine->console);
    }
  } else if (node.phase == Phase::Absent) {
    evidence.emplace_back("provider: the machine does not exist");
  }
  return evidence;
}

/// `summarized` is the result of summarize(). Its message is not repeated.
std::vector<std::string> collect_evidence(const PolicyInput& input, const NodeState& node,
                                          const NodeView& view,
                                          const ReconcilerStatus* summarized) {
  std::vector<std::string> evidence;
  if (node.phase != Phase::Online) evidence = connection_evidence(node, view);
  if (node.provisioning.calls.failures > 0) {
    evidence.push_back(node.provisioning.calls.message + " (" +
                       plural(node.provisioning.calls.failures, "attempt") + ")");
  }
  if (node.delivery.error) evidence.push_back(one_line(node.delivery.error->message));
  if (node.refused) append_lines(evidence, node.refused->explanation.evidence);
  for (const auto& [name, reconciler] : node.reconcilers) {
    const ReconcilerState state = reconciler.report.state;
    if (state == ReconcilerState::Failed || state == ReconcilerState::Refused ||
        state == ReconcilerState::Waiting || reconciler.failing_since) {
      if (&reconciler != summarized) evidence.push_back(headline(reconciler.problem()));
      append_lines(evidence, reconciler.problem().explanation.evidence);
    }
  }
  if (node.health) {
    for (const protocol::RepairedPrecondition& repair : node.health->preconditions.repaired) {
      evidence.push_back(fmt::format("repaired in the last hour: {} ({})", repair.message,
                                     to_string(repair.reason)));
    }
  }
  append_lines(evidence, node.donor_log.lines);
  if (permit_requester(node) != nullptr && !permit_for(input.state, node.name)) {
    const std::string obstacle = describe_permit_obstacle(input, node);
    if (!obstacle.empty()) evidence.push_back("restart not permitted yet: " + obstacle);
    if (const auto unmet = find_permit_precondition(input, node))
      evidence.push_back("restart not permitted yet: " + unmet->error.message);
  }
  return evidence.empty() ? connection_evidence(node, view) : evidence;
}

/// Returns "" if nothing is known beyond the summary.
std::string describe_cause(const PolicyInput& input, const NodeState& node, const NodeView& view) {
  if (node.refused && !node.refused->explanation.cause.empty()) {
    return node.refused->explanation.cause;
  }
  switch (view.condition) {
    case NodeCondition::Lost:
      return node.phase == Phase::Absent ? "The machine was shut down, lost power or was deleted."
                                         : "The host, its network or its agent is down.";
    case NodeCondition::Stopped:
      return input.state.has(fact::kStateUuid)
                 ? "An operator stopped the cluster. Its data is kept."
                 : "An operator stopped the cluster. It has no data.";
    case NodeCondition::Paused:
      return "An operator paused the node. Skep monitors it, but makes no changes and sends no "
             "alerts.";
    case NodeCondition::Refused:
    case NodeCondition::None:
      break;
  }
  const ReconcilerStatus* blocked = blocking_reconciler(node);
  return blocked == nullptr ? "" : blocked->problem().explanation.cause;
}

bool fails_client_probes(const PolicyInput& input, const NodeState& node) {
  using protocol::Usability;
  const Usability found = member_verdict(input.fleet, node.name, input.now.tick).usability;
  return found != Usability::Unknown && found != Usability::Usable &&
         found != Usability::Desynced && found != Usability::Down;
}

/// Describes what clients experience, whether or not the serving nodes are fully verified.
std::string describe_impact(const PolicyInput& input) {
  std::vector<std::string> serving;
  std::vector<std::string> unusable;
  std::uint32_t view_size = 0;
  bool all_known = true;
  for (const NodeState& node : input.fleet.nodes) {
    all_known = all_known && (node.phase == Phase::Online || node.phase == Phase::Absent);
    if (!accepts_queries(node, input.state.get(fact::kStateUuid))) continue;
    (fails_client_probes(input, node) ? unusable : serving).push_back(node.name.value);
    view_size = std::max(view_size, node.health->galera.size);
  }
  if (serving.empty())
    return all_known ? "No member is serving." : "No reachable member is serving.";
  const auto arbitrators =
      membership(input.fleet, input.state.get(fact::kStateUuid)).arbitrators_seen;
  if (serving.size() + arbitrators == input.fleet.nodes.size()) return "All members are serving.";
  const std::string last = serving.back();
  serving.pop_back();
  const std::string subject =
      serving.empty() ? last + " is" : join(serving, ", ") + " and " + last + " are";
  if (!unusable.empty() && view_size > 2)
    return subject + " serving. Applications cannot rely on " + join(unusable, ", ") + ".";
  // Galera's quorum is a majority of the current view, which includes members with offline agents.
  return subject + " serving. " +
         (view_size <= 2 ? "One more failure would stop the cluster."
                         : "Rolling restarts are on hold.");
}

/// Returns the steps that fix this particular problem, if any are known.
std::vector<std::string> specific_fix(const PolicyInput& input, const NodeState& node) {
  const std::string& name = node.name.value;
  std::vector<std::string> fix;
  if (node.refused) fix = node.refused->explanation.fix;
  if (node.delivery.error && awaits_image(node))
    append_lines(fix, node.delivery.error->explanation.fix);
  if (const ReconcilerStatus* blocked = blocking_reconciler(node)) {
    append_lines(fix, blocked->problem().explanation.fix);
  }
  // Docker can hang permanently after a full disk. Suggest a restart only if it has worked on this
  // node before, and if that would not stop a serving member.
  const bool docker_hung =
      node.phase == Phase::Online && node.health && !node.health->engine_responsive;
  const bool serving = needs_permit_to_stop(input, node);
  if (docker_hung && !serving && is_member(input.state, node.name)) {
    fix.push_back("skep ssh " + name + " -- systemctl restart docker");
  }
  if (serving) append_lines(fix, manual_stop_commands(node, input.now.tick));
  if (is_booting(node) && !node.machine->console.empty()) {
    fix.push_back("skep local console " + name + "  # show the boot messages");
    fix.push_back("skep local cut " + name + "  # if the boot hangs; then run `skep up`");
  }
  return fix;
}

/// Falls back to general diagnostics if there is no specific fix.
std::vector<std::string> suggest_fix(const PolicyInput& input, const NodeState& node,
                                     const NodeView& view) {
  const std::string& name = node.name.value;
  if (view.condition == NodeCondition::Stopped) return {"skep up  # start the cluster"};
  std::vector<std::string> fix = specific_fix(input, node);
  if (view.condition == NodeCondition::Paused) fix.push_back("skep resume " + name);
  if (view.condition == NodeCondition::Lost) {
    fix.emplace_back("skep up  # bring the node back");
    // The agent connects through SSH, so it cannot report a change of the address that SSH uses.
    if (!input.config.capabilities.manages_machines)
      fix.emplace_back("If the host has another address now, set that in skep.yaml first.");
  }
  if (!fix.empty()) return fix;
  fix.push_back("skep events " + name + "  # show what happened");
  if (node.phase == Phase::Online || node.phase == Phase::Enrolled) {
    fix.push_back("skep logs " + name + " --container agent");
  }
  fix.emplace_back("skep up  # retry and follow the progress");
  return fix;
}

/// Returns whether `condition` says that nothing can be written to one of the node's volumes.
bool blocks_all_writes(const ActiveCondition& condition, const protocol::Health& health) {
  if (condition.reason != Reason::VolumeAlmostFull)
    return condition.reason == Reason::VolumeUnresponsive;
  const auto percent = health.disk_percent.find(condition.subject);
  return percent != health.disk_percent.end() && percent->second >= 100;
}

/// Returns the condition of a disk or precondition that keeps the member from working, or null.
const ActiveCondition* find_root_cause(const NodeView& view) {
  if (!view.health) return nullptr;
  for (const ActiveCondition& condition : view.verdict.conditions) {
    if (blocks_all_writes(condition, *view.health)) return &condition;
    const auto matches = std::ranges::count(view.health->preconditions.unmet, condition.reason,
                                            &protocol::UnmetPrecondition::reason);
    if (matches > 0 && condition.severity == Severity::Critical) return &condition;
  }
  return nullptr;
}

/// The node's own state becomes evidence: it is expected, but shows how far the work has come.
void explain_maintenance(const std::string& work, Why& why) {
  std::vector<std::string>& evidence = why.explanation.evidence;
  if (!why.summary.empty()) evidence.insert(evidence.begin(), why.summary);
  why.reason = Reason::NodeInMaintenance;
  why.summary = work;
  why.explanation.cause = "This is planned work.";
  why.explanation.fix = {"skep operation show  # follow its progress"};
}

}  // namespace

void explain(const PolicyInput& input, const NodeState& node, NodeView& view) {
  const ReconcilerStatus* summarized = summarize(node, view, input.now.tick);
  Why& why = view.why;
  if (needs_permit_to_stop(input, node) && !manual_stop_commands(node, input.now.tick).empty() &&
      view.condition == NodeCondition::None) {
    summarized = permit_requester(node);
    why.reason = Reason::MemberBlocksDockerRestart;
    why.summary = describe_report(summarized->report);
  }
  why.explanation.evidence = collect_evidence(input, node, view, summarized);
  why.explanation.cause = describe_cause(input, node, view);
  why.impact = describe_impact(input);
  if (why.reason != Reason::None) why.explanation.fix = suggest_fix(input, node, view);
  const auto work = planned_maintenance(input.state, node);
  if (work && view.condition != NodeCondition::Refused) explain_maintenance(*work, why);
}

void explain_verdict(NodeView& view) {
  Why& why = view.why;
  const bool generic = why.reason == Reason::None || why.reason == Reason::Reconciling ||
                       why.reason == Reason::MemberNotReady;
  const ActiveCondition* cause = find_root_cause(view);
  // Behind a hung or full disk, any step of the agent can be the one that waits.
  const bool disk_fails = cause != nullptr && blocks_all_writes(*cause, *view.health) &&
                          view.condition == NodeCondition::None && !generic;
  const bool symptom =
      cause != nullptr &&
      (disk_fails || why.reason == Reason::ChangeFailed || why.reason == Reason::MemberCrashLoop ||
       why.reason == Reason::MemberStarting || why.reason == Reason::ClientPortUnreachable);
  if ((!generic && !symptom) || view.verdict.severity < Severity::Warning) return;
  const ActiveCondition& worst = cause != nullptr ? *cause : view.verdict.conditions.front();
  const std::string observed = why.summary;
  why.reason = worst.reason;
  why.summary = worst.message;
  why.duration = worst.duration;
  if (worst.explanation != Explanation{}) why.explanation = worst.explanation;
  if (symptom) why.explanation.evidence.push_back(observed);
}

}  // namespace skep::coordinator
