#include "coordinator/policy/removal.h"

#include <fmt/format.h>

#include <algorithm>

#include "common/reason.h"
#include "coordinator/model/servers.h"

namespace skep::coordinator {
namespace {

/// By this look: what is known of a lost node is old.
bool has_current_health(const NodeView& node) {
  return node.health && node.condition != NodeCondition::Lost && node.condition != NodeCondition::Stopped;
}

bool is_serving(const NodeView& node) {
  return has_current_health(node) && node.condition != NodeCondition::Refused && node.stage == protocol::Stage::Serving;
}

/// The highest of the others, where the database rests on each of them and `node` is silent.
std::optional<std::int64_t> highest_stopped_seqno(const View& view, const NodeId& node) {
  std::int64_t best = -1;
  for (const NodeView& other : view.nodes) {
    const bool silent = !other.health || other.condition == NodeCondition::Lost;
    if (silent != (other.name == node)) return std::nullopt;
    if (silent) continue;
    const bool known =
        !other.health->galera.container_running && other.position.source != PositionSource::Unknown;
    if (!known || other.condition == NodeCondition::Refused) return std::nullopt;
    if (other.position.uuid == view.state_uuid) best = std::max(best, other.position.seqno);
  }
  return best < 0 ? std::nullopt : std::optional(best);
}

/// A `down` would not do: Consul keeps asking for the vote of the other.
std::vector<std::string> quorum_fix(std::uint32_t size, const View& view, const NodeId& node) {
  std::vector<std::string> fix{"one more node in skep.yaml, then skep up"};
  if (size != 2) return fix;
  const std::string& name = node.value;
  // A host that is switched on for another use starts no member then.
  const bool hosts = view.provider == "hosts";
  fix.push_back("or, to go on with one, cut its power: skep ssh " + name + " -- " +
                 (hosts ? "sh -c 'systemctl disable skep-agent; poweroff -f'" : "poweroff -f"));
  fix.push_back("skep recover --missing " + name + (hosts ? " --assume-off " + name : "") +
                 ", and then this once more");
  return fix;
}

std::optional<RemovalRefusal> check_galera_removal(const View& view, const NodeView& node,
                                 std::optional<std::int64_t> lose_after) {
  const std::string& name = node.name.value;
  std::uint32_t available = 0;
  std::uint32_t size = 0;  // of their view, which may have members that are not heard here
  std::int64_t best = -1;
  const NodeView* idle = nullptr;
  for (const NodeView& other : view.nodes) {
    if (other.name == node.name) continue;
    if (!is_serving(other)) {
      idle = &other;
      continue;
    }
    ++available;
    size = std::max(size, other.health->galera.size);
    best = std::max(best, other.health->galera.last_committed);
  }
  if (const auto at = highest_stopped_seqno(view, node.name); at && *at < view.highest_seqno) {
    return RemovalRefusal{Reason::RemovalLosesData,
                fmt::format("the others stand at {}, and {} was seen committed: what came after "
                            "that is on {} alone. Bring it back; where its disk is gone for good, "
                            "--lose-after {} goes on without it",
                            *at, view.highest_seqno, name, *at),
                {"skep up", fmt::format("skep replace {} --lose-after {}", name, *at)},
                *at};
  }
  if (available == 0) {
    return RemovalRefusal{Reason::RemovalMayLoseData,
                "no other member serves: the newest rows may be on " + name + " alone",
                {"skep status", "skep recover --dry-run"}};
  }
  if (is_in_primary(node) && idle != nullptr) {
    return RemovalRefusal{Reason::OneRemovalAtATime,
                name + " takes part, and " + idle->name.value +
                    " does not serve: one node is taken out at a time",
                {"skep why " + idle->name.value}};
  }
  if (2 * available <= size) {
    return RemovalRefusal{Reason::RemovalBreaksQuorum,
                fmt::format("Galera: without {} there would be {} of {} members, no majority, and "
                            "the database would stop",
                            name, available, size),
                quorum_fix(size, view, node.name)};
  }
  // The others may have passed its number since, with other rows.
  const bool lost = node.condition == NodeCondition::Lost;
  const bool named = lost && lose_after && *lose_after <= best;
  if (node.position.source == PositionSource::AheadOfCluster && lost && !named) {
    return RemovalRefusal{Reason::RemovalLosesData,
                fmt::format("{} stands at {}, with rows that its group does not have. Bring it "
                            "back; where its disk is gone for good, --lose-after {} goes on "
                            "without it",
                            name, node.position.seqno, best),
                {fmt::format("skep replace {} --lose-after {}", name, best)},
                best};
  }
  if (node.position.source == PositionSource::AheadOfCluster && !named) {
    return RemovalRefusal{Reason::DataAheadOfCluster,
                fmt::format("{} stands at {}, with rows that its group does not have. Save what is "
                            "wanted, then take its data folder away",
                            name, node.position.seqno),
                {"skep why " + name}};
  }
  if (!is_in_primary(node) && best < view.highest_seqno) {
    return RemovalRefusal{Reason::RemovalMayLoseData,
                fmt::format("the others stand at {}, and {} was seen committed: the rows between "
                            "may be on {} alone",
                            best, view.highest_seqno, name),
                {"skep status"}};
  }
  return std::nullopt;
}

struct VoterGroup {
  protocol::RaftGroup group;
  const char* label;
};

bool leads_group(const NodeView& node, const VoterGroup& voters) {
  return has_current_health(node) && is_leader(*node.health, voters.group);
}

std::optional<RemovalRefusal> check_raft_removal(const View& view, const NodeId& node, bool isolated,
                                  const VoterGroup& voters) {
  const std::size_t all = server_count(view.nodes.size());
  std::size_t available = 0;
  bool has_leader = false;
  bool votes = false;
  for (std::size_t i = 0; i < all; ++i) {
    const NodeView& other = view.nodes[i];
    if (other.name == node) {
      votes = true;
    } else if (has_current_health(other) && is_voter(*other.health, voters.group)) {
      ++available;
      has_leader = has_leader || leads_group(other, voters);
    }
  }
  // Where they have a leader without one that is off, they need none of it: a recovery may have
  // left others out, too.
  if (!votes || 2 * available > all || (isolated && has_leader)) return std::nullopt;
  return RemovalRefusal{Reason::RemovalBreaksQuorum,
              fmt::format("{}: without {} there would be {} of {}, no majority", voters.label,
                          node.value, available, all),
              {"skep status", "skep up"}};
}

/// The database is stopped, and whoever was last in it is another one: that one has every row.  Its
/// agent speaks, and does not contradict the ledger, which may be an old copy.
bool has_other_last_member(const View& view, const NodeId& node) {
  return std::ranges::any_of(view.nodes, [&](const NodeView& other) {
    return other.name != node && other.position.source == PositionSource::StoppedLast && other.health &&
           other.condition != NodeCondition::Lost && other.condition != NodeCondition::Refused &&
           other.position.uuid == view.state_uuid && other.position.seqno >= view.highest_seqno;
  });
}

}  // namespace

bool is_in_primary(const NodeView& node) {
  return has_current_health(node) && node.health->galera.answered &&
         node.health->galera.cluster_status == "Primary";
}

std::optional<RemovalRefusal> check_removal(const View& view, const NodeId& node, bool isolated,
                              std::optional<std::int64_t> lose_after) {
  const auto found = std::ranges::find(view.nodes, node, &NodeView::name);
  if (found == view.nodes.end()) {
    return RemovalRefusal{Reason::UnknownNode,
                node.value + " is not in the cluster that the running command sees",
                {"skep up"}};
  }
  const bool loss_accepted = lose_after && highest_stopped_seqno(view, node) == lose_after;
  const bool safely_stopped = loss_accepted || has_other_last_member(view, node);
  if (view.down && !safely_stopped) {
    return RemovalRefusal{Reason::RemovalMayLoseData,
                "the layers are off by `skep down`, and the newest rows may be on " + node.value,
                {"skep up"}};
  }
  if (view.state_uuid.empty()) {
    return RemovalRefusal{Reason::ClusterNotCreated,
                "nothing was ever seeded here: there are no rows that another machine could copy",
                view.provider == "local"
                    ? std::vector<std::string>{"skep local destroy", "skep up"}
                    : std::vector<std::string>{"skep cancel " + node.value, "skep up"}};
  }
  if (!safely_stopped) {
    if (auto refused = check_galera_removal(view, *found, lose_after)) return refused;
  }
  for (const VoterGroup& voters : {VoterGroup{protocol::RaftGroup::Consul, "Consul's servers"},
                             VoterGroup{protocol::RaftGroup::Swarm, "the swarm's managers"}}) {
    // Before its first leader it has no majority to lose.
    const auto has_leader = [&](const NodeView& other) { return leads_group(other, voters); };
    if (safely_stopped && std::ranges::none_of(view.nodes, has_leader)) continue;
    if (auto refused = check_raft_removal(view, node, isolated, voters)) return refused;
  }
  return std::nullopt;
}

}  // namespace skep::coordinator
