#include "coordinator/policy/plan_recover.h"

#include <algorithm>
#include <map>

#include "common/explanation.h"
#include "common/strings.h"
#include "coordinator/model/servers.h"
#include "coordinator/model/serving.h"
#include "coordinator/policy/gate_bootstrap.h"
#include "coordinator/policy/gate_join.h"
#include "coordinator/policy/pause.h"
#include "coordinator/policy/plan_quorum_recovery.h"
#include "coordinator/policy/positions.h"
#include "coordinator/policy/stop_order.h"

namespace skep::coordinator {
namespace {

bool among(const std::vector<NodeId>& nodes, const NodeId& node) {
  return std::ranges::find(nodes, node) != nodes.end();
}

/// Returns "epoch 4" or "epoch 4 without sw3", for messages.
std::string describe_recovery(const Intent& intent) {
  const auto& [epoch, excluded] = intent.as<RecoveryIntent>();
  return "epoch " + std::to_string(epoch) +
         (excluded.empty() ? "" : " without " + joined(excluded));
}

/// Returns true if the node is excluded and the cluster has not yet bootstrapped without it.
bool is_exclusion_pending(const Record& record, const NodeId& node) {
  return left_out(record, node) && !record.get(fact::kExcluded.of(node)).diverged_at;
}

/// As of the last view; a recovery that is open has taken the fact off, and left some out.
std::vector<NodeId> former_members(const Situation& situation) {
  const Record& record = situation.record;
  const bool recovers = recovery(record) != nullptr;
  std::vector<NodeId> all;
  for (const NodeState& node : situation.fleet.nodes) {
    const bool was = record.get(fact::kMemberBeforeRecovery.of(node.name)) == round_of(record) ||
                     is_exclusion_pending(record, node.name);
    if ((recovers && was) || is_member(record, node.name)) all.push_back(node.name);
  }
  return all;
}

/// Returns the node's last Primary view. A member that was stopped for a recovery no longer has
/// one on disk, so the ledger's copy is used.
std::optional<protocol::SavedView> last_view(const Situation& situation, const NodeState& node) {
  const auto& reported = node.galera_findings().last_view;
  if (reported || recovery(situation.record) == nullptr) return reported;
  return situation.record.find(fact::kLastView.of(node.name));
}

/// Of what those named as missing may have been a majority; empty: of nothing.  Members may have
/// crashed before the last view, and an adopted ledger does not know all.
std::string majority_missing(const Situation& situation) {
  const std::vector<NodeId>& missing = situation.request.missing;
  const std::vector<NodeId> all = former_members(situation);
  const auto named = static_cast<std::size_t>(
      std::ranges::count_if(all, [&](const NodeId& one) { return among(missing, one); }));
  if (2 * named > all.size()) {
    return std::to_string(named) + " of " + std::to_string(all.size()) + " members";
  }
  std::map<protocol::SavedView, std::size_t> held;  // by how many who speak
  for (const NodeState& node : situation.fleet.nodes) {
    const auto view = last_view(situation, node);
    if (node.phase == Phase::Speaking && view) ++held[*view];
  }
  for (const auto& [view, here] : held) {
    const std::size_t size = view.members;
    if (size <= here || 2 * std::min(missing.size(), size - here) <= size) continue;
    return "a majority of the last view, which had " + std::to_string(size) + " members";
  }
  return "";
}

/// Who seeded is all of the Primary until another has joined it.
bool may_serve_alone(const Record& record, const NodeState& node, const Fleet& fleet) {
  const Intent* seed = seed_intent(record, record.get(fact::kEpoch));
  if (seed == nullptr || seed->node != node.name || seed->state == IntentState::Failed)
    return false;
  return std::ranges::none_of(fleet.nodes, [&](const NodeState& other) {
    return other.name != node.name && is_member(record, other.name);
  });
}

bool is_primary(const NodeState& node) {
  return node.phase == Phase::Speaking && node.health && node.health->galera.answered &&
         node.health->galera.cluster_status == "Primary";
}

/// Naming a node is not fencing it: it may be Primary right now, behind a partition.
Gate is_surely_off(const Situation& situation, const NodeState& node) {
  const std::string& name = node.name.value;
  if (node.phase == Phase::Speaking) {
    return Gate::refuse(
        Reason::MissingNodeOnline,
        name +
            " is named as missing, and its agent speaks: it takes part. Where its disk "
            "is gone, switch it off first");
  }
  const bool may_run = node.machine && node.machine->may_run;
  if (node.phase == Phase::Absent && !may_run) return Gate::go();
  if (node.phase == Phase::Unknown)
    return Gate::wait(Reason::AwaitingProvider, "waits for the provider's word on " + name);
  // A host of a person's own has no provider but that person.
  const bool can_be_asked = situation.config.provider != ProviderKind::Hosts;
  const std::string majority = majority_missing(situation);
  const bool alone = may_serve_alone(situation.record, node, situation.fleet);
  if (can_be_asked && (!majority.empty() || alone)) {
    return Gate::refuse(
        Reason::MissingNodesMayBePrimary,
        (majority.empty() ? name + " seeded, and nobody has joined it yet"
                          : "the nodes named as missing were " + majority) +
            ": they may be Primary among themselves. Only the provider's word that " + name +
            "'s machine is off counts, and it does not say so: power it off");
  }
  if (among(situation.request.surely_off, node.name)) return Gate::go();
  const char* why = can_be_asked
                        ? " and its machine runs, as far as the provider says. Power it off, or "
                        : ", and it may be Primary with others. Switch it off for good, and ";
  return Gate::refuse(Reason::MissingNodeNotFenced,
                      "whether " + name + " is off is not known: its agent is silent" + why +
                          "vouch for it: --assume-off " + name);
}

/// Every other node speaks and is as far as a seed wants it.
Gate others_are_there(const Situation& situation) {
  for (const NodeState& node : situation.fleet.nodes) {
    if (among(situation.request.missing, node.name)) continue;
    if (node.phase == Phase::Speaking && node.health && node.samples >= 2) continue;
    return Gate::wait(Reason::NodeUnreachable,
                      "waits to hear " + node.name.value + ": " + state_in_words(node));
  }
  return Gate::go();
}

/// A last view comes back only as a whole: some of it is held by all of its members, or by a node
/// that has yet to look.
bool may_form(const Fleet& fleet) {
  std::map<protocol::SavedView, std::size_t>
      held;  // by its text, which ends with how many are in it
  for (const NodeState& node : fleet.nodes) {
    // Who has yet to join since the last seed does not start.
    if (node.sent && !node.sent->galera.run) continue;
    const RoomSeen* room = node.room(protocol::reconciler::kGalera);
    const bool looked = room != nullptr && node.alone_since && room->looked >= *node.alone_since &&
                        room->report.state != protocol::RoomState::Pending &&
                        room->report.state != protocol::RoomState::Working;
    if (!looked) return true;
    if (const auto& view = node.galera_findings().restorable_view) ++held[*view];
  }
  return std::ranges::any_of(held, [](const auto& one) { return one.first.members == one.second; });
}

/// It speaks and is in no Primary, for longer than a group needs to find itself again.  A member
/// that runs has come as far as it can, also where a room below waits for it to serve.
bool long_alone(const NodeState& node, Tick now, Duration patience = kFormPatience,
                protocol::Stage as_far = protocol::Stage::Networked) {
  if (node.phase != Phase::Speaking || !node.health || is_primary(node)) return false;
  const bool has_come = stage_of(node, true) >= as_far || node.health->galera.container_running;
  return has_come && node.alone_since && now - *node.alone_since >= patience &&
         now - node.since >= patience;
}

/// Silent for so long that nobody waits for it any more.
bool is_given_up(const NodeState& node, Tick now) {
  return node.phase != Phase::Speaking && stuck(node, now);
}

/// How far a node comes by itself: without a majority of its servers Consul has no leader.
protocol::Stage highest_stage(const Fleet& fleet, Tick now) {
  std::vector<NodeId> away;
  for (const NodeState& node : fleet.nodes) {
    if (is_given_up(node, now)) away.push_back(node.name);
  }
  return survivors(fleet.nodes, away).majority() ? protocol::Stage::Networked
                                                 : protocol::Stage::Prepared;
}

bool nothing_else_helps(const Situation& situation) {
  const bool forms = may_form(situation.fleet);
  const Duration patience = forms ? kFormPatience : kStrandedPatience;
  const bool all_alone = std::ranges::all_of(situation.fleet.nodes, [&](const NodeState& node) {
    // While a group forms, some tell of its new view already, and others of the one before.
    const bool rests = forms || situation.now.tick - node.view_since >= patience;
    return rests && long_alone(node, situation.now.tick, patience);
  });
  return all_alone && who_is_paused(situation).empty() && not_in_the_yaml(situation).empty();
}

Planned begin(const Situation& situation, const std::vector<NodeId>& missing, std::string because) {
  const Record& record = situation.record;
  const Epoch epoch = record.get(fact::kEpoch) + 1;
  Put put{{{fact::kEpoch, epoch}, {fact::kBootstrapGate, kUnset}, {fact::kLastMember, kUnset}}};
  for (const NodeState& node : situation.fleet.nodes) {
    const auto member = fact::kMember.of(node.name);
    // Begun anew, it had taken them off already.
    if (record.has(member)) {
      put.facts.set(fact::kMemberBeforeRecovery.of(node.name), record.get(member));
      put.facts.unset(fact::kForceSstEpoch.of(node.name));
    }
    put.facts.unset(member);
    put.facts.unset(fact::kJoinAllowed.of(node.name));
    if (is_let_in(record, node.name)) put.facts.unset(fact::kExcluded.of(node.name));
    put.facts.set(fact::kLastView.of(node.name), last_view(situation, node));
  }
  for (const NodeId& node : missing) {
    const bool parted = left_out(record, node) && !is_let_in(record, node);
    if (!parted) put.facts.set(fact::kExcluded.of(node), Exclusion{});
    put.facts.unset(fact::kMemberBeforeRecovery.of(node));
  }
  put.facts.append(regain_facts(situation, missing, epoch));
  const Intent intent{.params = RecoveryIntent{epoch, missing}, .at = situation.now.utc};
  return {.entries = {Begin{intent}, put},
          .event = EventKind::RecoveryStarted,
          .because = describe_recovery(intent) + ": " + std::move(because)};
}

/// In place of the one that is open and has not seeded.
Planned begin_anew(const Situation& situation, const std::vector<NodeId>& missing,
                   const std::string& because) {
  const Record& record = situation.record;
  const Intent& open = *recovery(record);
  std::vector<Entry> entries{End::failed(open, because)};
  const Intent* seed = seed_intent(record, record.get(fact::kEpoch));
  if (seed != nullptr && seed->state == IntentState::Open) {
    entries.push_back(End::failed(*seed, because));
  }
  Put back{};
  for (const NodeId& name : without(open)) {
    // Whom an earlier recovery had left out stays so, from there.
    if (is_exclusion_pending(record, name) && !among(missing, name)) {
      back.facts.unset(fact::kExcluded.of(name));
    }
  }
  entries.push_back(std::move(back));
  Planned planned = begin(situation, missing, because);
  planned.entries.insert(planned.entries.begin(), entries.begin(), entries.end());
  return planned;
}

/// Why another recovery than the open one is not begun; empty: there is none, it is the one that
/// was asked for, or it waits for somebody who is named as missing now.
std::string under_way(const Situation& situation) {
  const Record& record = situation.record;
  const Intent* open = recovery(record);
  const std::vector<NodeId>& missing = situation.request.missing;
  if (open == nullptr || without(*open) == missing) return "";
  const Intent* seed = seed_intent(record, record.get(fact::kEpoch));
  const bool seeds =
      seed != nullptr && seed->state == IntentState::Open && !among(missing, seed->node);
  const bool names_another = std::ranges::any_of(
      missing, [&](const NodeId& node) { return !among(without(*open), node); });
  if (names_another && !seeds) return "";
  return "a recovery is under way already, " + describe_recovery(*open) +
         ": `skep up` goes on with it";
}

/// Why it is not known where a node stands; empty: it is.
std::string unknown(const Census& census) {
  if (!census.absent.empty()) return census.absent;
  if (census.running) return "its member runs";
  if (census.data == DataState::HasState && !census.position.usable())
    return "its position is not found yet";
  return "";
}

}  // namespace

const Intent* recovery(const Record& record) {
  return record.open(IntentKind::Recovery, NodeId());
}

const std::vector<NodeId>& without(const Intent& recovery) {
  return recovery.as<RecoveryIntent>().excluded;
}

bool goes_without(const Record& record, const NodeId& node) {
  const Intent* open = recovery(record);
  return open != nullptr && among(without(*open), node);
}

bool left_out(const Record& record, const NodeId& node) {
  return record.has(fact::kExcluded.of(node));
}

bool is_let_in(const Record& record, const NodeId& node) {
  return left_out(record, node) && join_begun(record, node);
}

bool fenced(const Situation& situation, const NodeState& node) {
  const Record& record = situation.record;
  // After a `down` there is no member, and no layer by which one could be reached.
  if (is_primary(node) || !opened(record, fact::kQuorateGate)) return false;
  if (left_out(record, node.name)) return !join_begun(record, node.name);
  const Epoch epoch = record.get(fact::kEpoch);
  if (opened(record, fact::kBootstrapGate) || seed_intent(record, epoch) != nullptr) return false;
  // Whose seed came to nothing may wait for its last view, which nobody forms, and with that hold
  // up the next seed.
  const Intent* last = !record.has(fact::kStateUuid) ? nullptr : seed_intent(record, epoch - 1);
  return recovery(record) != nullptr ||
         (last != nullptr && last->state == IntentState::Failed && last->node == node.name);
}

bool recovered(const Situation& situation) {
  const Epoch epoch = situation.record.get(fact::kEpoch);
  const bool of_epoch = std::ranges::any_of(situation.record.intents, [&](const Intent& one) {
    return one.kind() == IntentKind::Recovery && one.state == IntentState::Done &&
           epoch_of(one) == epoch;
  });
  return of_epoch && std::ranges::any_of(situation.fleet.nodes, is_primary);
}

Gate may_recover(const Situation& situation) {
  const Record& record = situation.record;
  if (!record.has(fact::kStateUuid)) {
    return Gate::refuse(Reason::NeverBootstrapped,
                        "nothing was ever seeded here: there is nothing to recover; `skep up`");
  }
  if (down_begun(record)) {
    return Gate::refuse(Reason::ClusterStopped,
                        "the layers are off, or on their way: `skep up` starts the database");
  }
  if (recovery(record) == nullptr && !opened(record, fact::kBootstrapGate)) {
    return Gate::refuse(
        Reason::ClusterStopped,
        "the database was stopped in order, and not started since: `skep up` does "
        "that, from the highest position. A machine that never comes back: `skep replace NODE`");
  }
  if (const std::string names = not_in_the_yaml(situation); !names.empty()) {
    return Gate::refuse(Reason::NodeNotInConfig,
                        "the ledger knows " + names + ", which " + situation.config.path +
                            " does not name: the newest rows may be there, or a Primary. Name it " +
                            "there again; what is gone for good, and off, can be left out then: `" +
                            recover_without(situation.config.provider, names) + "`");
  }
  for (const NodeState& node : situation.fleet.nodes) {
    if (!is_primary(node)) continue;
    return Gate::refuse(
        Reason::PrimaryExists,
        node.name.value + " is Primary: this is no outage of all. `skep up` brings the rest back");
  }
  for (const NodeState& node : situation.fleet.nodes) {
    const bool speaks = node.phase == Phase::Speaking && node.health;
    if (!speaks || !node.health->galera.may_serve) continue;
    const std::string& name = node.name.value;
    return Gate::refuse(
        Reason::MemberMayBeServing,
        "the database on " + name + " takes connections and answers none (" +
            describe_phase(node.health->galera) + "): it may serve, and a recovery would end " +
            "it. If it hangs, end it first: skep ssh " + name + " -- docker restart db-" + name);
  }
  if (const std::string words = under_way(situation); !words.empty())
    return Gate::refuse(Reason::RecoveryInProgress, words);
  if (std::string words = held_by_pause(situation, "a recovery"); !words.empty()) {
    return Gate::refuse(Reason::NodePaused, std::move(words));
  }
  if (Gate gate = others_are_there(situation); !gate.open) return gate;
  for (const NodeId& name : situation.request.missing) {
    const NodeState* node = situation.fleet.find(name);
    if (node == nullptr)
      return Gate::refuse(Reason::NodeNotInConfig, name.value + " is not in the YAML");
    if (Gate gate = is_surely_off(situation, *node); !gate.open) return gate;
  }
  if (situation.request.missing.size() == situation.fleet.nodes.size()) {
    return Gate::refuse(Reason::AllNodesMissing,
                        "every node is named as missing: name only those that are gone for good");
  }
  if (std::string words = regain_refused(situation, situation.request.missing); !words.empty()) {
    return Gate::refuse(Reason::AllServersMissing, std::move(words));
  }
  return Gate::go();
}

std::string recover_without(ProviderKind provider, const std::string& nodes) {
  std::string command = "skep recover --missing " + nodes;
  if (provider == ProviderKind::Hosts) command += " --assume-off " + nodes;
  return command;
}

std::optional<Error> outage(const Situation& situation) {
  const Record& record = situation.record;
  if (!opened(record, fact::kBootstrapGate) || recovery(record) != nullptr) return std::nullopt;
  std::vector<NodeId> waiting;
  std::vector<NodeId> away;
  std::string why;
  const Tick now = situation.now.tick;
  const protocol::Stage as_far = highest_stage(situation.fleet, now);
  for (const NodeState& node : situation.fleet.nodes) {
    if (paused(record, node.name) && !is_primary(node)) continue;
    // It may serve, and not say so to this ledger.
    if (node.refused && node.hello) return std::nullopt;
    if (long_alone(node, now, kFormPatience, as_far)) {
      waiting.push_back(node.name);
    } else if (is_given_up(node, now)) {
      away.push_back(node.name);
      why += (why.empty() ? "" : ", ") + state_in_words(node);
      if (node.refused) why += ": " + one_line(node.refused->message);
    } else {
      return std::nullopt;
    }
  }
  if (waiting.empty()) return std::nullopt;
  if (const std::string who = who_is_paused(situation); !who.empty()) {
    return refusal(Reason::OutageNodePaused, "no member is Primary: " + joined(waiting) +
                                                 " wait for " + who +
                                                 ", which is paused: `skep resume " + who + "`");
  }
  const ProviderKind provider = situation.config.provider;
  // Nobody seeds then, whoever is to begin it.
  const std::string stranger = away.empty() ? not_in_the_yaml(situation) : "";
  if (!stranger.empty()) {
    return refusal(Reason::OutageNodeNotInConfig,
                   "no member is Primary, and the newest rows may be on " + stranger + ", which " +
                       situation.config.path +
                       " does not name: name it there again, then `skep up`. " +
                       "What is gone for good, and off, can be left out then: `" +
                       recover_without(provider, stranger) + "`");
  }
  if (away.empty()) {
    if (situation.config.recover == RecoverBy::Itself) return std::nullopt;
    return refusal(Reason::RecoveryRequired,
                   "every node is there and no member is Primary: the group does not find itself "
                   "again. `skep recover` shows where each stands, and seeds from the highest");
  }
  return refusal(Reason::OutageNodeUnreachable,
                 "no member is Primary: " + joined(waiting) + " wait for " + joined(away) + " (" +
                     why + "), since a last view comes back " +
                     "only as a whole. What is gone for good, and off, can be left " + "out: `" +
                     recover_without(provider, joined(away)) + "`");
}

std::optional<Planned> begin_recovery(const Situation& situation) {
  const Record& record = situation.record;
  const Intent* open = recovery(record);
  if (situation.request.aim == Aim::Recover) {
    const std::vector<NodeId>& missing = situation.request.missing;
    if ((open != nullptr && without(*open) == missing) || !may_recover(situation).open) {
      return std::nullopt;
    }
    return open == nullptr ? begin(situation, missing, "asked for")
                           : begin_anew(situation, missing, "asked for without " + joined(missing));
  }
  if (open != nullptr || !opened(record, fact::kBootstrapGate)) return std::nullopt;
  if (situation.config.recover != RecoverBy::Itself || !nothing_else_helps(situation)) {
    return std::nullopt;
  }
  return begin(situation, {}, "every node is there and no member is Primary");
}

std::optional<Planned> take_back(const Situation& situation) {
  const Record& record = situation.record;
  const Intent* open = recovery(record);
  if (open == nullptr || opened(record, fact::kBootstrapGate)) return std::nullopt;
  // Who seeded since may hold rows of its own from there, also where that came to nothing.
  const bool seeded_since = std::ranges::any_of(record.intents, [&](const Intent& one) {
    return one.kind() == IntentKind::Bootstrap && epoch_of(one) >= epoch_of(*open);
  });
  if (seeded_since) return std::nullopt;
  std::vector<NodeId> back;
  std::vector<NodeId> still_missing;
  for (const NodeId& name : without(*open)) {
    const NodeState* node = situation.fleet.find(name);
    const bool speaks = node != nullptr && node->phase == Phase::Speaking;
    (speaks ? back : still_missing).push_back(name);
  }
  if (back.empty()) return std::nullopt;
  return begin_anew(situation, still_missing, joined(back) + " is back before anybody seeded");
}

std::optional<Planned> end_recovery(const Situation& situation) {
  const Intent* open = recovery(situation.record);
  if (open == nullptr || !opened(situation.record, fact::kBootstrapGate)) return std::nullopt;
  const std::string uuid = situation.record.get(fact::kStateUuid);
  return Planned{.entries = {End::done(*open, uuid)},
                 .event = EventKind::RecoveryCompleted,
                 .because = "a Primary of state UUID " + uuid + " stands again"};
}

Gate gate_left_out(const Situation& situation, const NodeState& node) {
  if (!left_out(situation.record, node.name)) return Gate::go();
  const std::string& name = node.name.value;
  const auto& from = situation.record.get(fact::kExcluded.of(node.name)).diverged_at;
  const Census census = census_of(node);
  if (std::string why = unknown(census); !from || !why.empty()) {
    return Gate::wait(Reason::AwaitingPositions,
                      "waits to know where " + name + " stands, which a recovery left out: " +
                          (from ? why : "the recovery has not seeded yet"));
  }
  const bool ahead = census.data == DataState::HasState && census.position.uuid == from->uuid &&
                     census.position.seqno > from->seqno;
  if (!ahead) return Gate::go();
  const std::int64_t more = census.position.seqno - from->seqno;
  // A ledger that was adopted does not know from where (inherit.h).
  const std::string means =
      from->seqno == 0 ? " without it: its last transactions may be in no other member"
                       : " from " + std::to_string(from->seqno) + " without it: up to " +
                             plural(more, "transaction") +
                             " there, of which each change of the group's members counts as one, " +
                             "may be in no other member";
  return Gate::refuse(Reason::ExcludedNodeAhead,
                      name + " holds " + to_string(census.position) + ", and the cluster went on" +
                          means +
                          ". Nothing was touched; save what is wanted, then take its data " +
                          "folder away, and it joins anew");
}

}  // namespace skep::coordinator
