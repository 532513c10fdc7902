#include "coordinator/policy/removal.h"

#include <fmt/format.h>

#include <algorithm>

#include "common/reason.h"
#include "coordinator/model/servers.h"

namespace skep::coordinator {
namespace {

/// By this look: what is known of a lost node is old.
bool heard(const NodeView& node) {
  return node.health && node.beside != Beside::Lost && node.beside != Beside::Stopped;
}

bool serves(const NodeView& node) {
  return heard(node) && node.beside != Beside::Refused && node.stage == protocol::Stage::Serving;
}

/// The highest of the others, where the database rests on each of them and `node` is silent.
std::optional<std::int64_t> best_at_rest(const View& view, const NodeId& node) {
  std::int64_t best = -1;
  for (const NodeView& one : view.nodes) {
    const bool silent = !one.health || one.beside == Beside::Lost;
    if (silent != (one.name == node)) return std::nullopt;
    if (silent) continue;
    const bool known =
        !one.health->galera.container_running && one.stands_at.source != PositionSource::Unknown;
    if (!known || one.beside == Beside::Refused) return std::nullopt;
    if (one.stands_at.uuid == view.state_uuid) best = std::max(best, one.stands_at.seqno);
  }
  return best < 0 ? std::nullopt : std::optional(best);
}

/// A `down` would not do: Consul keeps asking for the vote of the other.
std::vector<std::string> spare_one_of(std::uint32_t size, const View& view, const NodeId& node) {
  std::vector<std::string> next{"one more node in skep.yaml, then skep up"};
  if (size != 2) return next;
  const std::string& name = node.value;
  // A host that is switched on for another use starts no member then.
  const bool hosts = view.provider == "hosts";
  next.push_back("or, to go on with one, cut its power: skep ssh " + name + " -- " +
                 (hosts ? "sh -c 'systemctl disable skep-agent; poweroff -f'" : "poweroff -f"));
  next.push_back("skep recover --missing " + name + (hosts ? " --assume-off " + name : "") +
                 ", and then this once more");
  return next;
}

std::optional<Held> held_by_rows(const View& view, const NodeView& node,
                                 std::optional<std::int64_t> lose_after) {
  const std::string& name = node.name.value;
  std::uint32_t there = 0;
  std::uint32_t size = 0;  // of their view, which may have members that are not heard here
  std::int64_t best = -1;
  const NodeView* idle = nullptr;
  for (const NodeView& other : view.nodes) {
    if (other.name == node.name) continue;
    if (!serves(other)) {
      idle = &other;
      continue;
    }
    ++there;
    size = std::max(size, other.health->galera.size);
    best = std::max(best, other.health->galera.last_committed);
  }
  if (const auto at = best_at_rest(view, node.name); at && *at < view.highest_seqno) {
    return Held{Reason::RemovalLosesData,
                fmt::format("the others stand at {}, and {} was seen committed: what came after "
                            "that is on {} alone. Bring it back; where its disk is gone for good, "
                            "--lose-after {} goes on without it",
                            *at, view.highest_seqno, name, *at),
                {"skep up", fmt::format("skep replace {} --lose-after {}", name, *at)},
                *at};
  }
  if (there == 0) {
    return Held{Reason::RemovalMayLoseData,
                "no other member serves: the newest rows may be on " + name + " alone",
                {"skep status", "skep recover --dry-run"}};
  }
  if (takes_part(node) && idle != nullptr) {
    return Held{Reason::OneRemovalAtATime,
                name + " takes part, and " + idle->name.value +
                    " does not serve: one node is taken out at a time",
                {"skep why " + idle->name.value}};
  }
  if (2 * there <= size) {
    return Held{Reason::RemovalBreaksQuorum,
                fmt::format("Galera: without {} there would be {} of {} members, no majority, and "
                            "the database would stop",
                            name, there, size),
                spare_one_of(size, view, node.name)};
  }
  // The others may have passed its number since, with other rows.
  const bool lost = node.beside == Beside::Lost;
  const bool named = lost && lose_after && *lose_after <= best;
  if (node.stands_at.source == PositionSource::AheadOfCluster && lost && !named) {
    return Held{Reason::RemovalLosesData,
                fmt::format("{} stands at {}, with rows that its group does not have. Bring it "
                            "back; where its disk is gone for good, --lose-after {} goes on "
                            "without it",
                            name, node.stands_at.seqno, best),
                {fmt::format("skep replace {} --lose-after {}", name, best)},
                best};
  }
  if (node.stands_at.source == PositionSource::AheadOfCluster && !named) {
    return Held{Reason::DataAheadOfCluster,
                fmt::format("{} stands at {}, with rows that its group does not have. Save what is "
                            "wanted, then take its data folder away",
                            name, node.stands_at.seqno),
                {"skep why " + name}};
  }
  if (!takes_part(node) && best < view.highest_seqno) {
    return Held{Reason::RemovalMayLoseData,
                fmt::format("the others stand at {}, and {} was seen committed: the rows between "
                            "may be on {} alone",
                            best, view.highest_seqno, name),
                {"skep status"}};
  }
  return std::nullopt;
}

struct Layer {
  protocol::RaftGroup group;
  const char* what;
};

bool leads(const NodeView& node, const Layer& layer) {
  return heard(node) && is_leader(*node.health, layer.group);
}

std::optional<Held> held_by_votes(const View& view, const NodeId& node, bool apart,
                                  const Layer& layer) {
  const std::size_t all = servers(view.nodes.size());
  std::size_t there = 0;
  bool led = false;
  bool votes = false;
  for (std::size_t i = 0; i < all; ++i) {
    const NodeView& one = view.nodes[i];
    if (one.name == node) {
      votes = true;
    } else if (heard(one) && is_voter(*one.health, layer.group)) {
      ++there;
      led = led || leads(one, layer);
    }
  }
  // Where they have a leader without one that is off, they need none of it: a recovery may have
  // left others out, too.
  if (!votes || 2 * there > all || (apart && led)) return std::nullopt;
  return Held{Reason::RemovalBreaksQuorum,
              fmt::format("{}: without {} there would be {} of {}, no majority", layer.what,
                          node.value, there, all),
              {"skep status", "skep up"}};
}

/// The database is stopped, and whoever was last in it is another one: that one has every row.  Its
/// agent speaks, and does not contradict the ledger, which may be an old copy.
bool rests_elsewhere(const View& view, const NodeId& node) {
  return std::ranges::any_of(view.nodes, [&](const NodeView& one) {
    return one.name != node && one.stands_at.source == PositionSource::StoppedLast && one.health &&
           one.beside != Beside::Lost && one.beside != Beside::Refused &&
           one.stands_at.uuid == view.state_uuid && one.stands_at.seqno >= view.highest_seqno;
  });
}

}  // namespace

bool takes_part(const NodeView& node) {
  return heard(node) && node.health->galera.answered &&
         node.health->galera.cluster_status == "Primary";
}

std::optional<Held> held_back(const View& view, const NodeId& node, bool apart,
                              std::optional<std::int64_t> lose_after) {
  const auto found = std::ranges::find(view.nodes, node, &NodeView::name);
  if (found == view.nodes.end()) {
    return Held{Reason::UnknownNode,
                node.value + " is not in the cluster that the running command sees",
                {"skep up"}};
  }
  const bool given_up = lose_after && best_at_rest(view, node) == lose_after;
  const bool rests = given_up || rests_elsewhere(view, node);
  if (view.down && !rests) {
    return Held{Reason::RemovalMayLoseData,
                "the layers are off by `skep down`, and the newest rows may be on " + node.value,
                {"skep up"}};
  }
  if (view.state_uuid.empty()) {
    return Held{Reason::ClusterNotCreated,
                "nothing was ever seeded here: there are no rows that another machine could copy",
                view.provider == "local"
                    ? std::vector<std::string>{"skep local destroy", "skep up"}
                    : std::vector<std::string>{"skep cancel " + node.value, "skep up"}};
  }
  if (!rests) {
    if (auto held = held_by_rows(view, *found, lose_after)) return held;
  }
  for (const Layer& layer : {Layer{protocol::RaftGroup::Consul, "Consul's servers"},
                             Layer{protocol::RaftGroup::Swarm, "the swarm's managers"}}) {
    // Before its first leader it has no majority to lose.
    const auto led = [&](const NodeView& one) { return leads(one, layer); };
    if (rests && std::ranges::none_of(view.nodes, led)) continue;
    if (auto held = held_by_votes(view, node, apart, layer)) return held;
  }
  return std::nullopt;
}

}  // namespace skep::coordinator
