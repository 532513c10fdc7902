#include "coordinator/runtime/service/concern.h"

#include <algorithm>
#include <set>
#include <utility>

#include "coordinator/model/status_summary.h"

namespace skep::coordinator {
namespace {

bool is_raft_condition(Reason reason) {
  return reason == Reason::ConsulQuorumLost || reason == Reason::ConsulVotersMissing ||
         reason == Reason::ConsulNoLeader || reason == Reason::ConsulLeaderFlapping ||
         reason == Reason::SwarmQuorumLost || reason == Reason::SwarmManagersMissing ||
         reason == Reason::SwarmNoLeader;
}

/// Told already, or in maintenance: a server that is missing is one of these nodes.
bool is_told(const Remark& remark, const View& view, const std::set<NodeId>& nodes) {
  if (!remark.node.empty()) return nodes.contains(remark.node);
  const bool of_servers = is_raft_condition(remark.reason);
  return remark.severity == Severity::Critical ? of_servers && !view.serves : !nodes.empty();
}

/// What the verdicts say beyond that.
void add_verdict(const View& view, std::vector<Concern>& concerns) {
  std::set<NodeId> nodes;
  for (const Concern& one : concerns) nodes.insert(one.node);
  for (const NodeView& node : view.nodes) {
    if (node.beside == Beside::Paused) nodes.insert(node.name);
  }
  for (const Remark& remark : view.verdict.remarks) {
    if (remark.reason == Reason::MembersMissing) continue;
    const std::string next = remark.node.empty() ? "skep status" : "skep why " + remark.node.value;
    concerns.push_back(
        {.node = remark.node,
         .reason = remark.reason,
         .subject = remark.subject,
         .critical = remark.severity == Severity::Critical,
         .words = remark.words,
         .quiet = remark.severity < Severity::Warning || is_told(remark, view, nodes),
         .explanation = {.fix = {next}}});
  }
}

}  // namespace

bool is_health_condition(const Concern& concern) {
  const Reason reason = concern.reason;
  return reason != Reason::NotMonitored && reason != Reason::ClusterNotServing &&
         reason != Reason::NodeLost && reason != Reason::NodeRefused &&
         reason != Reason::NodeNotServing;
}

Concern nobody_watches(const std::string& why, std::vector<std::string> next) {
  return {.reason = Reason::NotMonitored,
          .critical = true,
          .words = "nobody watches it: " + why,
          .explanation = {.fix = std::move(next)}};
}

View unwatched(View last, const std::string& why, Utc now) {
  const Duration old = std::max(now - last.at, Duration{0});
  last.running += old;
  for (NodeView& node : last.nodes) {
    if (node.seen) *node.seen += old;
  }
  const Concern trouble = nobody_watches(why, {});
  std::vector<Remark> remarks = std::move(last.verdict.remarks);
  remarks.push_back({.severity = Severity::Critical,
                     .reason = trouble.reason,
                     .words = trouble.words,
                     .lasts = old});
  last.verdict = verdict_of(std::move(remarks), "", last.verdict.age + old);
  return last;
}

std::vector<Concern> concerns_of(const View& view) {
  std::vector<Concern> concerns;
  if (view.down || view.state_uuid.empty()) return concerns;
  if (paused_count(view) == view.nodes.size()) return concerns;
  if (!view.serves) {
    concerns.push_back({.reason = Reason::ClusterNotServing,
                        .critical = true,
                        .words = view.cluster + " " + cluster_words(view),
                        .explanation = {.fix = {"skep status", "skep recover --dry-run"}}});
  }
  for (const NodeView& node : view.nodes) {
    if (serves_clients(node) || node.beside == Beside::Paused) continue;
    const Reason reason = node.beside == Beside::Lost      ? Reason::NodeLost
                          : node.beside == Beside::Refused ? Reason::NodeRefused
                                                           : Reason::NodeNotServing;
    concerns.push_back({.node = node.name,
                        .reason = reason,
                        .node_reason = node.why.reason,
                        .words = node.why.summary,
                        .explanation = node.why.explanation,
                        .impact = node.why.impact});
  }
  add_verdict(view, concerns);
  return concerns;
}

}  // namespace skep::coordinator
