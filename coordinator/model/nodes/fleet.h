// The in-memory state of each node: its machine, its agent's reports, and the spec it was sent.
//
// A spec is a node's desired state, and its generation is its version number. The agent applies it
// with reconcilers (one each for packages, Docker, ...), which send a report about each pass over
// the machine. A node's phase is the state of our connection to it (phase.h), whereas its stage is
// how far its setup has come (protocol/stage.h).
//
// A run is the execution of one request, such as `skep up`. Agents outlive runs and repeat their
// old reports, so much of this file tells fresh observations from those that predate this run.

#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "common/ids.h"
#include "common/reason.h"
#include "common/result.h"
#include "common/time.h"
#include "coordinator/config/config.h"
#include "coordinator/model/limits.h"
#include "coordinator/model/nodes/machine.h"
#include "coordinator/model/nodes/phase.h"
#include "protocol/messages.h"

namespace skep::coordinator {

/// How long a node's health samples must alternate between two kernel boot IDs before we conclude
/// that its machine was cloned, so that two agents use one key. An ordinary reboot also mixes two
/// IDs, but the queued samples with the old one drain within a second.
inline constexpr Duration kCloneDetectionWindow{5 * kHeartbeatInterval};
/// The time allowed from power-on until the agent connects. Emulated VMs may need all of it.
inline constexpr Duration kEnrollTimeout{600'000};
/// A node is stuck once a reconciler has been failing for kFailureTimeout (limits.h). If it has
/// failed fewer than kMinFailures times, its attempts are slow (restarting Docker under load can
/// take a minute), and the longer kSlowFailureTimeout applies.
inline constexpr std::uint32_t kMinFailures = 6;
inline constexpr Duration kSlowFailureTimeout{180'000};
/// The most reconcilers that are tracked for a node. Reports of further ones are dropped, so that a
/// faulty agent cannot exhaust our memory.
inline constexpr std::size_t kMaxReconcilersPerNode = 64;

/// The latest report of one reconciler, and its recent history. Times are on our clock.
struct ReconcilerStatus {
  protocol::Report report;
  Tick received_at;
  /// When `report.state` last changed.
  Tick state_since;
  /// When the reconciler finished the pass that `report` describes.
  Tick observed_at;
  /// The generation for which the reconciler last reported Ready. It is kept during a recheck
  /// (Working), and any other state resets it to 0. The reconciler is "verified" while it is not 0.
  Generation ready_generation = 0;
  /// When the reconciler first reported Waiting since it was last ready.
  std::optional<Tick> waiting_since;
  /// When the current series of failures began. Becoming ready or a long wait ends a series.
  std::optional<Tick> failing_since;
  /// The number of failed attempts since `failing_since`.
  std::uint32_t failures = 0;
  /// The most recent report with the state Failed.
  protocol::Report last_failure;
  /// How many changes the reconciler has made to the machine in this run.
  std::uint32_t changes = 0;
  /// The highest Report::observations (the number of checks of the machine) in this run.
  std::uint32_t probes = 0;
  /// The entries of Report::changes that `changes` already counts. Later reports repeat them.
  std::vector<std::string> counted_changes;

  /// Returns the report that describes the reconciler's problem. During a retry this is the last
  /// failure, because the current report only says that it is working.
  const protocol::Report& problem() const;
};

/// Tracks the background calls that create or start a node's machine, test SSH and install its
/// agent. At most one is in flight for each node, and `busy` is true while it is.
struct CallState {
  bool busy = false;
  bool provisioning = false;   // The provider is still creating the machine.
  std::uint32_t failures = 0;  // Consecutive failures.
  Tick retry_at;               // The earliest time for the next call.
  std::optional<Tick> failing_since;
  std::string message;  // The last error.
};

/// Tracks the copying of image archives to a node (core/image_delivery.h).
struct DeliveryState {
  CallState calls;
  std::optional<Tick> started_at;  // Of the latest attempt.
  std::optional<Error> error;      // Set while attempts are failing.
};

/// Tracks the test of SSH that an operation asks for while the agent is online.
struct SshAccess {
  CallState calls;
  std::optional<Result<void>> result;  // Of the latest attempt.
};

/// Tracks the signing of a node's certificates (core/signing.h).
struct SigningState {
  bool busy = false;
  std::optional<Tick> renewed_at;  // When this run last replaced one of them.
  std::optional<Error> error;      // Set while attempts are failing.
  Tick retry_at;
};

/// The work on a node's machine and on its agent's installation (core/machine_manager.h).
struct ProvisioningState {
  /// Whether the provider has a machine for the node. Unset until it has answered.
  std::optional<bool> machine_exists;
  CallState calls;
  /// The calls that destroy the machine, and whether one has succeeded.
  CallState destruction;
  bool destroyed = false;
  std::optional<Error> destruction_refused;
  /// The agent's build differs from the one we would install.
  bool agent_outdated = false;
  /// This run has upgraded the agent, or has given up trying.
  bool agent_upgraded = false;
  /// How often installing the agent has failed in this run.
  std::uint32_t failed_installs = 0;
};

/// What update_node() concludes from a series of messages, and no single one shows.
struct NodeHistory {
  /// The number of health samples since the agent connected.
  std::uint32_t samples = 0;
  /// When the newest one arrived.
  Tick sample_at;
  /// The boot ID that the health samples had before their current one.
  std::string previous_boot_id;
  /// When the health samples began to alternate between two boot IDs.
  std::optional<Tick> alternating_since;
  /// Two machines are using this node's agent key (see kCloneDetectionWindow).
  bool cloned = false;
  /// Since when every sample has ruled out that MariaDB is in a Galera Primary Component.
  std::optional<Tick> non_primary_since;
  /// When the node last reported a change of GaleraFindings::restorable_view, the saved membership
  /// from which Galera can restore the cluster by itself.
  Tick view_since;
  /// When a sample last showed this node as the donor (sender) of a Galera state transfer.
  std::optional<Tick> last_donor_at;
  /// When the member last advanced in a join, from crash recovery to catching up. Restarting in a
  /// loop looks like progress, so this is forgotten when several joins in a row have failed.
  Tick join_progress_at;
  /// How often the member has exited without being Synced, since it last was.
  std::uint32_t failed_joins = 0;
};

/// The specs that this run has sent to a node, and the agent's answers (core/spec_publisher.h).
struct SpecState {
  /// The spec that was last sent to the agent.
  std::optional<protocol::NodeSpec> sent;
  /// The message that carried the last spec. It is kept so that it can be sent again.
  protocol::Assign assign;
  /// When `assign` was last sent. Resetting this makes the core send it again.
  std::optional<Tick> sent_at;
  /// When `assign` was first sent.
  Tick generation_sent_at;
  /// The generation of this run's first spec, or 0. Reports for lower generations are stale.
  Generation first_generation = 0;
  /// When this run's first spec was sent. Earlier observations are stale.
  Tick first_sent_at;
  /// The generation that the agent last reported having.
  Generation acked_generation = 0;
  /// The generation of the first spec that asked for a teardown (`skep down`), or 0.
  Generation teardown_generation = 0;
  /// How often the agent has rejected the current spec.
  std::uint32_t refusals = 0;
};

/// The search for the cause of a failed state transfer (donor.h, core/agent_sessions.h).
struct DonorLog {
  /// Set on a donor whose MariaDB log we have requested: the node whose state transfer failed.
  NodeId requested_for;
  /// Set on a node whose state transfer failed: the relevant lines of its donor's log.
  std::vector<std::string> lines;
};

/// The wait for an automatic replacement (core/auto_replacer.h).
struct ReplacementState {
  std::optional<Tick> gone_since;  // Since when the other nodes have agreed that it is gone.
  CallState approving;
  std::optional<std::string> approval;  // The new machine's entry for an OrderApproval.
  std::optional<Error> obstacle;        // Why it is overdue.
};

/// The work on a machine that has left the roster (fact::kKeptMachine).
struct KeptState {
  CallState power_off;
  CallState destruction;
  bool destroyed = false;
};

struct NodeState {
  // From the roster.
  NodeId name;
  bool arbitrator = false;  // The node's role is NodeRole::Arbitrator.
  /// The node is meant to be a Consul server and swarm manager (servers.h).
  bool server = false;

  // The connection and its timeouts, which all parts of the core update.
  Phase phase = Phase::Unknown;
  Tick phase_since;
  /// When the machine started or the agent went offline. kEnrollTimeout counts from this time.
  Tick silent_since;
  std::string phase_message = "waiting for the provider";
  /// A problem that only the operator can fix. For an online node, the agent has rejected its spec.
  std::optional<Error> refused;
  /// When the node last showed progress, such as a new phase, reconciler state or Galera state.
  Tick last_progress;
  /// When any of the node's reconcilers last became ready.
  Tick last_ready_at;

  // From the provider.
  std::optional<Machine> machine;

  // From the agent's messages, through update_node().
  /// The message with which the agent last introduced itself.
  std::optional<protocol::Hello> hello;
  /// The newest health sample. It is kept when the agent goes offline.
  std::optional<protocol::Health> health;
  std::map<std::string, ReconcilerStatus, std::less<>> reconcilers;
  /// When the agent's last message arrived.
  std::optional<Tick> last_seen;
  NodeHistory history;

  // Each of these belongs to one part of the core.
  ProvisioningState provisioning;
  SpecState spec;
  DonorLog donor_log;
  DeliveryState delivery;
  SshAccess ssh_access;
  SigningState signing;
  ReplacementState replacement;
  /// The task with which this run applies accounts (core/account_sync.h).
  std::optional<protocol::TaskSpec> account_task;

  /// Returns the reconciler's status, or null if it has not reported.
  const ReconcilerStatus* reconciler(std::string_view reconciler_name) const;
  /// Each returns the findings (structured observations) in the latest report of one reconciler.
  /// They have default values until that reconciler has reported.
  const protocol::PartitionFindings& partition_findings() const;
  const protocol::PositionFindings& position_findings() const;
  const protocol::ConsulFindings& consul_findings() const;
  const protocol::SwarmFindings& swarm_findings() const;
  const protocol::NetworkFindings& network_findings() const;
  const protocol::GaleraFindings& galera_findings() const;
  bool has_encrypted_disk() const;
  /// Returns whether the agent is online, and `health` has arrived since it connected.
  bool has_current_sample() const;
  /// Like has_current_sample(), but the agent must also have sent a message within two heartbeats.
  bool has_recent_sample(Tick now) const;
  /// Returns whether the reconciler is ready according to an observation made in this run.
  bool is_ready(std::string_view reconciler_name) const;

  /// Returns whether the reconciler observed the machine after the current spec was sent. The
  /// report's generation cannot show that, because an agent repeats old reports for a new spec.
  bool observed_for_current_spec(const ReconcilerStatus& status) const {
    return status.observed_at >= spec.generation_sent_at;
  }
  /// Returns whether the reconciler observed the machine after this run's first spec was sent.
  bool observed_in_this_run(const ReconcilerStatus& status) const {
    return spec.first_generation != 0 && status.observed_at >= spec.first_sent_at;
  }

  /// Forgets all reports and specs. Call this when switching between teardown and bring-up.
  void reset_progress();
};

struct Fleet {
  std::vector<NodeState> nodes;  // In the order of Config::nodes.
  std::unordered_map<std::string, std::size_t> index_by_name;
  std::map<NodeId, KeptState> kept;

  /// Returns null if the node is not in the roster (roster.h).
  NodeState* find(const NodeId& node);
  const NodeState* find(const NodeId& node) const;
};

/// Returns the initial state of each node, with server_count() servers across the zones.
Fleet make_fleet(const Config& config, Tick now);

/// Applies the transition for `event`, if the node's phase has one.
void advance_phase(NodeState& node, PhaseEvent event, Tick now);

/// Applies a message from the node's agent. It is untrusted, and affects only this node's state.
void update_node(NodeState& node, const protocol::Hello& hello, Tick now);
void update_node(NodeState& node, const protocol::Report& report, Tick now);
void update_node(NodeState& node, const protocol::Health& health, Tick now);

/// Returns whether the member is in a long shutdown, which is making progress.
bool is_shutting_down(const NodeState& node);

/// Returns what the node reports about `task`, or null if its agent is offline or reports another.
const protocol::TaskStatus* task_status(const NodeState& node,
                                        const std::optional<protocol::TaskSpec>& task);

/// Returns when any member last advanced in a join. A join can take hours, and meanwhile its donor
/// and the nodes that wait for their turn show no progress of their own.
Tick last_join_progress(const Fleet& fleet);

/// Returns whether boot IDs have started to alternate, but it is too early to set `cloned`.
bool may_be_cloned(const NodeState& node, Tick now);

/// Returns the highest stage up to which all reconcilers are ready. With `this_run_only`, a
/// reconciler counts as ready only if it has observed the machine in this run.
protocol::Stage verified_stage(const NodeState& node, bool this_run_only);

/// Like verified_stage(), but a reconciler counts if it became ready, in any run, for a generation
/// above `since`. The result is approximate, so use it only for display.
protocol::Stage verified_stage_since(const NodeState& node, Generation since);

/// Returns the most relevant reconciler that has refused, is failing or is waiting, or null.
const ReconcilerStatus* blocking_reconciler(const NodeState& node);

/// Returns the member's report if MariaDB has exited repeatedly and is about to restart, or null.
const protocol::Report* crash_loop_report(const NodeState& node);

/// Returns why the node's agent is not connected. The result is meaningful only if the agent is
/// offline or the last call in `node.provisioning.calls` has failed.
ReasonCode connection_reason(const NodeState& node);

/// Returns whether a reconciler cannot continue until an image archive has been delivered.
bool awaits_image(const NodeState& node);

/// Returns why archives cannot be delivered, once further attempts are unlikely to help.
std::optional<Error> delivery_error(const NodeState& node, Tick now);

/// Returns why the node cannot proceed without the operator or a new run, or nullopt if it can.
std::optional<Error> stuck_error(const NodeState& node, Tick now);

/// Returns a clause that says why others are waiting for this node, such as "sw3 is unreachable".
std::string describe_node(const NodeState& node);

}  // namespace skep::coordinator
