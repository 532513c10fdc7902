// Fleet: what is known of each node now: its machine, what its agent said, what it was told.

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

/// Samples of two boots that come by turns for so long are of two machines: what a boot that ended
/// left in a queue is through within a second.
inline constexpr Duration kCloneDetectionWindow{5 * kHeartbeatInterval};
/// From the machine's start to an agent that speaks: 5 min local, 10 emulated.
inline constexpr Duration kEnrollTimeout{600'000};
/// That is eight tries.  One that failed less often works on between them, on a loaded machine a
/// minute at an engine's restart alone: it gets twice as long and more.
inline constexpr std::uint32_t kMinFailures = 6;
inline constexpr Duration kSlowFailureTimeout{180'000};
/// Room reports kept of one node: the catalogue has 16; what a node invents beyond is dropped.
inline constexpr std::size_t kMaxReconcilersPerNode = 64;

/// One room as its agent last told it.
struct ReconcilerStatus {
  protocol::Report report;
  Tick received_at;                     // when it was told
  Tick state_since;            // when this state began
  Tick observed_at;                 // when the agent last ended a pass there, by our clock
  Generation ready_generation = 0;  // the goal for which it was last proved; 0: it does not stand now
  std::optional<Tick> waiting_since;  // since its first wait after its last proof
  std::optional<Tick> failing_since;  // since then without a proof
  std::uint32_t failures = 0;         // since then
  protocol::Report last_failure;           // The most recent of those failures.
  std::uint32_t changes = 0;          // made by this room in this run
  std::uint32_t probes = 0;            // made by this room in this run
  std::vector<std::string> counted_changes;   // the changes that are in `changes` already, of the last pass

  /// Returns the report that describes the reconciler's problem. During a retry this is the last
  /// failure, because the current report only says that it is working.
  const protocol::Report& problem() const;
};

/// A call to provider or installer: one at a time for a node.
struct CallState {
  bool busy = false;
  bool provisioning = false;          // its machine is being made, and the provider said with which words
  std::uint32_t failures = 0;  // in a row
  Tick retry_at;                  // not before
  std::optional<Tick> failing_since;   // of the first failure in a row
  std::string message;           // of the last failure
};

struct NodeState {
  NodeId name;
  Phase phase = Phase::Unknown;
  Tick phase_since;          // of the phase
  Tick silent_since;  // its machine runs, or ran, and its agent has not spoken since
  std::string phase_message = "the provider was not asked yet";
  std::optional<Machine> machine;
  bool agent_outdated = false;           // its agent is not of the build that this run would install
  bool agent_upgraded = false;               // and was installed again in this run, or often tried to
  std::uint32_t failed_installs = 0;  // of this run
  CallState calls;
  std::optional<Error> refused;  // why a person must act; one that speaks refuses its goal

  std::optional<protocol::Hello> hello;
  std::optional<protocol::Health> health;
  std::string previous_boot_id;              // of the samples before those of the present boot
  std::optional<Tick> alternating_since;         // since then samples of both come
  bool cloned = false;                 // two machines speak with its key
  std::uint32_t samples = 0;            // since the last Hello
  std::optional<Tick> non_primary_since;      // since then every sample said that it is in no Primary
  Tick view_since;                      // since then it tells of the same last view, or of none
  std::optional<Tick> last_seen;            // its last word
  std::optional<Tick> last_donor_at;             // last seen as a donor
  NodeId log_requested_for;                       // whose failed transfer its log is asked about
  std::vector<std::string> donor_log;  // of its last transfer, which failed: "its donor sw1: ..."
  Tick last_progress;                           // when anything of it last changed
  Tick last_ready_at;                         // when a room of it last came to stand
  std::map<std::string, ReconcilerStatus, std::less<>> reconcilers;

  std::optional<protocol::NodeSpec> sent;
  protocol::Assign assign;      // the last one
  std::optional<Tick> sent_at;  // when it last went out; nothing: it is to go out again
  Tick generation_sent_at;                 // when this goal first went out
  Generation first_generation = 0;    // of this run; what was reported for an older one is old
  Tick first_sent_at;              // of that goal; what was looked at before is old, too
  Generation acked_generation = 0;    // that it obeys, as it last said
  Generation teardown_generation = 0;     // the first that takes the layers off
  std::uint32_t refusals = 0;   // of the present goal
  bool signing = false;
  bool renewed_certificate = false;  // or tried to

  const ReconcilerStatus* reconciler(std::string_view reconciler_name) const;
  /// The latest findings of each reconciler. They have default values until it has reported.
  const protocol::PartitionFindings& partition_findings() const;
  const protocol::PositionFindings& position_findings() const;
  const protocol::ConsulFindings& consul_findings() const;
  const protocol::SwarmFindings& swarm_findings() const;
  const protocol::NetworkFindings& network_findings() const;
  const protocol::GaleraFindings& galera_findings() const;
  /// The room stands, proved for a goal of this run by a look of this run.
  bool is_ready(std::string_view reconciler_name) const;

  /// The agent has looked there since its present goal went out, or since the first one of this run
  /// did: right after it takes a goal it repeats what it knew before.
  bool observed_for_current_spec(const ReconcilerStatus& status) const { return status.observed_at >= generation_sent_at; }
  bool observed_in_this_run(const ReconcilerStatus& status) const {
    return first_generation != 0 && status.observed_at >= first_sent_at;
  }

  /// It is about to be told the contrary: nothing that it said so far counts.
  void reset_progress();
};

struct Fleet {
  std::vector<NodeState> nodes;                         // in the order of the YAML
  std::unordered_map<std::string, std::size_t> index_by_name;  // of their names in it

  NodeState* find(const NodeId& node);
  const NodeState* find(const NodeId& node) const;
};

Fleet make_fleet(const Config& config, Tick now);

/// Follows the table; nothing where it has no row.
void advance_phase(NodeState& node, PhaseEvent event, Tick now);

/// A word of its agent.  What comes from a node is data: sized here, believed only about itself.
void update_node(NodeState& node, const protocol::Hello& hello, Tick now);
void update_node(NodeState& node, const protocol::Report& report, Tick now);
void update_node(NodeState& node, const protocol::Health& health, Tick now);

/// Samples of two boots have begun to come by turns: whether they are of two machines shows soon.
bool may_be_cloned(const NodeState& node, Tick now);

/// The last stage that is proved.  `of_this_run`: only proofs of this run's goals count.
protocol::Stage verified_stage(const NodeState& node, bool this_run_only);

/// The last stage that is proved for a goal above `since`, in whatever run.
protocol::Stage verified_stage_since(const NodeState& node, Generation since);

/// The room that keeps it from climbing: refused, failed or waiting; null where none does.
const ReconcilerStatus* blocking_reconciler(const NodeState& node);

/// Returns why the node's agent is not connected. Call only if it is not, or if a call has failed.
Reason connection_reason(const NodeState& node);

/// Returns why the node cannot proceed without the operator or a new run, or nullopt if it can.
std::optional<Error> stuck_error(const NodeState& node, Tick now);

/// "sw3 still prepares", "sw3 is lost": for the words of gates.
std::string describe_node(const NodeState& node);

}  // namespace skep::coordinator
