#include "agent/reconcilers/docker/swarm/node_list.h"

#include <algorithm>
#include <utility>

#include "agent/reconcilers/docker/swarm/requests.h"
#include "common/reasons/docker.h"

namespace skep::agent::swarm {
namespace {

/// Marks a change to the swarm's node list. It does not affect this node, so a paused node makes it
/// too. It can fail harmlessly if another manager was faster.
Change node_list_change(const std::string& entry_id, Change change) {
  change.publish_only = true;
  change.reprobe_on_failure = true;
  change.retry_key = std::get<CallDocker>(change.effect).method + " " + entry_id;
  return change;
}

/// A live manager must not be demoted while another is down: a manager with an older spec could
/// demote a second one at the same time.
bool all_managers_reachable(const Facts& facts) {
  const auto others = std::ranges::count_if(facts.others, &PeerNode::reachable);
  return 1 + static_cast<std::size_t>(others) >= facts.managers;
}

}  // namespace

Change demote_stale_entry(const StaleEntry& entry) {
  return node_list_change(
      entry.id, post("demote a stale swarm entry",
                     "/nodes/" + entry.id + "/update?version=" + std::to_string(entry.version),
                     {{"Role", "worker"}, {"Availability", "active"}}, kLeaveTimeout));
}

std::optional<Decision> remove_stale_entry(const StaleEntry& entry) {
  if (!entry.votes) {
    return node_list_change(
        entry.id,
        {.description = "remove a stale swarm entry",
         .effect = CallDocker{.method = "DELETE", .path = "/nodes/" + entry.id + "?force=true"}});
  }
  if (!entry.own) return std::nullopt;
  return Wait{.reason = Reason::StaleSwarmEntry,
              .message = "waiting for this node's stale swarm entry to be demoted",
              .recheck_after = Duration(500)};
}

std::optional<Change> demote_departed_manager(const Facts& facts, const Desired& desired) {
  const auto named = std::ranges::count_if(
      desired.managers, [](const auto& entry) { return entry.second && !entry.first.empty(); });
  const bool keeps_third = facts.managers == 3 && named == 2;
  for (const PeerNode& entry : facts.down_managers) {
    const bool rejoined = std::ranges::any_of(
        facts.others, [&](const PeerNode& other) { return other.address == entry.address; });
    const auto role = desired.managers.find(entry.address);
    const bool stays = !rejoined && (role == desired.managers.end() ? keeps_third : role->second);
    if (!entry.manager || entry.address.empty() || stays) continue;
    Change change = post("demote the departed swarm manager " + entry.address,
                         "/nodes/" + entry.id + "/update?version=" + std::to_string(entry.version),
                         {{"Role", "worker"}, {"Availability", entry.availability}}, kLeaveTimeout);
    return node_list_change(entry.id, std::move(change));
  }
  return std::nullopt;
}

std::optional<Change> assign_role(const Facts& facts, const Desired& desired) {
  for (const PeerNode& other : facts.others) {
    const auto role = desired.managers.find(other.address);
    if (role == desired.managers.end() || role->second == other.manager) continue;
    if (other.manager && !all_managers_reachable(facts)) continue;
    const std::string name = role->second ? "manager" : "worker";
    Change change = post("make " + other.address + " a " + name + " of the swarm",
                         "/nodes/" + other.id + "/update?version=" + std::to_string(other.version),
                         {{"Role", name}, {"Availability", other.availability}}, kLeaveTimeout);
    return node_list_change(other.id, std::move(change));
  }
  return std::nullopt;
}

}  // namespace skep::agent::swarm
