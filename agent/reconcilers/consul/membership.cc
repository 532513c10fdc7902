#include "agent/reconcilers/consul/membership.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "common/reasons/docker.h"
#include "common/strings.h"

namespace skep::agent::consul {
namespace {

/// Consul responds only after the news has spread, and a server then drains its requests for 5 s.
constexpr Duration kLeaveTimeout{30'000};
/// Longer than an election takes.
constexpr Duration kAnnouncementDelay{15'000};

}  // namespace

std::optional<Decision> leave_raft(const Facts& facts, const Desired& desired) {
  const std::string self = desired.address + ":8300";
  if (facts.voters.empty() && contains(facts.raft_peers, self) && facts.raft_peers.size() > 1) {
    return Wait{.reason = Reason::AwaitingConsulLeader,
                .message = "waiting for a Consul leader to remove this node's vote"};
  }
  if (!contains(facts.voters, self) || facts.voters.size() < 2) return std::nullopt;
  // The spec of a future client has no management token.
  const Secret& token = desired.server ? desired.consul.acl.management_token : facts.stored_token;
  return Change{
      .description = "remove this node from Consul's Raft peers: it is no longer a server",
      .effect =
          CallConsul{
              .method = "DELETE", .path = "/v1/operator/raft/peer?address=" + self, .token = token},
      .disruptive = true,
      .reprobe_on_failure = true};  // A leader may step down before it responds.
}

std::optional<Decision> leave_cluster(const Facts& facts, const Desired& desired) {
  if (auto step = leave_raft(facts, desired)) return step;
  if (!contains(facts.nodes_alive, desired.address)) return std::nullopt;
  return Change{
      .description = "leave the Consul cluster",
      .effect = CallConsul{.method = "PUT",
                           .path = "/v1/agent/leave",
                           .timeout = kLeaveTimeout,
                           .token = protocol::consul_recovery_token(desired.consul.acl.node_token)},
      .reprobe_on_failure = true,  // Consul may exit before it responds.
      .retry_key = "leave"};
}

std::optional<TimeoutAction> announce_return(const Facts& facts, const Desired& desired) {
  const auto other = std::ranges::find_if(
      facts.servers_alive, [&](const std::string& server) { return server != desired.address; });
  if (!desired.bootstrapped || other == facts.servers_alive.end()) return std::nullopt;
  return TimeoutAction{
      .timeout = kAnnouncementDelay,
      .change = {.description = "join Consul again",
                 .effect = put(protocol::consul_recovery_token(desired.consul.acl.node_token),
                               "/v1/agent/join/" + *other, ""),
                 .reprobe_on_failure = true},
      .exponential = true};
}

std::optional<Change> forget_removed_node(const Facts& facts, const Desired& desired) {
  if (!desired.server) return std::nullopt;
  for (const std::string& name : facts.failed_names) {
    if (!contains(desired.removed, name)) continue;
    return Change{.description = "remove the former node " + name + " from Consul",
                  .effect = CallConsul{.method = "PUT",
                                       .path = "/v1/agent/force-leave/" + name + "?prune",
                                       .timeout = kLeaveTimeout,
                                       .token = desired.consul.acl.management_token},
                  .publish_only = true,
                  .reprobe_on_failure = true,  // Another node may have been faster.
                  .retry_key = name};
  }
  return std::nullopt;
}

std::optional<Change> forget_stale_service(const Facts& facts, const Desired& desired) {
  if (facts.stale_services.empty()) return std::nullopt;
  const std::string& id = facts.stale_services.front();
  const nlohmann::json body{{"Node", desired.node}, {"ServiceID", id}};
  return Change{.description = "remove the stale entry " + id + " from Consul's catalog",
                .effect = put(desired.consul.acl.node_token, "/v1/catalog/deregister", body.dump()),
                .publish_only = true,
                .reprobe_on_failure = true,  // Consul may have been faster.
                .retry_key = id};
}

}  // namespace skep::agent::consul
