#include "coordinator/model/nodes/routing.h"

#include <algorithm>

namespace skep::coordinator {

const protocol::RoutingStatus* routing_report(const NodeState& node, Tick now) {
  if (!node.has_recent_sample(now) || node.health->routing.members.empty()) return nullptr;
  return &node.health->routing;
}

std::uint64_t writer_version(const Fleet& fleet, Tick now) {
  std::uint64_t version = 0;
  for (const NodeState& node : fleet.nodes) {
    if (const auto* report = routing_report(node, now))
      version = std::max(version, report->version);
  }
  return version;
}

std::optional<NodeId> current_writer(const Fleet& fleet, Tick now) {
  const std::uint64_t version = writer_version(fleet, now);
  for (const NodeState& node : fleet.nodes) {
    const auto* report = routing_report(node, now);
    if (report != nullptr && report->version == version && fleet.find(report->writer) != nullptr)
      return report->writer;
  }
  return std::nullopt;
}

protocol::MemberVerdict member_verdict(const Fleet& fleet, const NodeId& member, Tick now) {
  const protocol::MemberVerdict* reached = nullptr;
  const protocol::MemberVerdict* unreachable = nullptr;
  int balance = 0;
  for (const NodeState& node : fleet.nodes) {
    const auto* report = routing_report(node, now);
    if (report == nullptr) continue;
    const auto verdict = std::ranges::find(report->members, member, &protocol::MemberVerdict::node);
    if (verdict == report->members.end()) continue;
    if (verdict->usability == protocol::Usability::Unreachable) {
      --balance;
      if (unreachable == nullptr || node.name != member) unreachable = &*verdict;
    } else {
      ++balance;
      if (reached == nullptr || node.name == member) reached = &*verdict;
    }
  }
  const protocol::MemberVerdict* chosen = balance < 0 ? unreachable : reached;
  return chosen != nullptr ? *chosen : protocol::MemberVerdict{.node = member};
}

bool is_usable(const Fleet& fleet, const NodeId& member, Tick now) {
  return member_verdict(fleet, member, now).usability == protocol::Usability::Usable;
}

}  // namespace skep::coordinator
