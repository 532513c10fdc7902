#include "coordinator/policy/why.h"

#include <fmt/format.h>

#include <algorithm>

#include "coordinator/model/report.h"
#include "coordinator/model/serving.h"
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

void append_lines(std::vector<std::string>& lines, const std::vector<std::string>& more) {
  lines.insert(lines.end(), more.begin(), more.end());
}

/// Sets the reason, summary and duration of `view.why`.
void summarize(const NodeState& node, NodeView& view, Tick now) {
  Why& why = view.why;
  why.summary = view.beside == Beside::None ? view.doing : view.beside_words;
  why.duration = view.since;
  if (node.refused) {
    const Reason reason = node.refused->reason;
    why.reason = reason == Reason::None ? Reason::OperatorRequired : reason;
  } else if (view.beside == Beside::Stopped) {
    why.reason = Reason::ClusterStopped;
  } else if (view.beside == Beside::Paused) {
    why.reason = Reason::NodePaused;
  } else if (view.beside == Beside::Lost) {
    why.reason = node.phase == Phase::Absent ? Reason::MachineOff : Reason::AgentSilent;
    why.duration = view.seen.value_or(view.since);
  } else if (view.beside == Beside::None && node.phase != Phase::Speaking) {
    why.reason = connection_reason(node);
  } else if (view.beside == Beside::None && view.gate) {
    // Reconcilers behind a closed gate do not run, so their reports are out of date.
    why.reason = *view.gate;
  } else if (const RoomSeen* blocked = hindered(node)) {
    // A reconciler that failed earlier and is now pending reports no reason.
    const Reason reason = blocked->trouble().reason;
    why.reason = reason == Reason::None ? Reason::Reconciling : reason;
    why.summary = headline(blocked->trouble());
    why.duration = now - blocked->failing_since.value_or(blocked->state_since);
  } else if (view.stage != Stage::Serving) {
    const bool applied = stage_of(node, false) == Stage::Serving;
    why.reason = applied ? Reason::MemberNotReady : Reason::Reconciling;
    if (why.summary.empty()) why.summary = state_in_words(node);
  } else {
    why = {};
  }
}

std::vector<std::string> collect_evidence(const Situation& situation, const NodeState& node,
                                          const NodeView& view) {
  std::vector<std::string> evidence;
  if (view.seen) {
    evidence.push_back((node.heard ? "its agent spoke " : "a command last heard its agent ") +
                       ago(*view.seen));
  } else {
    evidence.emplace_back("its agent was never heard");
  }
  if (node.machine && node.machine->kind == kHostKind) {
    if (!node.hello) evidence.emplace_back("nobody but ssh says whether this host runs");
  } else if (node.machine) {
    evidence.push_back(std::string("the provider says ") +
                       (node.machine->running ? "running" : "off") +
                       (node.machine->words.empty() ? "" : ": " + node.machine->words));
    if (boots(node) && !node.machine->console.empty()) {
      evidence.push_back("its console says last: " + node.machine->console);
    }
  } else if (node.phase == Phase::Absent) {
    evidence.emplace_back("the provider knows no machine of this name");
  }
  if (node.calls.failures > 0) {
    evidence.push_back(fmt::format("{} ({} tries)", node.calls.words, node.calls.failures));
  }
  if (node.refused) {
    evidence.push_back(node.refused->message);
    append_lines(evidence, node.refused->explanation.evidence);
  }
  const RoomSeen* refusing =
      view.beside == Beside::Refused && !node.refused ? hindered(node) : nullptr;
  for (const auto& [name, room] : node.rooms) {
    const RoomState state = room.report.state;
    if (state == RoomState::Failed || state == RoomState::Refused || state == RoomState::Waiting ||
        room.failing_since) {
      const protocol::Report& report = room.trouble();
      // The message of a refusal is already the summary.
      if (&room != refusing || report.explanation.evidence.empty()) {
        evidence.push_back(headline(report));
      }
      append_lines(evidence, report.explanation.evidence);
    }
  }
  append_lines(evidence, node.donor_said);
  if (asks_for_permit(node) != nullptr && !permit_for(situation.record, node.name)) {
    const std::string obstacle = permit_waits_for(situation, node);
    if (!obstacle.empty()) evidence.push_back("its permit waits for " + obstacle);
  }
  return evidence;
}

/// What the database's clients find, whatever has still to be proved of the node around it.
std::size_t count_serving(const Situation& situation) {
  const std::string& uuid = situation.record.get(fact::kStateUuid);
  return static_cast<std::size_t>(std::ranges::count_if(
      situation.fleet.nodes, [&](const NodeState& node) { return takes_statements(node, uuid); }));
}

std::string describe_cause(const Situation& situation, const NodeState& node,
                           const NodeView& view) {
  if (node.refused && !node.refused->explanation.cause.empty()) {
    return node.refused->explanation.cause;
  }
  const bool rests = view.beside == Beside::Stopped || view.beside == Beside::Paused;
  if (const RoomSeen* room = hindered(node); room != nullptr && !rests) {
    const std::string& cause = room->trouble().explanation.cause;
    if (!cause.empty()) return cause;
  }
  switch (view.beside) {
    case Beside::Lost:
      return "the host, its network or its agent is down";
    case Beside::Stopped:
      return !situation.record.has(fact::kStateUuid)
                 ? "the layers are off by `skep down`; there is no data"
                 : "the layers are off by `skep down`; the data is kept";
    case Beside::Refused:
      return "a person must act; nothing was changed there";
    case Beside::Paused:
      return "it is watched and not touched, and tells no alert";
    case Beside::None:
      break;
  }
  if (view.stage == Stage::Serving) return "it serves";
  if (node.phase == Phase::Absent) return "there is nothing to look at until it runs";
  // At a gate a later room's last words are old.
  if (const RoomSeen* room = hindered(node); room != nullptr && !view.gate) {
    return "it does not climb beyond " + room->report.room.value + " until that is proved";
  }
  return view.doing;
}

/// Returns the operator's next steps: first those for this problem, then general diagnostics.
std::vector<std::string> suggest_fix(const Situation& situation, const NodeState& node,
                                     const NodeView& view) {
  const std::string& name = node.name.value;
  const bool rests = view.beside == Beside::Paused;
  std::vector<std::string> fix;
  if (node.refused) fix = node.refused->explanation.fix;
  if (const RoomSeen* blocked = hindered(node)) {
    append_lines(fix, blocked->trouble().explanation.fix);
  }
  // It served here, so that its engine answered once; after a full disk one may answer nobody for
  // as long as it runs.  A member that still serves beside it would end with it.
  const bool silent = node.phase == Phase::Speaking && node.health && !node.health->engine_answers;
  const bool serves = takes_statements(node, situation.record.get(fact::kStateUuid));
  if (silent && !serves && is_member(situation.record, node.name)) {
    fix.push_back("skep ssh " + name + " -- systemctl restart docker");
  }
  if (serves) append_lines(fix, end_member_by_hand(node, situation.now.tick));
  // Its own console tells why a machine does not boot, which nobody learns over the network.
  if (boots(node) && !node.machine->console.empty()) {
    fix.push_back("skep local console " + name + "  # what its boot printed");
    fix.push_back("skep local cut " + name +
                  "  # where that stands still; `skep up` starts it again");
  }
  if (rests) fix.push_back("skep resume " + name);
  fix.push_back("skep events " + name);
  if (node.phase == Phase::Speaking || node.phase == Phase::Enrolled) {
    fix.push_back("skep logs " + name);
  }
  if (!rests) fix.emplace_back("skep up");
  return fix;
}

}  // namespace

void explain(const Situation& situation, const NodeState& node, NodeView& view) {
  summarize(node, view, situation.now.tick);
  Why& why = view.why;
  const std::string& uuid = situation.record.get(fact::kStateUuid);
  if (takes_statements(node, uuid) && !end_member_by_hand(node, situation.now.tick).empty() &&
      view.beside == Beside::None) {
    why.reason = Reason::MemberBlocksDockerRestart;
    why.summary = headline(asks_for_permit(node)->report);
  }
  why.explanation.evidence = collect_evidence(situation, node, view);
  why.explanation.cause = describe_cause(situation, node, view);
  const std::size_t total = situation.fleet.nodes.size();
  const std::size_t serving = count_serving(situation);
  if (why.reason == Reason::None && serving == total) return;
  why.impact = fmt::format("{} serves on {} of {} nodes", situation.config.cluster, serving, total);
  if (serving > 0 && serving < total) {
    why.impact += "; no other node may be taken out until it is back";
  }
  why.explanation.fix = suggest_fix(situation, node, view);
}

void explain_verdict(NodeView& view) {
  Why& why = view.why;
  const bool generic = why.reason == Reason::None || why.reason == Reason::Reconciling ||
                       why.reason == Reason::MemberNotReady;
  if (!generic || view.verdict.severity < Severity::Warning) return;
  const Remark& worst = view.verdict.remarks.front();
  why.reason = worst.reason;
  why.summary = why.explanation.cause = worst.words;
  why.duration = worst.lasts;
}

}  // namespace skep::coordinator
