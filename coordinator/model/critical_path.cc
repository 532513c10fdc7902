#include "coordinator/model/critical_path.h"

#include <algorithm>
#include <array>
#include <functional>
#include <optional>
#include <set>
#include <string_view>

#include "protocol/reconciler_names.h"

namespace skep::coordinator {
namespace {

/// Shorter waits are the agent's own turn-around, not a gate.
constexpr Duration kWaitLeast{500};

struct Bar {
  std::string_view room;
  Activity what;
};

constexpr std::array kBars{
    Bar{protocol::reconciler::kIdentity, Activity::Identity},
    Bar{protocol::reconciler::kTime, Activity::Identity},
    Bar{protocol::reconciler::kPackages, Activity::Packages},
    Bar{protocol::reconciler::kPartition, Activity::Disk},
    Bar{protocol::reconciler::kLvm, Activity::Disk},
    Bar{protocol::reconciler::kFilesystem, Activity::Disk},
    Bar{protocol::reconciler::kMount, Activity::Disk},
    Bar{protocol::reconciler::kResolv, Activity::Docker},
    Bar{protocol::reconciler::kEngine, Activity::Docker},
    Bar{protocol::reconciler::kImages, Activity::Images},
    Bar{protocol::reconciler::kPosition, Activity::Position},
    Bar{protocol::reconciler::kConnectivity, Activity::Consul},
    Bar{protocol::reconciler::kConsul, Activity::Consul},
    Bar{protocol::reconciler::kSwarm, Activity::Swarm},
    Bar{protocol::reconciler::kNetwork, Activity::Network},
    Bar{protocol::reconciler::kGalera, Activity::Join},
    Bar{protocol::reconciler::kSettings, Activity::Join},
};

/// What every node does, in order, before it bootstraps or joins.
constexpr std::array kOrder{Activity::Boot,     Activity::Install,  Activity::Identity,
                            Activity::Packages, Activity::Disk,     Activity::Docker,
                            Activity::Images,   Activity::Position, Activity::Consul,
                            Activity::Swarm,    Activity::Network};

Activity bar_of(std::string_view reconciler, bool bootstraps) {
  const auto found = std::ranges::find(kBars, reconciler, &Bar::room);
  if (found == kBars.end()) return Activity::Other;
  return found->what == Activity::Join && bootstraps ? Activity::Bootstrap : found->what;
}

/// One node's work, gathered from its events in order; they outlive it.
struct Gather {
  std::vector<Span> done;
  std::map<Activity, Duration> open;  // what -> since
  /// Rooms that were proved once: later looks are no climb.
  std::set<std::string_view, std::less<>> finished;
  bool spoke = false;

  void begin(Activity what, Duration at) { open.try_emplace(what, at); }

  void end(Activity what, Duration at) {
    const auto began = open.find(what);
    if (began == open.end()) return;
    done.push_back({what, began->second, at});
    open.erase(began);
  }
};

void take(Gather& node, const LedgerEvent& event, Duration at, const NodeId& seeder) {
  const EventKind kind = event.kind;
  if (event.room.empty()) {
    if (kind == EventKind::MachineOrdered) node.begin(Activity::Boot, at);
    if (kind == EventKind::SshConnected) node.end(Activity::Boot, at);
    if (kind == EventKind::InstallStarted) node.begin(Activity::Install, at);
    // An agent of another build is replaced while it speaks, and is not greeted again.
    if (kind == EventKind::AgentInstalled && node.spoke) node.end(Activity::Install, at);
    if (kind == EventKind::AgentConnected) {
      node.spoke = true;
      node.end(Activity::Boot, at);
      node.end(Activity::Install, at);
    }
    return;
  }
  if (node.finished.contains(event.room)) return;
  const Activity what = bar_of(event.room, event.node == seeder);
  const Duration began = event.took.count() > 0 && event.took < at ? at - event.took : at;
  node.begin(what, kind == EventKind::ReconcilerStarted ? at : began);
  if (kind != EventKind::ReconcilerReady) return;
  node.end(what, at);
  node.finished.insert(event.room);
}

/// In the order of time; pieces of one kind that touch become one, and gaps are waits.
std::vector<Span> tidy(std::vector<Span> pieces) {
  std::ranges::stable_sort(pieces, {}, &Span::from);
  std::vector<Span> bar;
  for (Span& piece : pieces) {
    if (!bar.empty() && bar.back().what == piece.what && piece.from - bar.back().to < kWaitLeast) {
      bar.back().to = std::max(bar.back().to, piece.to);
      continue;
    }
    if (!bar.empty() && piece.from - bar.back().to >= kWaitLeast) {
      bar.push_back({Activity::Waiting, bar.back().to, piece.from});
    }
    bar.push_back(std::move(piece));
  }
  return bar;
}

/// The work on another node that ended last at or before `at`.
std::optional<std::pair<NodeId, std::size_t>> opener(const NodeSpans& nodes, const NodeId& waits,
                                                     Duration at) {
  std::optional<std::pair<NodeId, std::size_t>> best;
  Duration latest{-1};
  for (const auto& [node, bar] : nodes) {
    if (node == waits) continue;
    for (std::size_t i = 0; i < bar.size(); ++i) {
      if (bar[i].what == Activity::Waiting || bar[i].to > at + kWaitLeast || bar[i].to <= latest)
        continue;
      latest = bar[i].to;
      best = {node, i};
    }
  }
  return best;
}

}  // namespace

NodeSpans spans(const std::vector<LedgerEvent>& events, Utc began, Utc now) {
  std::map<NodeId, Gather> nodes;
  NodeId seeder;
  for (const LedgerEvent& event : events) {
    if (event.kind == EventKind::BootstrapStarted) seeder = event.node;
  }
  for (const LedgerEvent& event : events) {
    if (event.node.empty()) continue;
    const Duration at = std::max(event.at - began, Duration{0});
    take(nodes[event.node], event, at, seeder);
  }
  NodeSpans all;
  for (auto& [name, node] : nodes) {
    for (const auto& [what, since] : node.open) {
      node.done.push_back({what, since, now - began});
    }
    if (auto bar = tidy(std::move(node.done)); !bar.empty()) all[name] = std::move(bar);
  }
  return all;
}

std::vector<Span> critical_path(const NodeSpans& nodes) {
  std::optional<std::pair<NodeId, std::size_t>> at;
  Duration last{-1};
  for (const auto& [node, bar] : nodes) {
    if (bar.back().to <= last) continue;
    last = bar.back().to;
    at = {node, bar.size() - 1};
  }
  std::vector<Span> path;
  while (at) {
    const auto& [node, index] = *at;
    const Span& span = nodes.at(node)[index];
    if (span.what != Activity::Waiting) {
      path.push_back({span.what, span.from, span.to, node});
      at = index == 0 ? std::nullopt : std::optional(std::pair(node, index - 1));
      continue;
    }
    auto next = opener(nodes, node, span.to);
    // Never forward in time: a wait that nobody's work ended is passed over on the same node.
    const bool back = next && nodes.at(next->first)[next->second].from < span.to &&
                      nodes.at(next->first)[next->second].to > span.from;
    at = back ? next : (index == 0 ? std::nullopt : std::optional(std::pair(node, index - 1)));
  }
  std::ranges::reverse(path);
  return path;
}

std::map<std::string, Duration> durations(const NodeSpans& nodes) {
  std::map<std::string, Duration> longest;
  for (const auto& [node, bar] : nodes) {
    std::map<Activity, Duration> own;
    for (const Span& span : bar) {
      if (span.what != Activity::Waiting) own[span.what] += span.to - span.from;
    }
    for (const auto& [what, took] : own) {
      Duration& maximum = longest[std::string(to_string(what))];
      maximum = std::max(maximum, took);
    }
  }
  return longest;
}

std::optional<Duration> still_to_go(const NodeSpans& nodes, const std::vector<NodeId>& all,
                                    const std::map<std::string, Duration>& earlier,
                                    Duration running) {
  if (earlier.empty()) return std::nullopt;
  const auto took = [&](Activity what) {
    const auto found = earlier.find(std::string(to_string(what)));
    return found == earlier.end() ? Duration{0} : found->second;
  };
  Duration until_members{0};
  bool seeded = false;
  Duration joins{0};
  for (const NodeId& name : all) {
    const auto bar = nodes.find(name);
    std::map<Activity, Duration> own;
    bool member = false;
    if (bar != nodes.end()) {
      for (const Span& span : bar->second) {
        own[span.what] += span.to - span.from;
        member = member || ((span.what == Activity::Bootstrap || span.what == Activity::Join) &&
                            span.to < running);
        seeded = seeded || (span.what == Activity::Bootstrap && span.to < running);
      }
    }
    if (member) continue;
    joins += std::max(took(Activity::Join) - own[Activity::Join], Duration{0});
    Duration left{0};
    for (std::size_t i = 0; i < kOrder.size(); ++i) {
      const bool passed =
          std::any_of(kOrder.begin() + static_cast<std::ptrdiff_t>(i) + 1, kOrder.end(),
                      [&](Activity later) { return own.contains(later); });
      if (passed) continue;
      left += std::max(took(kOrder[i]) - own[kOrder[i]], Duration{0});
    }
    until_members = std::max(until_members, left);
  }
  if (!seeded && joins.count() > 0)
    joins += took(Activity::Bootstrap) - std::min(took(Activity::Bootstrap), took(Activity::Join));
  return until_members + joins;
}

}  // namespace skep::coordinator
