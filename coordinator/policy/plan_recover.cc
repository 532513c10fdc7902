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

bool is_listed(const std::vector<NodeId>& nodes, const NodeId& node) {
  return std::ranges::find(nodes, node) != nodes.end();
}

/// Returns "epoch 4" or "epoch 4 without sw3", for messages.
std::string describe_recovery(const Intent& intent) {
  const auto& [epoch, excluded] = intent.as<RecoveryIntent>();
  return "epoch " + std::to_string(epoch) +
         (excluded.empty() ? "" : " without " + join_names(excluded));
}

/// Returns true if the node is excluded and the cluster has not yet bootstrapped without it.
bool is_exclusion_pending(const ClusterState& state, const NodeId& node) {
  return is_excluded(state, node) && !state.get(fact::kExcluded.of(node)).diverged_at;
}

/// As of the last view; a recovery that is open has taken the fact off, and left some out.
std::vector<NodeId> former_members(const PolicyInput& input) {
  const ClusterState& state = input.state;
  const bool recovering = open_recovery(state) != nullptr;
  std::vector<NodeId> all;
  for (const NodeState& node : input.fleet.nodes) {
    const bool was_member = state.get(fact::kMemberBeforeRecovery.of(node.name)) == current_incarnation(state) ||
                     is_exclusion_pending(state, node.name);
    if ((recovering && was_member) || is_member(state, node.name)) all.push_back(node.name);
  }
  return all;
}

/// Returns the node's last Primary view. A member that was stopped for a recovery no longer has
/// one on disk, so the ledger's copy is used.
std::optional<protocol::SavedView> last_view(const PolicyInput& input, const NodeState& node) {
  const auto& reported = node.galera_findings().last_view;
  if (reported || open_recovery(input.state) == nullptr) return reported;
  return input.state.find(fact::kLastView.of(node.name));
}

/// Of what those named as missing may have been a majority; empty: of nothing.  Members may have
/// crashed before the last view, and an adopted ledger does not know all.
std::string describe_missing_majority(const PolicyInput& input) {
  const std::vector<NodeId>& missing = input.request.missing;
  const std::vector<NodeId> all = former_members(input);
  const auto named = static_cast<std::size_t>(
      std::ranges::count_if(all, [&](const NodeId& entry) { return is_listed(missing, entry); }));
  if (2 * named > all.size()) {
    return std::to_string(named) + " of " + std::to_string(all.size()) + " members";
  }
  std::map<protocol::SavedView, std::size_t> holders;  // by how many who speak
  for (const NodeState& node : input.fleet.nodes) {
    const auto view = last_view(input, node);
    if (node.phase == Phase::Online && view) ++holders[*view];
  }
  for (const auto& [view, here] : holders) {
    const std::size_t size = view.members;
    if (size <= here || 2 * std::min(missing.size(), size - here) <= size) continue;
    return "a majority of the last view, which had " + std::to_string(size) + " members";
  }
  return "";
}

/// Who seeded is all of the Primary until another has joined it.
bool may_serve_alone(const ClusterState& state, const NodeState& node, const Fleet& fleet) {
  const Intent* bootstrap = bootstrap_intent(state, state.get(fact::kEpoch));
  if (bootstrap == nullptr || bootstrap->node != node.name || bootstrap->state == IntentState::Failed)
    return false;
  return std::ranges::none_of(fleet.nodes, [&](const NodeState& other) {
    return other.name != node.name && is_member(state, other.name);
  });
}

bool is_primary(const NodeState& node) {
  return node.phase == Phase::Online && node.health && node.health->galera.answered &&
         node.health->galera.cluster_status == "Primary";
}

/// Naming a node is not fencing it: it may be Primary right now, behind a partition.
Gate gate_powered_off(const PolicyInput& input, const NodeState& node) {
  const std::string& name = node.name.value;
  if (node.phase == Phase::Online) {
    return Gate::refuse(
        Reason::MissingNodeOnline,
        name +
            " is named as missing, and its agent speaks: it takes part. Where its disk "
            "is gone, switch it off first");
  }
  const bool may_run = node.machine && node.machine->may_run;
  if (node.phase == Phase::Absent && !may_run) return Gate::pass();
  if (node.phase == Phase::Unknown)
    return Gate::wait(Reason::AwaitingProvider, "waits for the provider's word on " + name);
  // A host of a person's own has no provider but that person.
  const bool knows_power_state = input.config.provider != ProviderKind::Hosts;
  const std::string majority = describe_missing_majority(input);
  const bool alone = may_serve_alone(input.state, node, input.fleet);
  if (knows_power_state && (!majority.empty() || alone)) {
    return Gate::refuse(
        Reason::MissingNodesMayBePrimary,
        (majority.empty() ? name + " seeded, and nobody has joined it yet"
                          : "the nodes named as missing were " + majority) +
            ": they may be Primary among themselves. Only the provider's word that " + name +
            "'s machine is off counts, and it does not say so: power it off");
  }
  if (is_listed(input.request.assume_off, node.name)) return Gate::pass();
  const char* why = knows_power_state
                        ? " and its machine runs, as far as the provider says. Power it off, or "
                        : ", and it may be Primary with others. Switch it off for good, and ";
  return Gate::refuse(Reason::MissingNodeNotFenced,
                      "whether " + name + " is off is not known: its agent is silent" + why +
                          "vouch for it: --assume-off " + name);
}

/// Every other node speaks and is as far as a seed wants it.
Gate gate_others_online(const PolicyInput& input) {
  for (const NodeState& node : input.fleet.nodes) {
    if (is_listed(input.request.missing, node.name)) continue;
    if (node.phase == Phase::Online && node.health && node.samples >= 2) continue;
    return Gate::wait(Reason::NodeUnreachable,
                      "waits to hear " + node.name.value + ": " + describe_node(node));
  }
  return Gate::pass();
}

/// A last view comes back only as a whole: some of it is held by all of its members, or by a node
/// that has yet to look.
bool may_restore_primary(const Fleet& fleet) {
  std::map<protocol::SavedView, std::size_t>
      holders;  // by its text, which ends with how many are in it
  for (const NodeState& node : fleet.nodes) {
    // Who has yet to join since the last seed does not start.
    if (node.sent && !node.sent->galera.run) continue;
    const ReconcilerStatus* reconciler = node.reconciler(protocol::reconciler::kGalera);
    const bool observed = reconciler != nullptr && node.non_primary_since && reconciler->observed_at >= *node.non_primary_since &&
                        reconciler->report.state != protocol::ReconcilerState::Pending &&
                        reconciler->report.state != protocol::ReconcilerState::Working;
    if (!observed) return true;
    if (const auto& view = node.galera_findings().restorable_view) ++holders[*view];
  }
  return std::ranges::any_of(holders, [](const auto& entry) { return entry.first.members == entry.second; });
}

/// It speaks and is in no Primary, for longer than a group needs to find itself again.  A member
/// that runs has come as far as it can, also where a room below waits for it to serve.
bool is_long_non_primary(const NodeState& node, Tick now, Duration timeout = kPrimaryRestoreTimeout,
                protocol::Stage required_stage = protocol::Stage::Networked) {
  if (node.phase != Phase::Online || !node.health || is_primary(node)) return false;
  const bool reached = verified_stage(node, true) >= required_stage || node.health->galera.container_running;
  return reached && node.non_primary_since && now - *node.non_primary_since >= timeout &&
         now - node.phase_since >= timeout;
}

/// Silent for so long that nobody waits for it any more.
bool is_unreachable(const NodeState& node, Tick now) {
  return node.phase != Phase::Online && stuck_error(node, now);
}

/// How far a node comes by itself: without a majority of its servers Consul has no leader.
protocol::Stage highest_reachable_stage(const Fleet& fleet, Tick now) {
  std::vector<NodeId> unreachable;
  for (const NodeState& node : fleet.nodes) {
    if (is_unreachable(node, now)) unreachable.push_back(node.name);
  }
  return surviving_servers(fleet.nodes, unreachable).has_quorum() ? protocol::Stage::Networked
                                                 : protocol::Stage::Prepared;
}

bool needs_automatic_recovery(const PolicyInput& input) {
  const bool may_restore = may_restore_primary(input.fleet);
  const Duration timeout = may_restore ? kPrimaryRestoreTimeout : kUnrestorableViewTimeout;
  const bool all_non_primary = std::ranges::all_of(input.fleet.nodes, [&](const NodeState& node) {
    // While a group forms, some tell of its new view already, and others of the one before.
    const bool view_stable = may_restore || input.now.tick - node.view_since >= timeout;
    return view_stable && is_long_non_primary(node, input.now.tick, timeout);
  });
  return all_non_primary && paused_node_names(input).empty() && unlisted_node_names(input).empty();
}

Decision start_recovery(const PolicyInput& input, const std::vector<NodeId>& missing, std::string message) {
  const ClusterState& state = input.state;
  const Epoch epoch = state.get(fact::kEpoch) + 1;
  Put put{{{fact::kEpoch, epoch}, {fact::kBootstrapGate, kUnset}, {fact::kLastMember, kUnset}}};
  for (const NodeState& node : input.fleet.nodes) {
    const auto member = fact::kMember.of(node.name);
    // Begun anew, it had taken them off already.
    if (state.has(member)) {
      put.facts.set(fact::kMemberBeforeRecovery.of(node.name), state.get(member));
      put.facts.unset(fact::kForceSstEpoch.of(node.name));
    }
    put.facts.unset(member);
    put.facts.unset(fact::kJoinAllowed.of(node.name));
    if (is_readmitted(state, node.name)) put.facts.unset(fact::kExcluded.of(node.name));
    put.facts.set(fact::kLastView.of(node.name), last_view(input, node));
  }
  for (const NodeId& node : missing) {
    const bool diverged = is_excluded(state, node) && !is_readmitted(state, node);
    if (!diverged) put.facts.set(fact::kExcluded.of(node), Exclusion{});
    put.facts.unset(fact::kMemberBeforeRecovery.of(node));
  }
  put.facts.append(quorum_recovery_facts(input, missing, epoch));
  const Intent intent{.params = RecoveryIntent{epoch, missing}, .at = input.now.utc};
  return {.entries = {Begin{intent}, put},
          .event = EventKind::RecoveryStarted,
          .message = describe_recovery(intent) + ": " + std::move(message)};
}

/// In place of the one that is open and has not seeded.
Decision restart_recovery(const PolicyInput& input, const std::vector<NodeId>& missing,
                   const std::string& message) {
  const ClusterState& state = input.state;
  const Intent& open = *open_recovery(state);
  std::vector<Entry> entries{End::failed(open, message)};
  const Intent* bootstrap = bootstrap_intent(state, state.get(fact::kEpoch));
  if (bootstrap != nullptr && bootstrap->state == IntentState::Open) {
    entries.push_back(End::failed(*bootstrap, message));
  }
  Put readmitted{};
  for (const NodeId& name : excluded_nodes(open)) {
    // Whom an earlier recovery had left out stays so, from there.
    if (is_exclusion_pending(state, name) && !is_listed(missing, name)) {
      readmitted.facts.unset(fact::kExcluded.of(name));
    }
  }
  entries.push_back(std::move(readmitted));
  Decision decision = start_recovery(input, missing, message);
  decision.entries.insert(decision.entries.begin(), entries.begin(), entries.end());
  return decision;
}

/// Why another recovery than the open one is not begun; empty: there is none, it is the one that
/// was asked for, or it waits for somebody who is named as missing now.
std::string describe_conflicting_recovery(const PolicyInput& input) {
  const ClusterState& state = input.state;
  const Intent* open = open_recovery(state);
  const std::vector<NodeId>& missing = input.request.missing;
  if (open == nullptr || excluded_nodes(*open) == missing) return "";
  const Intent* bootstrap = bootstrap_intent(state, state.get(fact::kEpoch));
  const bool bootstrapping =
      bootstrap != nullptr && bootstrap->state == IntentState::Open && !is_listed(missing, bootstrap->node);
  const bool names_another = std::ranges::any_of(
      missing, [&](const NodeId& node) { return !is_listed(excluded_nodes(*open), node); });
  if (names_another && !bootstrapping) return "";
  return "a recovery is under way already, " + describe_recovery(*open) +
         ": `skep up` goes on with it";
}

/// Why it is not known where a node stands; empty: it is.
std::string describe_unknown_position(const RecoveredPosition& recovered) {
  if (!recovered.unavailable.empty()) return recovered.unavailable;
  if (recovered.running) return "its member runs";
  if (recovered.data == DataState::HasState && !recovered.position.usable())
    return "its position is not found yet";
  return "";
}

}  // namespace

const Intent* open_recovery(const ClusterState& state) {
  return state.open(IntentKind::Recovery, NodeId());
}

const std::vector<NodeId>& excluded_nodes(const Intent& recovery) {
  return recovery.as<RecoveryIntent>().excluded;
}

bool is_excluded_by_open_recovery(const ClusterState& state, const NodeId& node) {
  const Intent* open = open_recovery(state);
  return open != nullptr && is_listed(excluded_nodes(*open), node);
}

bool is_excluded(const ClusterState& state, const NodeId& node) {
  return state.has(fact::kExcluded.of(node));
}

bool is_readmitted(const ClusterState& state, const NodeId& node) {
  return is_excluded(state, node) && is_join_allowed(state, node);
}

bool is_fenced(const PolicyInput& input, const NodeState& node) {
  const ClusterState& state = input.state;
  // After a `down` there is no member, and no layer by which one could be reached.
  if (is_primary(node) || !is_gate_open(state, fact::kQuorateGate)) return false;
  if (is_excluded(state, node.name)) return !is_join_allowed(state, node.name);
  const Epoch epoch = state.get(fact::kEpoch);
  if (is_gate_open(state, fact::kBootstrapGate) || bootstrap_intent(state, epoch) != nullptr) return false;
  // Whose seed came to nothing may wait for its last view, which nobody forms, and with that hold
  // up the next seed.
  const Intent* last = !state.has(fact::kStateUuid) ? nullptr : bootstrap_intent(state, epoch - 1);
  return open_recovery(state) != nullptr ||
         (last != nullptr && last->state == IntentState::Failed && last->node == node.name);
}

bool is_recovery_complete(const PolicyInput& input) {
  const Epoch epoch = input.state.get(fact::kEpoch);
  const bool of_epoch = std::ranges::any_of(input.state.intents, [&](const Intent& entry) {
    return entry.kind() == IntentKind::Recovery && entry.state == IntentState::Done &&
           intent_epoch(entry) == epoch;
  });
  return of_epoch && std::ranges::any_of(input.fleet.nodes, is_primary);
}

Gate gate_recovery(const PolicyInput& input) {
  const ClusterState& state = input.state;
  if (!state.has(fact::kStateUuid)) {
    return Gate::refuse(Reason::NeverBootstrapped,
                        "nothing was ever seeded here: there is nothing to recover; `skep up`");
  }
  if (is_down_in_progress(state)) {
    return Gate::refuse(Reason::ClusterStopped,
                        "the layers are off, or on their way: `skep up` starts the database");
  }
  if (open_recovery(state) == nullptr && !is_gate_open(state, fact::kBootstrapGate)) {
    return Gate::refuse(
        Reason::ClusterStopped,
        "the database was stopped in order, and not started since: `skep up` does "
        "that, from the highest position. A machine that never comes back: `skep replace NODE`");
  }
  if (const std::string names = unlisted_node_names(input); !names.empty()) {
    return Gate::refuse(Reason::NodeNotInConfig,
                        "the ledger knows " + names + ", which " + input.config.path +
                            " does not name: the newest rows may be there, or a Primary. Name it " +
                            "there again; what is gone for good, and off, can be left out then: `" +
                            recover_command(input.config.provider, names) + "`");
  }
  for (const NodeState& node : input.fleet.nodes) {
    if (!is_primary(node)) continue;
    return Gate::refuse(
        Reason::PrimaryExists,
        node.name.value + " is Primary: this is no outage of all. `skep up` brings the rest back");
  }
  for (const NodeState& node : input.fleet.nodes) {
    const bool online = node.phase == Phase::Online && node.health;
    if (!online || !node.health->galera.may_serve) continue;
    const std::string& name = node.name.value;
    return Gate::refuse(
        Reason::MemberMayBeServing,
        "the database on " + name + " takes connections and answers none (" +
            describe_phase(node.health->galera) + "): it may serve, and a recovery would end " +
            "it. If it hangs, end it first: skep ssh " + name + " -- docker restart db-" + name);
  }
  if (const std::string message = describe_conflicting_recovery(input); !message.empty())
    return Gate::refuse(Reason::RecoveryInProgress, message);
  if (std::string message = describe_blocking_pause(input, "a recovery"); !message.empty()) {
    return Gate::refuse(Reason::NodePaused, std::move(message));
  }
  if (Gate gate = gate_others_online(input); !gate.open) return gate;
  for (const NodeId& name : input.request.missing) {
    const NodeState* node = input.fleet.find(name);
    if (node == nullptr)
      return Gate::refuse(Reason::NodeNotInConfig, name.value + " is not in the YAML");
    if (Gate gate = gate_powered_off(input, *node); !gate.open) return gate;
  }
  if (input.request.missing.size() == input.fleet.nodes.size()) {
    return Gate::refuse(Reason::AllNodesMissing,
                        "every node is named as missing: name only those that are gone for good");
  }
  if (std::string message = describe_quorum_recovery_refusal(input, input.request.missing); !message.empty()) {
    return Gate::refuse(Reason::AllServersMissing, std::move(message));
  }
  return Gate::pass();
}

std::string recover_command(ProviderKind provider, const std::string& nodes) {
  std::string command = "skep recover --missing " + nodes;
  if (provider == ProviderKind::Hosts) command += " --assume-off " + nodes;
  return command;
}

std::optional<Error> check_outage(const PolicyInput& input) {
  const ClusterState& state = input.state;
  if (!is_gate_open(state, fact::kBootstrapGate) || open_recovery(state) != nullptr) return std::nullopt;
  std::vector<NodeId> waiting;
  std::vector<NodeId> unreachable;
  std::string why;
  const Tick now = input.now.tick;
  const protocol::Stage required_stage = highest_reachable_stage(input.fleet, now);
  for (const NodeState& node : input.fleet.nodes) {
    if (is_paused(state, node.name) && !is_primary(node)) continue;
    // It may serve, and not say so to this ledger.
    if (node.refused && node.hello) return std::nullopt;
    if (is_long_non_primary(node, now, kPrimaryRestoreTimeout, required_stage)) {
      waiting.push_back(node.name);
    } else if (is_unreachable(node, now)) {
      unreachable.push_back(node.name);
      why += (why.empty() ? "" : ", ") + describe_node(node);
      if (node.refused) why += ": " + one_line(node.refused->message);
    } else {
      return std::nullopt;
    }
  }
  if (waiting.empty()) return std::nullopt;
  if (const std::string names = paused_node_names(input); !names.empty()) {
    return refusal(Reason::OutageNodePaused, "no member is Primary: " + join_names(waiting) +
                                                 " wait for " + names +
                                                 ", which is paused: `skep resume " + names + "`");
  }
  const ProviderKind provider = input.config.provider;
  // Nobody seeds then, whoever is to begin it.
  const std::string unlisted = unreachable.empty() ? unlisted_node_names(input) : "";
  if (!unlisted.empty()) {
    return refusal(Reason::OutageNodeNotInConfig,
                   "no member is Primary, and the newest rows may be on " + unlisted + ", which " +
                       input.config.path +
                       " does not name: name it there again, then `skep up`. " +
                       "What is gone for good, and off, can be left out then: `" +
                       recover_command(provider, unlisted) + "`");
  }
  if (unreachable.empty()) {
    if (input.config.recover == RecoveryMode::Automatic) return std::nullopt;
    return refusal(Reason::RecoveryRequired,
                   "every node is there and no member is Primary: the group does not find itself "
                   "again. `skep recover` shows where each stands, and seeds from the highest");
  }
  return refusal(Reason::OutageNodeUnreachable,
                 "no member is Primary: " + join_names(waiting) + " wait for " + join_names(unreachable) + " (" +
                     why + "), since a last view comes back " +
                     "only as a whole. What is gone for good, and off, can be left " + "out: `" +
                     recover_command(provider, join_names(unreachable)) + "`");
}

std::optional<Decision> begin_recovery(const PolicyInput& input) {
  const ClusterState& state = input.state;
  const Intent* open = open_recovery(state);
  if (input.request.kind == OperationKind::Recover) {
    const std::vector<NodeId>& missing = input.request.missing;
    if ((open != nullptr && excluded_nodes(*open) == missing) || !gate_recovery(input).open) {
      return std::nullopt;
    }
    return open == nullptr ? start_recovery(input, missing, "asked for")
                           : restart_recovery(input, missing, "asked for without " + join_names(missing));
  }
  if (open != nullptr || !is_gate_open(state, fact::kBootstrapGate)) return std::nullopt;
  if (input.config.recover != RecoveryMode::Automatic || !needs_automatic_recovery(input)) {
    return std::nullopt;
  }
  return start_recovery(input, {}, "every node is there and no member is Primary");
}

std::optional<Decision> readmit_returned_nodes(const PolicyInput& input) {
  const ClusterState& state = input.state;
  const Intent* open = open_recovery(state);
  if (open == nullptr || is_gate_open(state, fact::kBootstrapGate)) return std::nullopt;
  // Who seeded since may hold rows of its own from there, also where that came to nothing.
  const bool bootstrapped_since = std::ranges::any_of(state.intents, [&](const Intent& entry) {
    return entry.kind() == IntentKind::Bootstrap && intent_epoch(entry) >= intent_epoch(*open);
  });
  if (bootstrapped_since) return std::nullopt;
  std::vector<NodeId> returned;
  std::vector<NodeId> still_missing;
  for (const NodeId& name : excluded_nodes(*open)) {
    const NodeState* node = input.fleet.find(name);
    const bool online = node != nullptr && node->phase == Phase::Online;
    (online ? returned : still_missing).push_back(name);
  }
  if (returned.empty()) return std::nullopt;
  return restart_recovery(input, still_missing, join_names(returned) + " is back before anybody seeded");
}

std::optional<Decision> end_recovery(const PolicyInput& input) {
  const Intent* open = open_recovery(input.state);
  if (open == nullptr || !is_gate_open(input.state, fact::kBootstrapGate)) return std::nullopt;
  const std::string uuid = input.state.get(fact::kStateUuid);
  return Decision{.entries = {End::done(*open, uuid)},
                 .event = EventKind::RecoveryCompleted,
                 .message = "a Primary of state UUID " + uuid + " stands again"};
}

Gate gate_excluded(const PolicyInput& input, const NodeState& node) {
  if (!is_excluded(input.state, node.name)) return Gate::pass();
  const std::string& name = node.name.value;
  const auto& from = input.state.get(fact::kExcluded.of(node.name)).diverged_at;
  const RecoveredPosition recovered = recovered_position(node);
  if (std::string why = describe_unknown_position(recovered); !from || !why.empty()) {
    return Gate::wait(Reason::AwaitingPositions,
                      "waits to know where " + name + " stands, which a recovery left out: " +
                          (from ? why : "the recovery has not seeded yet"));
  }
  const bool ahead = recovered.data == DataState::HasState && recovered.position.uuid == from->uuid &&
                     recovered.position.seqno > from->seqno;
  if (!ahead) return Gate::pass();
  const std::int64_t more = recovered.position.seqno - from->seqno;
  // A ledger that was adopted does not know from where (inherit.h).
  const std::string consequence =
      from->seqno == 0 ? " without it: its last transactions may be in no other member"
                       : " from " + std::to_string(from->seqno) + " without it: up to " +
                             plural(more, "transaction") +
                             " there, of which each change of the group's members counts as one, " +
                             "may be in no other member";
  return Gate::refuse(Reason::ExcludedNodeAhead,
                      name + " holds " + to_string(recovered.position) + ", and the cluster went on" +
                          consequence +
                          ". Nothing was touched; save what is wanted, then take its data " +
                          "folder away, and it joins anew");
}

}  // namespace skep::coordinator
