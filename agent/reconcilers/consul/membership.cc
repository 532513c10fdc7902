#include "agent/reconcilers/consul/membership.h"

#include "common/strings.h"

namespace skep::agent::consul {
namespace {

/// Consul responds only after the news has spread, and a server then drains its requests for 5 s.
constexpr Duration kLeaveTimeout{30'000};

}  // namespace

std::optional<Decision> leave_raft(const Facts& facts, const Desired& desired) {
  const std::string self = desired.address + ":8300";
  if (facts.voters.empty() && contains(facts.raft_peers, self) && facts.raft_peers.size() > 1) {
    return Wait{.reason = Reason::AwaitingConsulLeader,
                .message = "waiting for a Consul leader to remove this node's vote"};
  }
  if (!contains(facts.voters, self) || facts.voters.size() < 2) return std::nullopt;
  return Change{
      .description = "remove this node from Consul's Raft peers: it is no longer a server",
      .effect = CallConsul{.method = "DELETE", .path = "/v1/operator/raft/peer?address=" + self},
      .disruptive = true,
      .reprobe_on_failure = true};  // A leader may step down before it responds.
}

std::optional<Decision> leave_cluster(const Facts& facts, const Desired& desired) {
  if (auto step = leave_raft(facts, desired)) return step;
  if (!contains(facts.nodes_alive, desired.address)) return std::nullopt;
  return Change{
      .description = "leave the Consul cluster",
      .effect = CallConsul{.method = "PUT", .path = "/v1/agent/leave", .timeout = kLeaveTimeout},
      .reprobe_on_failure = true,  // Consul may exit before it responds.
      .retry_key = "leave"};
}

std::optional<Change> forget_removed_node(const Facts& facts, const Desired& desired) {
  for (const std::string& name : facts.failed_names) {
    if (!contains(desired.removed, name)) continue;
    return Change{.description = "remove the former node " + name + " from Consul",
                  .effect = CallConsul{.method = "PUT",
                                       .path = "/v1/agent/force-leave/" + name + "?prune",
                                       .timeout = kLeaveTimeout},
                  .publish_only = true,
                  .reprobe_on_failure = true,  // Another node may have been faster.
                  .retry_key = name};
  }
  return std::nullopt;
}

}  // namespace skep::agent::consul
