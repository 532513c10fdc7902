#include "coordinator/runtime/service/concern.h"

#include <algorithm>
#include <set>
#include <utility>

#include "coordinator/cli/render/status.h"

namespace skep::coordinator {
namespace {

std::string words_of(const NodeView& node) {
  if (!node.why_means.empty()) return node.why_means;
  return node.beside_words.empty() ? node.doing : node.beside_words;
}

/// Told already, or in maintenance: a server that is missing is one of these nodes.
bool is_told(const Remark& remark, const View& view, const std::set<NodeId>& nodes) {
  if (!remark.node.empty()) return nodes.contains(remark.node);
  const bool of_servers = remark.key.starts_with("consul.") || remark.key.starts_with("swarm.");
  return remark.gravity == Gravity::Critical ? of_servers && !view.serves : !nodes.empty();
}

/// What the verdicts say beyond that.
void add_verdict(const View& view, std::vector<Concern>& concerns) {
  std::set<NodeId> nodes;
  for (const Concern& one : concerns) nodes.insert(one.node);
  for (const NodeView& node : view.nodes) {
    if (node.beside == Beside::Paused) nodes.insert(node.name);
  }
  for (const Remark& remark : view.verdict.remarks) {
    if (remark.key == "galera.size") continue;
    const std::string next = remark.node.empty() ? "skep status" : "skep why " + remark.node.value;
    concerns.push_back({.node = remark.node,
                        .key = std::string(kOfHealth) + remark.key,
                        .critical = remark.gravity == Gravity::Critical,
                        .words = remark.words,
                        .quiet = remark.gravity < Gravity::Warns || is_told(remark, view, nodes),
                        .seen = {},
                        .next = {next}});
  }
}

}  // namespace

Concern nobody_watches(const std::string& why, std::vector<std::string> next) {
  return {.key = "watch",
          .critical = true,
          .words = "nobody watches it: " + why,
          .next = std::move(next)};
}

View unwatched(View last, const std::string& why, Utc now) {
  const Duration old = std::max(now - last.at, Duration{0});
  last.running += old;
  for (NodeView& node : last.nodes) {
    if (node.seen) *node.seen += old;
  }
  const Concern trouble = nobody_watches(why, {});
  std::vector<Remark> remarks = std::move(last.verdict.remarks);
  remarks.push_back(
      {.gravity = Gravity::Critical, .key = trouble.key, .words = trouble.words, .lasts = old});
  last.verdict = verdict_of(std::move(remarks), "", last.verdict.age + old);
  return last;
}

std::vector<Concern> concerns_of(const View& view) {
  std::vector<Concern> concerns;
  if (view.down || view.state_uuid.empty()) return concerns;
  if (paused_count(view) == view.nodes.size()) return concerns;
  if (!view.serves) {
    concerns.push_back({.key = std::string(kServes),
                        .critical = true,
                        .words = view.cluster + " " + cluster_words(view),
                        .next = {"skep status", "skep recover --dry-run"}});
  }
  for (const NodeView& node : view.nodes) {
    if (serves_clients(node) || node.beside == Beside::Paused) continue;
    std::string key = node.beside == Beside::Lost      ? "lost"
                      : node.beside == Beside::Refused ? "refused"
                                                       : "not_serving";
    concerns.push_back({.node = node.name,
                        .key = std::move(key),
                        .words = words_of(node),
                        .seen = node.why_seen,
                        .next = in_one_line(node.why_next)});
  }
  add_verdict(view, concerns);
  return concerns;
}

}  // namespace skep::coordinator
