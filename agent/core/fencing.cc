#include "agent/core/fencing.h"

#include <algorithm>
#include <tuple>

#include "common/explanation.h"

namespace skep::agent {
namespace {

using protocol::Assign;
using protocol::GaleraSpec;
using protocol::Kept;
using protocol::NodeSpec;

Result<void> may_speak(const Kept& kept, const Assign& assign) {
  if (assign.spec.cluster.empty() || assign.instance.empty()) {
    return refusal(Reason::MalformedMessage, "a goal without a cluster or an instance");
  }
  if (kept.cluster.empty()) return {};
  if (assign.spec.cluster != kept.cluster) {
    return refusal(Reason::WrongCluster, "this node belongs to cluster " + kept.cluster.value);
  }
  if (assign.term < kept.term) {
    return refusal(Reason::StaleTerm, "term " + std::to_string(assign.term) +
                                          " is over, this node knows " + std::to_string(kept.term));
  }
  if (assign.term > kept.term) return {};
  if (assign.instance != kept.instance) {
    return refusal(Reason::TermConflict,
                   "term " + std::to_string(kept.term) + " belongs to another ledger instance");
  }
  if (assign.goal < kept.goal) {
    return refusal(Reason::StaleGeneration, "goal " + std::to_string(assign.goal) +
                                                " is older than " + std::to_string(kept.goal));
  }
  return {};
}

/// What the census room looks at: the promise, and whether to find the position again.
auto census_of(const GaleraSpec& galera) {
  return std::tie(galera.epoch, galera.recover_round, galera.stopped, galera.image);
}

}  // namespace

Result<void> is_for(const NodeId& self, const NodeSpec& spec) {
  if (spec.node != self)
    return refusal(Reason::WrongNode, "this is " + self.value + ", not " + spec.node.value);
  const bool among = std::any_of(spec.peers.begin(), spec.peers.end(),
                                 [&](const protocol::Peer& peer) { return peer.node == self; });
  if (!among) return refusal(Reason::WrongNode, "a goal whose peers do not name " + self.value);
  return {};
}

Result<Kept> obey(const Kept& kept, const NodeId& self, const Assign& assign) {
  if (auto fits = is_for(self, assign.spec); !fits) return std::move(fits).error();
  if (auto may = may_speak(kept, assign); !may) return std::move(may).error();
  Kept next = kept;
  next.cluster = assign.spec.cluster;
  next.term = assign.term;
  next.instance = assign.instance;
  next.goal = assign.goal;
  // Generations only rise: a goal of a lower epoch is obeyed, but nothing seeds for it.
  const GaleraSpec& galera = assign.spec.galera;
  next.epoch = std::max(kept.epoch, galera.epoch);
  // A new term's ledger need not know of the seeds before it.
  if (assign.term > kept.term) next.begun = 0;
  if (galera.seeder == self) next.begun = std::max(next.begun, galera.epoch);
  next.recover_round = std::max(kept.recover_round, galera.recover_round);
  if (galera.state_uuid.empty()) return next;
  const bool lowered = galera.lowered_in > kept.lowered_in;
  const bool as_told = galera.state_uuid != kept.state_uuid || lowered;
  next.state_uuid = galera.state_uuid;
  next.lowered_in = std::max(kept.lowered_in, galera.lowered_in);
  next.highest_seqno =
      as_told ? galera.highest_seqno : std::max(kept.highest_seqno, galera.highest_seqno);
  return next;
}

std::optional<std::set<std::string>> touched(const NodeSpec& before, const NodeSpec& after) {
  NodeSpec rest = after;
  rest.until = before.until;
  rest.waits_for = before.waits_for;
  rest.wait_reason = before.wait_reason;
  rest.engine = before.engine;
  rest.consul = before.consul;
  rest.swarm = before.swarm;
  rest.network = before.network;
  rest.galera = before.galera;
  if (rest != before) return std::nullopt;

  std::set<std::string> rooms;
  if (before.engine != after.engine)
    rooms.insert({protocol::reconciler::kEngine, protocol::reconciler::kImages});
  if (before.consul != after.consul)
    rooms.insert({protocol::reconciler::kResolv, protocol::reconciler::kConsul});
  if (before.swarm != after.swarm) rooms.insert(protocol::reconciler::kSwarm);
  if (before.network != after.network) rooms.insert(protocol::reconciler::kNetwork);
  if (before.galera != after.galera) rooms.insert(protocol::reconciler::kGalera);
  if (census_of(before.galera) != census_of(after.galera))
    rooms.insert(protocol::reconciler::kPosition);
  return rooms;
}

}  // namespace skep::agent
