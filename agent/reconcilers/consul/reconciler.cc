#include "agent/reconcilers/consul/reconciler.h"

#include <algorithm>
#include <utility>

namespace skep::agent::consul {
namespace {

Wanted wanted_of(const Context& context) {
  Wanted wanted{.node = context.spec.node.value,
                .address = context.spec.self().private_address,
                .server = context.spec.self().consul_server,
                .consul = context.spec.consul,
                .seeded = !context.spec.galera.state_uuid.empty(),
                .down = context.spec.down};
  for (const auto& peer : context.spec.peers) {
    if (!peer.consul_server) continue;
    wanted.servers.push_back(peer.private_address);
    // A server that may join itself is content with that and never finds the others.
    if (peer.node != context.spec.node) wanted.others.push_back(peer.private_address);
  }
  return wanted;
}

/// The raft counts a voter that is no server by skep.yaml any more, and has no majority without
/// this one.  The coordinator counts only who is named.
bool is_needed(const Facts& facts, const Wanted& wanted) {
  std::size_t others = 0;
  bool counts_a_former = false;
  for (const std::string& voter : facts.voters) {
    const std::string address = voter.substr(0, voter.rfind(':'));
    const bool alive = std::ranges::count(facts.servers_alive, address) > 0;
    if (alive && address != wanted.address) ++others;
    if (std::ranges::count(wanted.servers, address) == 0) counts_a_former = true;
  }
  return counts_a_former && 2 * others <= facts.voters.size();
}

/// Who hears no leader is not told the voters; the gossip still tells of a dead former one.
bool may_be_needed(const Facts& facts, const Wanted& wanted) {
  const auto is_former = [&](const std::string& address) {
    return std::ranges::count(wanted.servers, address) == 0;
  };
  return std::ranges::count(facts.servers_alive, wanted.address) > 0 &&
         std::ranges::any_of(facts.servers_failed, is_former);
}

Findings found_in(const Facts& facts, const Wanted& wanted) {
  const bool led = !facts.leader.empty();
  const bool needed = led ? is_needed(facts, wanted) : may_be_needed(facts, wanted);
  return {.consul = {.quorum_recovery = facts.regained,
                     .needed_for_quorum = needed,
                     .leader = facts.leader,
                     .voters = led ? facts.voters.size() : 0}};
}

}  // namespace

ConsulRoom::ConsulRoom(const Context& context) : wanted_(wanted_of(context)) {}

Room::Judged ConsulRoom::judge(std::span<const Answer> seen) const {
  const auto facts = read(seen);
  if (!facts) return {facts.error(), Findings{}};
  if (wanted_.config.empty() && !wanted_.down) wanted_ = complete(std::move(wanted_));
  return {consul::decide(*facts, wanted_), found_in(*facts, wanted_)};
}

std::vector<Effect> ConsulRoom::proof() const {
  if (wanted_.down) return {docker::look_at_container(std::string(kContainer))};
  return {CallConsul{.method = "GET", .path = "/v1/catalog/nodes"}};
}

Result<void> ConsulRoom::proved(std::span<const Answer> seen) const {
  if (wanted_.down) {
    auto container = docker::read_container(seen[0]);
    if (!container) return std::move(container).error();
    if (!*container) return {};
    return Error{Code::Unavailable, "Consul's container is still there"};
  }
  auto addresses = read_catalogue(seen[0]);
  if (!addresses) return std::move(addresses).error();
  if (std::find(addresses->begin(), addresses->end(), wanted_.address) != addresses->end())
    return {};
  return Error{Code::Unavailable, "the leader's catalogue does not hold " + wanted_.address};
}

}  // namespace skep::agent::consul
