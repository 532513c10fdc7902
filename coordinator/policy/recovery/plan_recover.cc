#include "coordinator/policy/recovery/plan_recover.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "common/explanation.h"
#include "common/machine_name.h"
#include "common/strings.h"
#include "coordinator/model/roster.h"
#include "coordinator/model/servers.h"
#include "coordinator/model/serving.h"
#include "coordinator/policy/gate_bootstrap.h"
#include "coordinator/policy/gate_join.h"
#include "coordinator/policy/pause.h"
#include "coordinator/policy/recovery/plan_quorum_recovery.h"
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

/// Returns the nodes that were members before the outage, even if a recovery has cleared kMember.
std::vector<NodeId> former_members(const PolicyInput& input) {
  const ClusterState& state = input.state;
  const bool recovering = open_recovery(state) != nullptr;
  std::vector<NodeId> all;
  for (const NodeState& node : input.fleet.nodes) {
    const bool was_member =
        state.get(fact::kMemberBeforeRecovery.of(node.name)) == current_incarnation(state) ||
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

/// Describes the majority that the missing nodes may form, or returns "" if they form none. Also
/// checks the last views: they may be smaller than the ledger's list, or an adopted ledger may not
/// know all members.
std::string describe_missing_majority(const PolicyInput& input) {
  const std::vector<NodeId>& missing = input.request.missing;
  const std::vector<NodeId> all = former_members(input);
  const auto named = static_cast<std::size_t>(
      std::ranges::count_if(all, [&](const NodeId& entry) { return is_listed(missing, entry); }));
  if (2 * named > all.size()) {
    return std::to_string(named) + " of " + std::to_string(all.size()) + " members";
  }
  std::map<protocol::SavedView, std::size_t> holders;  // How many online nodes have each view.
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

/// The bootstrap node is a Primary Component by itself until another member joins.
bool may_serve_alone(const ClusterState& state, const NodeState& node, const Fleet& fleet) {
  const Intent* bootstrap = bootstrap_intent(state, state.get(fact::kEpoch));
  if (bootstrap == nullptr || bootstrap->node != node.name ||
      bootstrap->state == IntentState::Failed)
    return false;
  return std::ranges::none_of(fleet.nodes, [&](const NodeState& other) {
    return other.name != node.name && is_member(state, other.name);
  });
}

bool is_primary(const NodeState& node) {
  return node.phase == Phase::Online && node.health && node.health->galera.answered &&
         node.health->galera.cluster_status == "Primary";
}

/// Opens if a missing node is known to be off. Otherwise it could be Primary behind a partition.
Gate gate_powered_off(const PolicyInput& input, const NodeState& node) {
  const std::string& name = node.name.value;
  if (node.phase == Phase::Online) {
    return Gate::refuse(
        Reason::MissingNodeOnline,
        "cannot exclude " + name + ": it is online. If its disk is lost, power it off first");
  }
  const bool may_run = node.machine && node.machine->may_run;
  if (node.phase == Phase::Absent && !may_run) return Gate::pass();
  if (node.phase == Phase::Unknown)
    return Gate::wait(Reason::AwaitingProvider,
                      "waiting for the provider to report the power state of " + name);
  // For existing hosts, only the operator can know the power state.
  const bool knows_power_state = input.config.capabilities.manages_machines;
  const std::string majority = describe_missing_majority(input);
  const bool alone = may_serve_alone(input.state, node, input.fleet);
  if (knows_power_state && (!majority.empty() || alone)) {
    return Gate::refuse(
        Reason::MissingNodesMayBePrimary,
        fmt::format("cannot exclude {}: {}, so it may still be Primary. The provider must report "
                    "it as off, and --assume-off is not enough. Power it off, then retry",
                    name,
                    majority.empty() ? "it bootstrapped and no other member has joined"
                                     : "the missing nodes were " + majority));
  }
  if (is_listed(input.request.assume_off, node.name)) return Gate::pass();
  const char* why = knows_power_state ? "the provider does not report it as off. Power it off, or"
                                      : "it may still be Primary. Power it off permanently, and";
  return Gate::refuse(Reason::MissingNodeNotFenced,
                      fmt::format("cannot exclude {0}: its agent is unreachable, but {1} confirm "
                                  "that it is off with --assume-off {0}",
                                  name, why));
}

bool excludes_all_data(const PolicyInput& input) {
  return std::ranges::all_of(input.fleet.nodes, [&](const NodeState& node) {
    return node.arbitrator || is_detached(input.state, node.name) ||
           is_listed(input.request.missing, node.name);
  });
}

/// Opens when every node that is not missing is online and has sent two samples.
Gate gate_others_online(const PolicyInput& input) {
  for (const NodeState& node : input.fleet.nodes) {
    if (is_listed(input.request.missing, node.name)) continue;
    if (is_detached(input.state, node.name)) continue;
    if (node.phase == Phase::Online && node.health && node.samples >= 2) continue;
    return Gate::wait(Reason::NodeUnreachable,
                      "waiting for all nodes to report: " + describe_node(node));
  }
  return Gate::pass();
}

/// Returns whether Galera may still restore a Primary Component. That requires a saved view that
/// all of its members still have. Also true while a node has not checked.
bool may_restore_primary(const PolicyInput& input) {
  std::map<protocol::SavedView, std::size_t> holders;  // How many nodes have each view.
  for (const NodeState& node : input.fleet.nodes) {
    if (is_detached(input.state, node.name)) continue;
    // A node that has not joined since the last bootstrap does not start MariaDB.
    if (node.arbitrator || (node.sent && !node.sent->galera.run)) continue;
    const ReconcilerStatus* reconciler = node.reconciler(protocol::reconciler::kGalera);
    const bool observed = reconciler != nullptr && node.non_primary_since &&
                          reconciler->observed_at >= *node.non_primary_since &&
                          reconciler->report.state != protocol::ReconcilerState::Pending &&
                          reconciler->report.state != protocol::ReconcilerState::Working;
    if (!observed) return true;
    if (const auto& view = node.galera_findings().restorable_view) ++holders[*view];
  }
  return std::ranges::any_of(holders,
                             [](const auto& entry) { return entry.first.members == entry.second; });
}

/// Returns whether the node has been online and not Primary for `timeout`. A running member counts
/// as having reached `required_stage`, because an earlier reconciler may be waiting for it.
bool is_long_non_primary(const NodeState& node, Tick now, Duration timeout = kPrimaryRestoreTimeout,
                         protocol::Stage required_stage = protocol::Stage::Networked) {
  if (node.phase != Phase::Online || !node.health || is_primary(node)) return false;
  const bool reached =
      verified_stage(node, true) >= required_stage || node.health->galera.container_running;
  return reached && node.non_primary_since && now - *node.non_primary_since >= timeout &&
         now - node.phase_since >= timeout;
}

/// Returns whether the node is offline and we have stopped waiting for it.
bool is_unreachable(const NodeState& node, Tick now) {
  return node.phase != Phase::Online && stuck_error(node, now);
}

/// Without a quorum of servers Consul has no leader, so no node gets beyond `prepared`.
protocol::Stage highest_reachable_stage(const Fleet& fleet, Tick now) {
  std::vector<NodeId> unreachable;
  for (const NodeState& node : fleet.nodes) {
    if (is_unreachable(node, now)) unreachable.push_back(node.name);
  }
  return surviving_servers(fleet.nodes, unreachable).has_quorum() ? protocol::Stage::Networked
                                                                  : protocol::Stage::Prepared;
}

/// Returns how far an operation has taken a single-node cluster out of service.
Maintenance only_member_maintenance(const PolicyInput& input) {
  if (input.fleet.nodes.size() != 1) return Maintenance::None;
  return input.state.get(fact::kMaintenance.of(input.fleet.nodes.front().name));
}

/// The only member has no cluster to rejoin, so restarting it implies a bootstrap.
bool may_recover_unasked(const PolicyInput& input) {
  return input.config.recover == RecoveryMode::Automatic ||
         only_member_maintenance(input) >= Maintenance::Stopped;
}

bool needs_automatic_recovery(const PolicyInput& input) {
  if (!paused_node_names(input).empty() || !unlisted_node_names(input).empty()) return false;
  if (const Maintenance maintenance = only_member_maintenance(input);
      maintenance >= Maintenance::Stopped) {
    if (maintenance != Maintenance::Starting) return false;
    const NodeState& node = input.fleet.nodes.front();
    const bool exited =
        node.phase == Phase::Online && node.health && !node.health->galera.container_running;
    if (exited && node.galera_findings().stopped) return true;
  }
  const bool may_restore = may_restore_primary(input);
  const Duration timeout = may_restore ? kPrimaryRestoreTimeout : kUnrestorableViewTimeout;
  const bool all_non_primary = std::ranges::all_of(input.fleet.nodes, [&](const NodeState& node) {
    if (is_detached(input.state, node.name)) return true;
    // While a component forms, nodes briefly report different views.
    const bool view_stable = may_restore || input.now.tick - node.view_since >= timeout;
    return view_stable && is_long_non_primary(node, input.now.tick, timeout);
  });
  return all_non_primary;
}

Decision start_recovery(const PolicyInput& input, const std::vector<NodeId>& missing,
                        std::string message) {
  const ClusterState& state = input.state;
  const Epoch epoch = state.get(fact::kEpoch) + 1;
  Put put{{{fact::kEpoch, epoch}, {fact::kBootstrapGate, kUnset}, {fact::kLastMember, kUnset}}};
  for (const NodeState& node : input.fleet.nodes) {
    const auto member = fact::kMember.of(node.name);
    // If a recovery is being restarted, kMember was already cleared.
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

/// Replaces the open recovery, whose bootstrap has not completed, with a new one.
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
    // An exclusion from an earlier recovery stays, with its divergence point.
    if (is_exclusion_pending(state, name) && !is_listed(missing, name)) {
      readmitted.facts.unset(fact::kExcluded.of(name));
    }
  }
  entries.push_back(std::move(readmitted));
  Decision decision = start_recovery(input, missing, message);
  decision.entries.insert(decision.entries.begin(), entries.begin(), entries.end());
  return decision;
}

/// Returns a refusal message if the request conflicts with the open recovery, or "". The request
/// may repeat that recovery, or exclude a further node that it is waiting for.
std::string describe_conflicting_recovery(const PolicyInput& input) {
  const ClusterState& state = input.state;
  const Intent* open = open_recovery(state);
  const std::vector<NodeId>& missing = input.request.missing;
  if (open == nullptr || excluded_nodes(*open) == missing) return "";
  const Intent* bootstrap = bootstrap_intent(state, state.get(fact::kEpoch));
  const bool bootstrapping = bootstrap != nullptr && bootstrap->state == IntentState::Open &&
                             !is_listed(missing, bootstrap->node);
  const bool names_another = std::ranges::any_of(
      missing, [&](const NodeId& node) { return !is_listed(excluded_nodes(*open), node); });
  if (names_another && !bootstrapping) return "";
  return "another recovery is in progress (" + describe_recovery(*open) +
         "). Run `skep up` to finish it";
}

/// Returns why the position is unknown, or "" if it is known.
std::string describe_unknown_position(const RecoveredPosition& recovered) {
  if (!recovered.unavailable.empty()) return recovered.unavailable;
  if (recovered.running) return "MariaDB is still running";
  if (recovered.data == DataState::HasState && !recovered.position.usable())
    return "position recovery has not finished";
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
  // After `skep down` there is no member to stop, and Docker is not running.
  if (is_primary(node) || !is_gate_open(state, fact::kQuorateGate)) return false;
  if (is_detached(state, node.name)) return false;
  if (is_excluded(state, node.name)) return !is_join_allowed(state, node.name);
  const Epoch epoch = state.get(fact::kEpoch);
  if (is_gate_open(state, fact::kBootstrapGate) || bootstrap_intent(state, epoch) != nullptr)
    return false;
  // After a failed bootstrap, the member may wait forever for its last view. It would then block
  // the next attempt.
  const Intent* last = !state.has(fact::kStateUuid) ? nullptr : bootstrap_intent(state, epoch - 1);
  return open_recovery(state) != nullptr ||
         (last != nullptr && last->state == IntentState::Failed && last->node == node.name);
}

bool is_recovery_complete(const PolicyInput& input) {
  const Epoch epoch = input.state.get(fact::kEpoch);
  const bool done_in_epoch = std::ranges::any_of(input.state.intents, [&](const Intent& entry) {
    return entry.kind() == IntentKind::Recovery && entry.state == IntentState::Done &&
           intent_epoch(entry) == epoch;
  });
  return done_in_epoch && std::ranges::any_of(input.fleet.nodes, is_primary);
}

Gate gate_recovery(const PolicyInput& input) {
  const ClusterState& state = input.state;
  if (!state.has(fact::kStateUuid)) {
    return Gate::refuse(
        Reason::NeverBootstrapped,
        "there is nothing to recover: the cluster was never bootstrapped. Run `skep up`");
  }
  if (is_down_in_progress(state)) {
    return Gate::refuse(Reason::ClusterStopped,
                        "`skep down` or `skep rebuild` is unfinished. Run `skep up` to finish it");
  }
  if (open_recovery(state) == nullptr && !is_gate_open(state, fact::kBootstrapGate)) {
    return Gate::refuse(
        Reason::ClusterStopped,
        "the cluster was shut down cleanly and needs no recovery. Run `skep up` to start it. If a "
        "machine is permanently lost, run `skep replace NODE`");
  }
  if (const std::string names = unlisted_node_names(input); !names.empty()) {
    return Gate::refuse(
        Reason::NodeNotInConfig,
        fmt::format("cannot recover: {} may be Primary or have the newest data, but is not in {}. "
                    "Add it back. If it is permanently lost and powered off, then run `{}`",
                    names, input.config.path, recover_command(input.config.capabilities, names)));
  }
  for (const NodeState& node : input.fleet.nodes) {
    if (!is_primary(node)) continue;
    return Gate::refuse(
        Reason::PrimaryExists,
        node.name.value +
            " is Primary, so no recovery is needed. Run `skep up` to bring back the other members");
  }
  for (const NodeState& node : input.fleet.nodes) {
    const bool online = node.phase == Phase::Online && node.health;
    if (!online || !node.health->galera.may_serve) continue;
    const std::string& name = node.name.value;
    return Gate::refuse(
        Reason::MemberMayBeServing,
        fmt::format("cannot recover: MariaDB on {0} accepts connections but does not answer the "
                    "agent ({1}), so it may be serving. If it is hung, run "
                    "`skep ssh {0} -- docker restart db-{2}`",
                    name, describe_phase(node.health->galera), configured_name(node.name).value));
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
      return Gate::refuse(Reason::NodeNotInConfig, name.value + " is not in " + input.config.path);
    if (Gate gate = gate_powered_off(input, *node); !gate.open) return gate;
  }
  if (excludes_all_data(input)) {
    return Gate::refuse(Reason::AllNodesMissing,
                        "cannot exclude every node that has data. Use --missing only for nodes "
                        "that are permanently lost");
  }
  if (std::string message = describe_quorum_recovery_refusal(input, input.request.missing);
      !message.empty()) {
    return Gate::refuse(Reason::AllServersMissing, std::move(message));
  }
  return Gate::pass();
}

std::string recover_command(ProviderCapabilities provider, const std::string& nodes) {
  std::string command = "skep recover --missing " + nodes;
  if (!provider.manages_machines) command += " --assume-off " + nodes;
  return command;
}

std::optional<Error> check_outage(const PolicyInput& input) {
  const ClusterState& state = input.state;
  if (!is_gate_open(state, fact::kBootstrapGate) || open_recovery(state) != nullptr)
    return std::nullopt;
  std::vector<NodeId> waiting;
  std::vector<NodeId> unreachable;
  std::string why;
  const Tick now = input.now.tick;
  const protocol::Stage required_stage = highest_reachable_stage(input.fleet, now);
  for (const NodeState& node : input.fleet.nodes) {
    if (is_paused(state, node.name) && !is_primary(node)) continue;
    if (is_detached(state, node.name)) continue;
    // An agent that rejects this ledger sends no samples, but its member may be serving.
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
    return refusal(Reason::OutageNodePaused,
                   fmt::format("no member is Primary: {0} cannot continue without {1} (paused). "
                               "Run `skep resume {1}`",
                               join_names(waiting), names));
  }
  const ProviderCapabilities provider = input.config.capabilities;
  // An unlisted node blocks both automatic and manual recovery.
  const std::string unlisted = unreachable.empty() ? unlisted_node_names(input) : "";
  if (!unlisted.empty()) {
    return refusal(
        Reason::OutageNodeNotInConfig,
        fmt::format(
            "no member is Primary, and {} may have the newest data but is not in {}. Add "
            "it back and run `skep up`, or, if it is permanently lost and powered off, `{}`",
            unlisted, input.config.path, recover_command(provider, unlisted)));
  }
  if (unreachable.empty()) {
    if (may_recover_unasked(input)) return std::nullopt;
    return refusal(Reason::RecoveryRequired,
                   "no member is Primary, and Galera cannot restore the cluster on its own. Run "
                   "`skep recover` to bootstrap from the highest position");
  }
  return refusal(
      Reason::OutageNodeUnreachable,
      fmt::format("no member is Primary: {} cannot continue without {} ({}). Bring the missing "
                  "nodes back. If they are permanently lost and powered off, run `{}`",
                  join_names(waiting), join_names(unreachable), why,
                  recover_command(provider, join_names(unreachable))));
}

std::optional<Decision> begin_recovery(const PolicyInput& input) {
  const ClusterState& state = input.state;
  const Intent* open = open_recovery(state);
  if (input.request.kind == RunKind::Recover) {
    const std::vector<NodeId>& missing = input.request.missing;
    if ((open != nullptr && excluded_nodes(*open) == missing) || !gate_recovery(input).open) {
      return std::nullopt;
    }
    return open == nullptr
               ? start_recovery(input, missing, "requested by the operator")
               : restart_recovery(input, missing, "the operator excluded " + join_names(missing));
  }
  if (open != nullptr || !is_gate_open(state, fact::kBootstrapGate)) return std::nullopt;
  if (!may_recover_unasked(input) || !needs_automatic_recovery(input)) return std::nullopt;
  return start_recovery(input, {}, "all nodes are online, but no member is Primary");
}

std::vector<Entry> force_recovery(const PolicyInput& input, const std::string& cause) {
  std::vector<Entry> entries = start_recovery(input, {}, cause).entries;
  for (const Intent& intent : input.state.intents) {
    const bool competes =
        intent.kind() == IntentKind::Recovery || intent.kind() == IntentKind::Bootstrap;
    if (competes && intent.state == IntentState::Open)
      entries.insert(entries.begin(), End::failed(intent, cause));
  }
  return entries;
}

std::optional<Decision> readmit_returned_nodes(const PolicyInput& input) {
  const ClusterState& state = input.state;
  const Intent* open = open_recovery(state);
  if (open == nullptr || is_gate_open(state, fact::kBootstrapGate)) return std::nullopt;
  // Even a failed bootstrap may have committed transactions that the excluded nodes lack.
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
  return restart_recovery(input, still_missing,
                          join_names(returned) + " returned before the bootstrap");
}

std::optional<Decision> end_recovery(const PolicyInput& input) {
  const Intent* open = open_recovery(input.state);
  if (open == nullptr || !is_gate_open(input.state, fact::kBootstrapGate)) return std::nullopt;
  const std::string uuid = input.state.get(fact::kStateUuid);
  return Decision{.entries = {End::done(*open, uuid)},
                  .event = EventKind::RecoveryCompleted,
                  .message = "restored the Primary Component with state UUID " + uuid};
}

Gate gate_excluded(const PolicyInput& input, const NodeState& node) {
  if (!is_excluded(input.state, node.name)) return Gate::pass();
  const auto& from = input.state.get(fact::kExcluded.of(node.name)).diverged_at;
  const RecoveredPosition recovered = recovered_position(node);
  if (std::string why = describe_unknown_position(recovered); !from || !why.empty()) {
    return Gate::wait(Reason::AwaitingPositions,
                      "waiting for the position of this excluded node: " +
                          (from ? why : "the recovery has not bootstrapped yet"));
  }
  const bool ahead = recovered.data == DataState::HasState &&
                     recovered.position.uuid == from->uuid &&
                     recovered.position.seqno > from->seqno;
  if (!ahead) return Gate::pass();
  const std::int64_t more = recovered.position.seqno - from->seqno;
  // An adopted ledger does not know the divergence point, and records it as 0.
  const std::string extra =
      from->seqno == 0 ? "Its last transactions"
                       : fmt::format("Up to {} after seqno {} (counting membership changes)",
                                     plural(more, "transaction"), from->seqno);
  return Gate::refuse(
      Reason::ExcludedNodeAhead,
      fmt::format("cannot rejoin: the cluster was recovered without this node, which is at {}. "
                  "{} may exist only here. Save the rows you need, then move the data directory "
                  "away to rejoin by SST",
                  to_string(recovered.position), extra));
}

}  // namespace skep::coordinator
