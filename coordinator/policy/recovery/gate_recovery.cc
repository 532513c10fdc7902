// Is `skep recover` safe now, and may a node that it went on without come back?
//
// A recovery stops all members and bootstraps Galera again from the highest position (seqno). That
// overrides Galera's quorum, so these rules take its place: no Primary Component (the part of a
// cluster that accepts writes) may exist, here or behind a partition. Otherwise two would accept
// writes, and one side's would be lost. Source: galera.md 2.5.
//
// Every node must therefore either report that it is not Primary, or be named with --missing and
// be off. The recovery excludes a missing node. It may have transactions that the others lack, so
// gate_excluded() checks it when it returns. A view is Galera's list of the current members.

#include "coordinator/policy/recovery/gate_recovery.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>

#include "common/machine_name.h"
#include "common/reasons/health.h"
#include "common/reasons/policy.h"
#include "common/strings.h"
#include "coordinator/model/nodes/roster.h"
#include "coordinator/model/nodes/serving.h"
#include "coordinator/policy/bringup/gate_bootstrap.h"
#include "coordinator/policy/bringup/gate_join.h"
#include "coordinator/policy/bringup/positions.h"
#include "coordinator/policy/maintenance/pause.h"
#include "coordinator/policy/maintenance/stop_order.h"
#include "coordinator/policy/recovery/plan_quorum_recovery.h"
#include "coordinator/policy/recovery/recovery_state.h"

namespace skep::coordinator {
namespace {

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

/// Describes the majority that the missing nodes may form, or returns "" if they form none.
///
/// Galera's quorum is a majority of the last view, not of all nodes. If two of five members crashed
/// earlier, two of the other three are enough. So this checks the saved views as well as the
/// ledger's members, of which an adopted ledger may not even know all.
std::string describe_missing_majority(const PolicyInput& input) {
  const std::vector<NodeId>& missing = input.request.options<RecoverRequest>().missing;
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
    if (size <= here) continue;
    // We know the view's size but not its names. Assume that its other members are missing nodes.
    const std::size_t missing_from_view = std::min(missing.size(), size - here);
    if (2 * missing_from_view <= size) continue;
    return "a majority of the last view, which had " + std::to_string(size) + " members";
  }
  return "";
}

/// The bootstrap node is a Primary Component by itself until another member joins.
bool may_serve_alone(const ClusterState& state, const NodeState& node, const Fleet& fleet) {
  const Intent* bootstrap = bootstrap_intent(state, state.get(fact::kEpoch));
  // An open intent counts too: the node may have become Primary just after we lost contact.
  const bool may_have_bootstrapped = bootstrap != nullptr && bootstrap->node == node.name &&
                                     bootstrap->state != IntentState::Failed;
  if (!may_have_bootstrapped) return false;
  return std::ranges::none_of(fleet.nodes, [&](const NodeState& other) {
    return other.name != node.name && is_member(state, other.name);
  });
}

/// Opens if a missing node is known to be off. Otherwise it could be Primary behind a partition.
///
/// The provider's word is always enough. The operator's (--assume-off) is enough if a mistake would
/// leave only a minority running, which accepts no writes, or if there is no provider to ask.
Gate gate_powered_off(const PolicyInput& input, const NodeState& node) {
  const std::string& name = node.name.value;
  if (node.phase == Phase::Online) {
    return Gate::refuse(
        Reason::MissingNodeOnline,
        "cannot exclude " + name + ": it is online. If its disk is lost, power it off first");
  }
  // A machine that is not running normally, such as a paused guest, can still resume.
  const bool may_run = node.machine && node.machine->may_run;
  const bool is_confirmed_off = node.phase == Phase::Absent && !may_run;
  if (is_confirmed_off) return Gate::pass();
  if (node.phase == Phase::Unknown)
    return Gate::wait(Reason::AwaitingProvider,
                      "waiting for the provider to report the power state of " + name);
  // For existing hosts, only the operator can know the power state.
  const bool knows_power_state = input.config.capabilities.manages_machines;
  const std::string majority = describe_missing_majority(input);
  const bool alone = may_serve_alone(input.state, node, input.fleet);
  const bool may_have_quorum = !majority.empty() || alone;
  if (knows_power_state && may_have_quorum) {
    return Gate::refuse(
        Reason::MissingNodesMayBePrimary,
        fmt::format("cannot exclude {}: {}, so it may still be Primary. The provider must report "
                    "it as off, and --assume-off is not enough. Power it off, then retry",
                    name,
                    majority.empty() ? "it bootstrapped and no other member has joined"
                                     : "the missing nodes were " + majority));
  }
  if (is_listed(input.request.options<RecoverRequest>().assume_off, node.name)) return Gate::pass();
  const char* why = knows_power_state ? "the provider does not report it as off. Power it off, or"
                                      : "it may still be Primary. Power it off permanently, and";
  return Gate::refuse(Reason::MissingNodeNotFenced,
                      fmt::format("cannot exclude {0}: its agent is unreachable, but {1} confirm "
                                  "that it is off with --assume-off {0}",
                                  name, why));
}

/// Returns whether no node would be left to bootstrap from. An arbitrator has no data, and a
/// detached machine has either never joined or has left for good.
bool excludes_all_data(const PolicyInput& input) {
  return std::ranges::all_of(input.fleet.nodes, [&](const NodeState& node) {
    return node.arbitrator || is_detached(input.state, node.name) ||
           is_listed(input.request.options<RecoverRequest>().missing, node.name);
  });
}

/// Opens when every node that is not missing is online and has sent two samples. A silent node
/// could be Primary or have the newest data, so the operator must name it to go on without it.
Gate gate_others_online(const PolicyInput& input) {
  for (const NodeState& node : input.fleet.nodes) {
    if (is_listed(input.request.options<RecoverRequest>().missing, node.name)) continue;
    if (is_detached(input.state, node.name)) continue;
    if (node.phase == Phase::Online && node.health && node.history.samples >= 2) continue;
    return Gate::wait(Reason::NodeUnreachable,
                      "waiting for all nodes to report: " + describe_node(node));
  }
  return Gate::pass();
}

/// Returns a refusal message if the request conflicts with the open recovery, or "". The request
/// may repeat that recovery, or exclude a further node that it is waiting for.
///
/// It may not replace a recovery whose bootstrap is under way, because that node can become Primary
/// at any moment. The exception is a request that excludes this very node, which must then be off.
std::string describe_conflicting_recovery(const PolicyInput& input) {
  const ClusterState& state = input.state;
  const Intent* open = open_recovery(state);
  const std::vector<NodeId>& missing = input.request.options<RecoverRequest>().missing;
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

/// Refuses if a member that we can see accepts writes, or may do so.
Gate gate_no_member_serving(const PolicyInput& input) {
  for (const NodeState& node : input.fleet.nodes) {
    if (!is_primary(node)) continue;
    return Gate::refuse(
        Reason::PrimaryExists,
        node.name.value +
            " is Primary, so no recovery is needed. Run `skep up` to bring back the other members");
  }
  // A failed probe proves nothing. A member at its connection limit turns the agent away, but goes
  // on serving its clients.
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
  return Gate::pass();
}

}  // namespace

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
  const bool was_shut_down =
      open_recovery(state) == nullptr && !is_gate_open(state, fact::kBootstrapGate);
  if (was_shut_down) {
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
  if (Gate gate = gate_no_member_serving(input); !gate.open) return gate;
  if (const std::string message = describe_conflicting_recovery(input); !message.empty())
    return Gate::refuse(Reason::RecoveryInProgress, message);
  // The agent of a paused node changes nothing, so it would not stop its member.
  if (std::string message = describe_blocking_pause(input, "a recovery"); !message.empty()) {
    return Gate::refuse(Reason::NodePaused, std::move(message));
  }
  if (Gate gate = gate_others_online(input); !gate.open) return gate;
  for (const NodeId& name : input.request.options<RecoverRequest>().missing) {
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
  if (std::string message =
          describe_quorum_recovery_refusal(input, input.request.options<RecoverRequest>().missing);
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

Gate gate_excluded(const PolicyInput& input, const NodeState& node) {
  if (!is_excluded(input.state, node.name)) return Gate::pass();
  // The cluster was bootstrapped from `from`, and has since given the seqnos above it to new
  // transactions. A node beyond `from` has other transactions under those seqnos. Galera compares
  // only UUID and seqno, so it would send just the later write sets (IST), and the node would be
  // Synced with different rows. A full copy (SST) would destroy those transactions instead.
  // A node at or below `from` has a prefix of the cluster's history, and can join as usual.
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
