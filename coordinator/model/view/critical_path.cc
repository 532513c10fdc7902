#include "coordinator/model/view/critical_path.h"

#include <algorithm>
#include <array>
#include <functional>
#include <optional>
#include <set>
#include <string_view>

#include "protocol/reconciler_names.h"

namespace skep::coordinator {
namespace {

/// A shorter gap is the agent's own latency, not a wait at a gate.
constexpr Duration kMinGateWait{500};

struct ReconcilerActivity {
  std::string_view reconciler;
  Activity activity;
};

constexpr std::array kReconcilerActivities{
    ReconcilerActivity{protocol::reconciler::kIdentity, Activity::Identity},
    ReconcilerActivity{protocol::reconciler::kUsers, Activity::Identity},
    ReconcilerActivity{protocol::reconciler::kTime, Activity::Identity},
    ReconcilerActivity{protocol::reconciler::kPackages, Activity::Packages},
    ReconcilerActivity{protocol::reconciler::kWipe, Activity::Disk},
    ReconcilerActivity{protocol::reconciler::kPartition, Activity::Disk},
    ReconcilerActivity{protocol::reconciler::kEncryption, Activity::Disk},
    ReconcilerActivity{protocol::reconciler::kLvm, Activity::Disk},
    ReconcilerActivity{protocol::reconciler::kFilesystem, Activity::Disk},
    ReconcilerActivity{protocol::reconciler::kMount, Activity::Disk},
    ReconcilerActivity{protocol::reconciler::kDriver, Activity::Disk},
    ReconcilerActivity{protocol::reconciler::kGrowth, Activity::Disk},
    ReconcilerActivity{protocol::reconciler::kResolv, Activity::Docker},
    ReconcilerActivity{protocol::reconciler::kFirewall, Activity::Docker},
    ReconcilerActivity{protocol::reconciler::kCertificates, Activity::Docker},
    ReconcilerActivity{protocol::reconciler::kErasure, Activity::Docker},
    ReconcilerActivity{protocol::reconciler::kEngine, Activity::Docker},
    ReconcilerActivity{protocol::reconciler::kImages, Activity::Images},
    ReconcilerActivity{protocol::reconciler::kBackup, Activity::Position},
    ReconcilerActivity{protocol::reconciler::kRestore, Activity::Position},
    ReconcilerActivity{protocol::reconciler::kPosition, Activity::Position},
    ReconcilerActivity{protocol::reconciler::kConnectivity, Activity::Consul},
    ReconcilerActivity{protocol::reconciler::kConsul, Activity::Consul},
    ReconcilerActivity{protocol::reconciler::kSwarm, Activity::Swarm},
    ReconcilerActivity{protocol::reconciler::kNetwork, Activity::Network},
    ReconcilerActivity{protocol::reconciler::kForwarding, Activity::Network},
    ReconcilerActivity{protocol::reconciler::kGalera, Activity::Join},
    ReconcilerActivity{protocol::reconciler::kProxy, Activity::Join},
    ReconcilerActivity{protocol::reconciler::kManagerImage, Activity::Join},
    ReconcilerActivity{protocol::reconciler::kManager, Activity::Join},
    ReconcilerActivity{protocol::reconciler::kSoftware, Activity::Join},
    ReconcilerActivity{protocol::reconciler::kSettings, Activity::Join},
};

/// What every node does, in order, before it bootstraps or joins.
constexpr std::array kPreparationOrder{Activity::Boot,     Activity::Install,  Activity::Identity,
                                       Activity::Packages, Activity::Disk,     Activity::Docker,
                                       Activity::Images,   Activity::Position, Activity::Consul,
                                       Activity::Swarm,    Activity::Network};

Activity activity_for(std::string_view reconciler, bool bootstraps) {
  const auto found =
      std::ranges::find(kReconcilerActivities, reconciler, &ReconcilerActivity::reconciler);
  if (found == kReconcilerActivities.end()) return Activity::Other;
  return found->activity == Activity::Join && bootstraps ? Activity::Bootstrap : found->activity;
}

/// Collects one node's spans. The events must be in order and must outlive the collector.
struct SpanCollector {
  std::vector<Span> done;
  std::map<Activity, Duration> open;  // The start time of each unfinished activity.
  /// The reconciler that began each open activity. Others can finish while it is still waiting.
  std::map<Activity, std::string_view> begun_by;
  /// Reconcilers that have been ready once. Their later passes are not part of the bring-up.
  std::set<std::string_view, std::less<>> finished;
  bool connected = false;

  void begin(Activity activity, Duration at) { open.try_emplace(activity, at); }

  void end(Activity activity, Duration at) {
    const auto started = open.find(activity);
    if (started == open.end()) return;
    done.push_back({activity, started->second, at});
    open.erase(started);
  }
};

void collect_event(SpanCollector& node, const LedgerEvent& event, Duration at,
                   const NodeId& bootstrap_node) {
  const EventKind kind = event.kind;
  if (event.reconciler.empty()) {
    if (kind == EventKind::MachineOrdered) node.begin(Activity::Boot, at);
    if (kind == EventKind::SshConnected) node.end(Activity::Boot, at);
    if (kind == EventKind::InstallStarted) node.begin(Activity::Install, at);
    // No AgentConnected event follows the upgrade of an agent that was already connected.
    if (kind == EventKind::AgentInstalled && node.connected) node.end(Activity::Install, at);
    if (kind == EventKind::AgentConnected) {
      node.connected = true;
      node.end(Activity::Boot, at);
      node.end(Activity::Install, at);
    }
    return;
  }
  if (node.finished.contains(event.reconciler)) return;
  const Activity activity = activity_for(event.reconciler, event.node == bootstrap_node);
  const Duration started =
      event.duration.count() > 0 && event.duration < at ? at - event.duration : at;
  node.begin(activity, kind == EventKind::ReconcilerStarted ? at : started);
  const auto first = node.begun_by.try_emplace(activity, event.reconciler).first;
  if (kind != EventKind::ReconcilerReady) return;
  node.finished.insert(event.reconciler);
  if (first->second != event.reconciler) return;
  node.end(activity, at);
  node.begun_by.erase(first);
}

/// Sorts spans by time, merges adjacent ones of the same activity, and fills gaps with waits.
std::vector<Span> merge_spans(std::vector<Span> pieces) {
  std::ranges::stable_sort(pieces, {}, &Span::from);
  std::vector<Span> timeline;
  for (Span& piece : pieces) {
    if (!timeline.empty() && timeline.back().activity == piece.activity &&
        piece.from - timeline.back().to < kMinGateWait) {
      timeline.back().to = std::max(timeline.back().to, piece.to);
      continue;
    }
    if (!timeline.empty() && piece.from - timeline.back().to >= kMinGateWait) {
      timeline.push_back({Activity::Waiting, timeline.back().to, piece.from});
    }
    timeline.push_back(std::move(piece));
  }
  return timeline;
}

/// Returns the node and index of the last work that finished on another node by `at`.
std::optional<std::pair<NodeId, std::size_t>> find_unblocking_span(const NodeSpans& nodes,
                                                                   const NodeId& waiting_node,
                                                                   Duration at) {
  std::optional<std::pair<NodeId, std::size_t>> best;
  Duration latest{-1};
  for (const auto& [node, timeline] : nodes) {
    if (node == waiting_node) continue;
    for (std::size_t i = 0; i < timeline.size(); ++i) {
      if (timeline[i].activity == Activity::Waiting || timeline[i].to > at + kMinGateWait ||
          timeline[i].to <= latest)
        continue;
      latest = timeline[i].to;
      best = {node, i};
    }
  }
  return best;
}

}  // namespace

NodeSpans build_spans(const std::vector<LedgerEvent>& events, Utc started, Utc now) {
  std::map<NodeId, SpanCollector> nodes;
  NodeId bootstrap_node;
  for (const LedgerEvent& event : events) {
    if (event.kind == EventKind::BootstrapStarted) bootstrap_node = event.node;
  }
  for (const LedgerEvent& event : events) {
    if (event.node.empty()) continue;
    const Duration at = std::max(event.at - started, Duration{0});
    collect_event(nodes[event.node], event, at, bootstrap_node);
  }
  NodeSpans all;
  for (auto& [name, node] : nodes) {
    for (const auto& [activity, since] : node.open) {
      node.done.push_back({activity, since, now - started});
    }
    if (auto timeline = merge_spans(std::move(node.done)); !timeline.empty())
      all[name] = std::move(timeline);
  }
  return all;
}

std::vector<Span> critical_path(const NodeSpans& nodes) {
  std::optional<std::pair<NodeId, std::size_t>> at;
  Duration last{-1};
  for (const auto& [node, timeline] : nodes) {
    if (timeline.back().to <= last) continue;
    last = timeline.back().to;
    at = {node, timeline.size() - 1};
  }
  std::vector<Span> path;
  while (at) {
    const auto& [node, index] = *at;
    const Span& span = nodes.at(node)[index];
    if (span.activity != Activity::Waiting) {
      path.push_back({span.activity, span.from, span.to, node});
      at = index == 0 ? std::nullopt : std::optional(std::pair(node, index - 1));
      continue;
    }
    auto next = find_unblocking_span(nodes, node, span.to);
    // If no other node's work ended during this wait, continue on the same node.
    const bool back = next && nodes.at(next->first)[next->second].from < span.to &&
                      nodes.at(next->first)[next->second].to > span.from;
    at = back ? next : (index == 0 ? std::nullopt : std::optional(std::pair(node, index - 1)));
  }
  std::ranges::reverse(path);
  return path;
}

std::map<std::string, Duration> longest_durations(const NodeSpans& nodes) {
  std::map<std::string, Duration> longest;
  for (const auto& [node, timeline] : nodes) {
    std::map<Activity, Duration> own;
    for (const Span& span : timeline) {
      if (span.activity != Activity::Waiting) own[span.activity] += span.to - span.from;
    }
    for (const auto& [activity, took] : own) {
      Duration& maximum = longest[std::string(to_string(activity))];
      maximum = std::max(maximum, took);
    }
  }
  return longest;
}

std::optional<Duration> estimate_remaining(const NodeSpans& nodes, const std::vector<NodeId>& names,
                                           const std::map<std::string, Duration>& previous,
                                           Duration elapsed) {
  if (previous.empty()) return std::nullopt;
  const auto took = [&](Activity activity) {
    const auto found = previous.find(std::string(to_string(activity)));
    return found == previous.end() ? Duration{0} : found->second;
  };
  Duration until_members{0};
  bool bootstrapped = false;
  Duration joins{0};
  for (const NodeId& name : names) {
    const auto timeline = nodes.find(name);
    std::map<Activity, Duration> own;
    bool member = false;
    if (timeline != nodes.end()) {
      for (const Span& span : timeline->second) {
        own[span.activity] += span.to - span.from;
        member =
            member || ((span.activity == Activity::Bootstrap || span.activity == Activity::Join) &&
                       span.to < elapsed);
        bootstrapped = bootstrapped || (span.activity == Activity::Bootstrap && span.to < elapsed);
      }
    }
    if (member) continue;
    joins += std::max(took(Activity::Join) - own[Activity::Join], Duration{0});
    Duration left{0};
    for (std::size_t i = 0; i < kPreparationOrder.size(); ++i) {
      const bool passed =
          std::any_of(kPreparationOrder.begin() + static_cast<std::ptrdiff_t>(i) + 1,
                      kPreparationOrder.end(), [&](Activity later) { return own.contains(later); });
      if (passed) continue;
      left += std::max(took(kPreparationOrder[i]) - own[kPreparationOrder[i]], Duration{0});
    }
    until_members = std::max(until_members, left);
  }
  if (!bootstrapped && joins.count() > 0)
    joins += took(Activity::Bootstrap) - std::min(took(Activity::Bootstrap), took(Activity::Join));
  return until_members + joins;
}

}  // namespace skep::coordinator
