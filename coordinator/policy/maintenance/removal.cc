// Decides whether a node's machine can be destroyed. That cannot be undone, so every doubt is a
// refusal, and only the operator's --lose-after accepts a loss.
//
// The invariant is that a removal loses no committed row and no quorum. check_removal() asks:
//
// 1. Do the others have every row? Galera numbers transactions with a seqno, and the ledger keeps
//    the highest that was seen committed (View::highest_seqno, the high-water mark). That is only a
//    lower bound, because rows are committed between samples. Proof is a member that is serving, or
//    one that was the last to shut down cleanly.
// 2. Does Galera keep its Primary Component, the majority that may commit?
// 3. Do Consul and the swarm keep a majority of their Raft voters?
// 4. Does the machine have rows that never reached the cluster?
//
// An arbitrator votes in Galera, but has no data.

#include "coordinator/policy/maintenance/removal.h"

#include <fmt/format.h>

#include <algorithm>

#include "common/machine_name.h"
#include "common/reasons/commands.h"
#include "common/reasons/galera.h"
#include "coordinator/model/nodes/servers.h"
#include "coordinator/policy/swarm/swarm.h"
#include "protocol/reconciler_names.h"

namespace skep::coordinator {
namespace {

/// A view keeps the last sample of a node that is lost or stopped, and that may look healthy.
bool has_current_health(const NodeView& node) {
  return node.health && node.condition != NodeCondition::Lost &&
         node.condition != NodeCondition::Stopped;
}

bool is_serving(const NodeView& node) {
  return has_current_health(node) && node.condition != NodeCondition::Refused &&
         node.stage == protocol::Stage::Serving;
}

bool is_agent_silent(const NodeView& node) {
  return !node.health || node.condition == NodeCondition::Lost;
}

/// Returns whether the node's agent is online, and nothing on the node is refused.
bool is_reporting_normally(const NodeView& node) {
  return !is_agent_silent(node) && node.condition != NodeCondition::Refused;
}

/// Returns the others' highest seqno, if they are all online and stopped and `node` is offline.
///
/// Only then is it certain where the cluster would continue without `node`. A second silent node
/// could have more, a running member could still advance, and `node` can be asked if it is online.
std::optional<std::int64_t> highest_stopped_seqno(const View& view, const NodeId& node) {
  std::int64_t best = -1;
  for (const NodeView& other : view.nodes) {
    if (other.name == node) {
      if (!is_agent_silent(other)) return std::nullopt;
      continue;
    }
    const bool has_final_position = is_reporting_normally(other) &&
                                    !other.health->galera.container_running &&
                                    other.position.source != PositionSource::Unknown;
    if (!has_final_position) return std::nullopt;
    // Seqnos are comparable only within one state UUID.
    if (other.position.uuid == view.state_uuid) best = std::max(best, other.position.seqno);
  }
  return best < 0 ? std::nullopt : std::optional(best);
}

/// Returns `fix`, and then the way out if only `node` could say whether it has newer rows. Without
/// that, a cluster whose last running member is lost during `skep down` could never start again.
std::vector<std::string> or_accept_loss(std::vector<std::string> fix, const View& view,
                                        const NodeId& node) {
  if (const auto at = highest_stopped_seqno(view, node)) {
    fix.push_back(fmt::format("skep replace {} --lose-after {}  # if it is permanently lost",
                              node.value, *at));
  }
  return fix;
}

/// Does not suggest `skep down`, because Consul would still need the removed node's vote.
std::vector<std::string> quorum_fix(std::uint32_t size, const View& view, const NodeId& node) {
  std::vector<std::string> fix{"Add another node to skep.yaml and run `skep up`."};
  if (size != 2) return fix;
  const std::string& name = node.value;
  // Disable the agent, so that the member does not start if the host is reused.
  const bool hosts = !view.capabilities.manages_machines;
  fix.emplace_back("Or, to continue with a single node, run these commands and retry:");
  fix.push_back("skep ssh " + name + " -- " +
                (hosts ? "sh -c 'systemctl disable skep-agent; poweroff -f'" : "poweroff -f"));
  fix.push_back("skep recover --missing " + name + (hosts ? " --assume-off " + name : ""));
  return fix;
}

/// A node that was ahead keeps its unique rows even after the others have passed its seqno: they
/// have used the same numbers for other transactions. `best` is their highest seqno.
std::optional<RemovalRefusal> check_ahead_of_cluster(const NodeView& node, std::int64_t best,
                                                     std::optional<std::int64_t> lose_after) {
  if (node.position.source != PositionSource::AheadOfCluster) return std::nullopt;
  const std::string& name = node.name.value;
  // The loss can be accepted only for a lost node. The rows of any other can still be saved.
  if (node.condition == NodeCondition::Lost) {
    // The others are serving, so `best` may have risen since the operator was shown it.
    if (lose_after && *lose_after <= best) return std::nullopt;
    return RemovalRefusal{
        Reason::RemovalLosesData,
        fmt::format("{} (seqno {}) has transactions that the cluster lacks. Bring it "
                    "back, or accept the loss with --lose-after {}",
                    name, node.position.seqno, best),
        {fmt::format("skep replace {} --lose-after {}", name, best)},
        best};
  }
  return RemovalRefusal{
      Reason::DataAheadOfCluster,
      fmt::format("{} (seqno {}) has transactions that the cluster lacks. Save the rows "
                  "you need, then move its data directory away",
                  name, node.position.seqno),
      {"skep why " + name}};
}

RemovalRefusal one_at_a_time(const NodeView& node, const NodeView& idle) {
  return {Reason::OneRemovalAtATime,
          node.name.value + " is an active member, and " + idle.name.value +
              " is not serving. Only one node may be out of service at a time",
          {"skep why " + idle.name.value}};
}

/// Returns whether `other` is a donor while `node` is a replacement that has not finished joining.
/// A donor is not serving, but aborting the replacement must not wait for its state transfer.
bool may_be_donor_of_replacement(const NodeView& other, const NodeView& node) {
  const bool is_joining_replacement = node.listing == Listing::Replacement && !is_in_primary(node);
  return is_joining_replacement && is_in_primary(other) &&
         other.health->galera.phase == protocol::GaleraPhase::Donating;
}

/// What Galera consists of without one node.
struct RemainingMembers {
  std::uint32_t votes = 0;      // Serving members and arbitrators.
  bool has_copy = false;        // One of them has data.
  std::uint32_t view_size = 0;  // Their largest view. It may include members with offline agents.
  std::int64_t highest_seqno = -1;
  const NodeView* idle = nullptr;  // A node that is not serving, if there is one.
};

RemainingMembers members_without(const View& view, const NodeView& node) {
  RemainingMembers rest;
  for (const NodeView& other : view.nodes) {
    if (other.name == node.name) continue;
    if (!is_serving(other) && !may_be_donor_of_replacement(other, node)) {
      rest.idle = &other;
      continue;
    }
    ++rest.votes;
    if (other.arbitrator) continue;
    rest.has_copy = true;
    rest.view_size = std::max(rest.view_size, other.health->galera.size);
    rest.highest_seqno = std::max(rest.highest_seqno, other.health->galera.last_committed);
  }
  return rest;
}

/// Refuses unless another member is serving. That stopped members have reached the high-water mark
/// is not enough: after a crash, `node` may have commits above it.
std::optional<RemovalRefusal> check_other_copy(const View& view, const NodeView& node,
                                               const RemainingMembers& rest) {
  const std::string& name = node.name.value;
  if (const auto at = highest_stopped_seqno(view, node.name); at && *at < view.highest_seqno) {
    return RemovalRefusal{
        Reason::RemovalLosesData,
        fmt::format("the other members are at seqno {}, but {} was committed, so only {} "
                    "has the rest. Bring it back, or accept the loss with --lose-after {}",
                    *at, view.highest_seqno, name, *at),
        {"skep up", fmt::format("skep replace {} --lose-after {}", name, *at)},
        *at};
  }
  if (rest.has_copy) return std::nullopt;
  if (node.arbitrator) {
    return RemovalRefusal{Reason::RemovalBreaksQuorum,
                          "no data member is serving. Recover the cluster first",
                          {"skep status", "skep recover --dry-run"}};
  }
  return RemovalRefusal{
      Reason::RemovalMayLoseData,
      "no other member is serving, so " + name + " may have the only copy of the newest data",
      or_accept_loss({"skep status", "skep recover --dry-run"}, view, node.name)};
}

std::optional<RemovalRefusal> check_galera_removal(const View& view, const NodeView& node,
                                                   std::optional<std::int64_t> lose_after) {
  const std::string& name = node.name.value;
  const RemainingMembers rest = members_without(view, node);
  if (auto refused = check_other_copy(view, node, rest)) return refused;
  // Removing a node that is out already takes nothing more away, however many others are out.
  if (is_in_primary(node) && rest.idle != nullptr) return one_at_a_time(node, *rest.idle);
  // To Galera, a destroyed member has crashed. The rest stays Primary only if it is more than half
  // of the last view. Source: Galera manual, "Weighted Quorum".
  if (2 * rest.votes <= rest.view_size) {
    return RemovalRefusal{
        Reason::RemovalBreaksQuorum,
        fmt::format(
            "Galera would lose its quorum and stop: without {}, only {} of {} members remain", name,
            rest.votes, rest.view_size),
        quorum_fix(rest.view_size, view, node.name)};
  }
  if (auto refused = check_ahead_of_cluster(node, rest.highest_seqno, lose_after)) return refused;
  // A member of the Primary Component commits nothing that the others have not received.
  const bool may_have_own_rows = !node.arbitrator && !is_in_primary(node);
  if (may_have_own_rows && rest.highest_seqno < view.highest_seqno) {
    return RemovalRefusal{
        Reason::RemovalMayLoseData,
        fmt::format("the other members are at seqno {}, but {} was committed, so {} may "
                    "have the only copy of the rest",
                    rest.highest_seqno, view.highest_seqno, name),
        {"skep status"}};
  }
  return std::nullopt;
}

bool votes_in_group(const NodeView& node, protocol::RaftGroup group) {
  return has_current_health(node) && is_voter(*node.health, group);
}

bool leads_group(const NodeView& node, protocol::RaftGroup group) {
  return has_current_health(node) && is_leader(*node.health, group);
}

/// Raft counts a destroyed voter until the group has removed it, and that takes a majority of all
/// voters, including the destroyed one. Without that, only a quorum recovery revives the group.
std::optional<RemovalRefusal> check_raft_removal(const View& view, const NodeId& node,
                                                 bool isolated, protocol::RaftGroup group) {
  std::size_t all = 0;
  std::size_t available = 0;
  bool has_leader = false;
  bool votes = false;
  for (const NodeView& other : view.nodes) {
    // A node that is being demoted still counts until it has given up its vote.
    if (!other.server && !votes_in_group(other, group)) continue;
    ++all;
    if (other.name == node) {
      votes = true;
    } else if (votes_in_group(other, group)) {
      ++available;
      has_leader = has_leader || leads_group(other, group);
    }
  }
  if (!votes || 2 * available > all) return std::nullopt;
  // A recovery may have left the group with fewer voters than skep.yaml implies. A leader among the
  // others proves that they have a majority, but only if this node cannot be a part of it. A node
  // whose agent is merely unreachable may still be voting.
  if (isolated && has_leader) return std::nullopt;
  return RemovalRefusal{
      Reason::RemovalBreaksQuorum,
      fmt::format("{} would lose its quorum: without {}, only {} of {} voters remain",
                  describe_group(group), node.value, available, all),
      {"skep status", "skep up"}};
}

/// Returns whether another node was the last to shut down cleanly, and so has every row. Its agent
/// must be online and agree with the ledger, which could be an old copy.
bool has_other_last_member(const View& view, const NodeId& node) {
  return std::ranges::any_of(view.nodes, [&](const NodeView& other) {
    const bool stopped_last = other.position.source == PositionSource::StoppedLast;
    const bool reaches_high_water_mark =
        other.position.uuid == view.state_uuid && other.position.seqno >= view.highest_seqno;
    return other.name != node && stopped_last && is_reporting_normally(other) &&
           reaches_high_water_mark;
  });
}

/// Refuses while a reachable node has data that is set aside, or inconsistent and still in place.
/// Seqnos say nothing about such rows. From an unreachable node they cannot be saved anyway.
std::optional<RemovalRefusal> check_inconsistent_data(const NodeView& node) {
  if (is_agent_silent(node)) return std::nullopt;
  const std::string& name = node.name.value;
  const std::string message = name + " has inconsistent data with rows that the cluster may lack";
  if (!node.health->set_aside.empty()) {
    RemovalRefusal refused{Reason::InconsistentDataSetAside,
                           name +
                               " has data set aside, with rows that the cluster may lack. "
                               "Export what you need, then delete it",
                           {}};
    for (const protocol::SetAsideData& data : node.health->set_aside) {
      refused.fix.push_back("skep set-aside export " + name + " " + data.name() + " > FILE");
      refused.fix.push_back("skep set-aside delete " + name + " " + data.name());
    }
    return refused;
  }
  for (const ReconcilerView& reconciler : node.reconcilers) {
    const bool held = reconciler.reason == Reason::NoSpaceToSetAside ||
                      reconciler.reason == Reason::InconsistentDataHeld;
    if (reconciler.name != protocol::reconciler::kGalera || !held) continue;
    return RemovalRefusal{reconciler.reason,
                          message + ". Move its data directory to another machine first",
                          {"skep why " + name, "skep ssh " + name}};
  }
  return std::nullopt;
}

}  // namespace

bool is_in_primary(const NodeView& node) {
  // garbd answers no queries, so its stage is the only evidence.
  if (node.arbitrator)
    return has_current_health(node) && node.stage >= protocol::Stage::Bootstrapped;
  return has_current_health(node) && node.health->galera.answered &&
         node.health->galera.cluster_status == "Primary";
}

std::optional<RemovalRefusal> check_removal(const View& view, const NodeId& node, bool isolated,
                                            std::optional<std::int64_t> lose_after) {
  const auto found = std::ranges::find(view.nodes, node, &NodeView::name);
  if (found == view.nodes.end()) {
    return RemovalRefusal{
        Reason::UnknownNode, node.value + " is not known to the running coordinator", {"skep up"}};
  }
  // In a stopped cluster, no serving member can vouch for the data. Either the last member to stop
  // does, or the operator has named exactly the seqno from which the others would continue.
  const bool loss_accepted = lose_after && highest_stopped_seqno(view, node) == lose_after;
  const bool safely_stopped = loss_accepted || has_other_last_member(view, node);
  if (view.down && !safely_stopped) {
    return RemovalRefusal{Reason::RemovalMayLoseData,
                          "the cluster is stopped, and the newest data may be on " + node.value,
                          or_accept_loss({"skep up"}, view, node)};
  }
  if (view.state_uuid.empty()) {
    return RemovalRefusal{
        Reason::ClusterNotCreated,
        "the cluster was never bootstrapped, so a new machine has no data to copy",
        view.capabilities.on_this_computer
            ? std::vector<std::string>{"skep local destroy", "skep up"}
            : std::vector<std::string>{"skep machine cancel " + node.value, "skep up"}};
  }
  if (!safely_stopped) {
    if (auto refused = check_galera_removal(view, *found, lose_after)) return refused;
  } else if (!loss_accepted) {
    // The last member to stop has all of the cluster's history, but not a branch beside it.
    if (auto refused = check_ahead_of_cluster(*found, view.highest_seqno, lose_after))
      return refused;
  }
  for (const protocol::RaftGroup group : swarm_policy(view.swarm_kind).raft_groups()) {
    // A stopped group has no quorum to lose.
    const auto has_leader = [&](const NodeView& other) { return leads_group(other, group); };
    if (safely_stopped && std::ranges::none_of(view.nodes, has_leader)) continue;
    if (auto refused = check_raft_removal(view, node, isolated, group)) return refused;
  }
  return check_inconsistent_data(*found);
}

std::optional<RemovalRefusal> check_vote_removal(const View& view, const NodeView& node) {
  // In an outage, it is enough that the other servers will form a majority when they are back.
  if (!view.serving && count_servers(view.nodes) > 2) return std::nullopt;
  for (const protocol::RaftGroup group : swarm_policy(view.swarm_kind).raft_groups()) {
    if (auto refused = check_raft_removal(view, node.name, node.isolated, group)) return refused;
  }
  return std::nullopt;
}

std::optional<RemovalRefusal> check_retirement(const View& view, const NodeView& node,
                                               std::optional<std::int64_t> lose_after) {
  if (!is_in_primary(node) || view.state_uuid.empty())
    return check_removal(view, node.name, node.isolated, lose_after);
  // Quorums are not counted yet. A member that stops cleanly leaves Galera's view, and a demoted
  // server leaves the Raft groups, so even one node of two can retire.
  for (const NodeView& other : view.nodes) {
    if (other.name != node.name && !is_serving(other)) return one_at_a_time(node, other);
  }
  return check_inconsistent_data(node);
}

NodeId replacement_name(const NodeView& node) {
  return is_in_primary(node) ? successor_name(node.name) : node.name;
}

}  // namespace skep::coordinator
