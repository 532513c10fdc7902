// The in-memory state of each node: its machine, its agent's reports, and the spec it was sent.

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
#include "coordinator/model/machine.h"
#include "coordinator/model/phase.h"
#include "protocol/messages.h"

namespace skep::coordinator {

/// If two boot IDs alternate for this long, two machines share the node's key. After an ordinary
/// reboot, queued samples with the old ID drain within a second.
inline constexpr Duration kCloneDetectionWindow{5 * kHeartbeatInterval};
/// The time allowed from power-on until the agent connects. Emulated VMs may need all of it.
inline constexpr Duration kEnrollTimeout{600'000};
/// A reconciler with fewer than kMinFailures failures gets kSlowFailureTimeout instead of
/// kFailureTimeout. Its attempts are slow: restarting Docker under load can take a minute.
inline constexpr std::uint32_t kMinFailures = 6;
inline constexpr Duration kSlowFailureTimeout{180'000};
/// Bounds the memory that a faulty agent can use. Reports of further reconcilers are dropped.
inline constexpr std::size_t kMaxReconcilersPerNode = 64;

/// The latest report of one reconciler, and its recent history. Times are on our clock.
struct ReconcilerStatus {
  protocol::Report report;
  Tick received_at;
  Tick state_since;
  Tick observed_at;                          // When the agent last finished a pass.
  Generation ready_generation = 0;           // The generation it is verified for, or 0.
  std::optional<Tick> waiting_since;         // The first wait since it was last ready.
  std::optional<Tick> failing_since;         // The start of the current series of failures.
  std::uint32_t failures = 0;                // The length of that series.
  protocol::Report last_failure;             // The most recent of those failures.
  std::uint32_t changes = 0;                 // Changes made in this run.
  std::uint32_t probes = 0;                  // Probes made in this run.
  std::vector<std::string> counted_changes;  // The part of the last pass that is in `changes`.

  /// Returns the report that describes the reconciler's problem. During a retry this is the last
  /// failure, because the current report only says that it is working.
  const protocol::Report& problem() const;
};

/// Tracks a node's calls to the provider and the installer. At most one is in flight.
struct CallState {
  bool busy = false;
  bool provisioning = false;   // The provider is still creating the machine.
  std::uint32_t failures = 0;  // Consecutive failures.
  Tick retry_at;               // The earliest time for the next call.
  std::optional<Tick> failing_since;
  std::string message;  // The last error.
};

struct NodeState {
  NodeId name;
  Phase phase = Phase::Unknown;
  Tick phase_since;
  Tick silent_since;  // When the machine started or the agent went offline.
  std::string phase_message = "waiting for the provider";
  std::optional<Machine> machine;
  bool agent_outdated = false;        // The agent's build differs from the one we would install.
  bool agent_upgraded = false;        // This run has upgraded it, or has given up trying.
  std::uint32_t failed_installs = 0;  // In this run.
  CallState calls;
  std::optional<Error> refused;  // Needs the operator. If online, the agent rejected its spec.

  std::optional<protocol::Hello> hello;
  std::optional<protocol::Health> health;
  std::string previous_boot_id;
  std::optional<Tick> alternating_since;  // Since when two boot IDs have alternated.
  bool cloned = false;                    // Two machines are using this node's key.
  std::uint32_t samples = 0;              // Health samples since the last Hello.
  std::optional<Tick> non_primary_since;  // No sample since then could have been Primary.
  Tick view_since;                        // When its restorable Galera view last changed.
  std::optional<Tick> last_seen;          // The agent's last message.
  std::optional<Tick> last_donor_at;
  NodeId log_requested_for;            // The joiner for which we asked for this donor's log.
  std::vector<std::string> donor_log;  // donor_evidence() for this node's failed transfer.
  Tick last_progress;
  Tick last_ready_at;  // When a reconciler last became ready.
  std::map<std::string, ReconcilerStatus, std::less<>> reconcilers;

  std::optional<protocol::NodeSpec> sent;
  protocol::Assign assign;             // The last one that was sent.
  std::optional<Tick> sent_at;         // When `assign` was last sent. Reset it to resend.
  Tick generation_sent_at;             // When `assign` was first sent.
  Generation first_generation = 0;     // The first of this run. Older reports are stale.
  Tick first_sent_at;                  // When that was sent. Older observations are stale.
  Generation acked_generation = 0;     // The generation that the agent last reported.
  Generation teardown_generation = 0;  // The first that requests a teardown, or 0.
  std::uint32_t refusals = 0;          // How often the agent rejected the current spec.
  bool signing = false;                // A certificate is being signed.
  bool renewed_certificate = false;    // A renewal was attempted.

  /// Returns the reconciler's status, or null if it has not reported.
  const ReconcilerStatus* reconciler(std::string_view reconciler_name) const;
  /// The latest findings of each reconciler. They have default values until it has reported.
  const protocol::PartitionFindings& partition_findings() const;
  const protocol::PositionFindings& position_findings() const;
  const protocol::ConsulFindings& consul_findings() const;
  const protocol::SwarmFindings& swarm_findings() const;
  const protocol::NetworkFindings& network_findings() const;
  const protocol::GaleraFindings& galera_findings() const;
  /// Returns whether the reconciler was verified in this run.
  bool is_ready(std::string_view reconciler_name) const;

  /// Return whether the reconciler observed the host after the current spec, or this run's first
  /// spec, was sent. The generation cannot show that: an agent repeats old reports for a new spec.
  bool observed_for_current_spec(const ReconcilerStatus& status) const {
    return status.observed_at >= generation_sent_at;
  }
  bool observed_in_this_run(const ReconcilerStatus& status) const {
    return first_generation != 0 && status.observed_at >= first_sent_at;
  }

  /// Forgets all reports and specs. Call this when switching between teardown and bring-up.
  void reset_progress();
};

struct Fleet {
  std::vector<NodeState> nodes;  // In the order of Config::nodes.
  std::unordered_map<std::string, std::size_t> index_by_name;

  /// Returns null if the node is not in skep.yaml.
  NodeState* find(const NodeId& node);
  const NodeState* find(const NodeId& node) const;
};

Fleet make_fleet(const Config& config, Tick now);

/// Applies the transition for `event`, if the node's phase has one.
void advance_phase(NodeState& node, PhaseEvent event, Tick now);

/// Applies a message from the node's agent. It is untrusted, and affects only this node's state.
void update_node(NodeState& node, const protocol::Hello& hello, Tick now);
void update_node(NodeState& node, const protocol::Report& report, Tick now);
void update_node(NodeState& node, const protocol::Health& health, Tick now);

/// Returns whether boot IDs have started to alternate, but it is too early to set `cloned`.
bool may_be_cloned(const NodeState& node, Tick now);

/// Returns the highest stage up to which all reconcilers are ready.
protocol::Stage verified_stage(const NodeState& node, bool this_run_only);

/// Like verified_stage(), but counts generations above `since` from any run. For display only.
protocol::Stage verified_stage_since(const NodeState& node, Generation since);

/// Returns the most relevant reconciler that has refused, is failing or is waiting, or null.
const ReconcilerStatus* blocking_reconciler(const NodeState& node);

/// Returns why the node's agent is not connected. Call only if it is not, or if a call has failed.
Reason connection_reason(const NodeState& node);

/// Returns why the node cannot proceed without the operator or a new run, or nullopt if it can.
std::optional<Error> stuck_error(const NodeState& node, Tick now);

/// Returns a clause for gate messages, such as "sw3 is unreachable".
std::string describe_node(const NodeState& node);

}  // namespace skep::coordinator
