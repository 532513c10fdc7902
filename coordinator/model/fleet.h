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
inline constexpr Duration kTwoMachines{5 * kHeartbeat};
/// From the machine's start to an agent that speaks: 5 min local, 10 emulated.
inline constexpr Duration kEnrolLimit{600'000};
/// That is eight tries.  One that failed less often works on between them, on a loaded machine a
/// minute at an engine's restart alone: it gets twice as long and more.
inline constexpr std::uint32_t kFailuresLeast = 6;
inline constexpr Duration kFailedSlowly{180'000};
/// Room reports kept of one node: the catalogue has 16; what a node invents beyond is dropped.
inline constexpr std::size_t kRoomsMax = 64;

/// One room as its agent last told it.
struct RoomSeen {
  protocol::Report report;
  Tick at;                     // when it was told
  Tick state_since;            // when this state began
  Tick looked;                 // when the agent last ended a pass there, by our clock
  GoalNumber proved_goal = 0;  // the goal for which it was last proved; 0: it does not stand now
  std::optional<Tick> waiting_since;  // since its first wait after its last proof
  std::optional<Tick> failing_since;  // since then without a proof
  std::uint32_t failures = 0;         // since then
  protocol::Report failure;           // The most recent of those failures.
  std::uint32_t changes = 0;          // made by this room in this run
  std::uint32_t looks = 0;            // made by this room in this run
  std::vector<std::string> counted;   // the changes that are in `changes` already, of the last pass

  /// Returns the report that describes the reconciler's problem. During a retry this is the last
  /// failure, because the current report only says that it is working.
  const protocol::Report& trouble() const;
};

/// A call to provider or installer: one at a time for a node.
struct Calls {
  bool busy = false;
  bool comes = false;          // its machine is being made, and the provider said with which words
  std::uint32_t failures = 0;  // in a row
  Tick again;                  // not before
  std::optional<Tick> since;   // of the first failure in a row
  std::string words;           // of the last failure
};

struct NodeState {
  NodeId name;
  Phase phase = Phase::Unknown;
  Tick since;          // of the phase
  Tick unheard_since;  // its machine runs, or ran, and its agent has not spoken since
  std::string phase_words = "the provider was not asked yet";
  std::optional<Machine> machine;
  bool other_build = false;           // its agent is not of the build that this run would install
  bool renewed = false;               // and was installed again in this run, or often tried to
  std::uint32_t failed_installs = 0;  // of this run
  Calls calls;
  std::optional<Error> refused;  // why a person must act; one that speaks refuses its goal

  std::optional<protocol::Hello> hello;
  std::optional<protocol::Health> health;
  std::string former_boot;              // of the samples before those of the present boot
  std::optional<Tick> by_turns;         // since then samples of both come
  bool doubled = false;                 // two machines speak with its key
  std::uint32_t samples = 0;            // since the last Hello
  std::optional<Tick> alone_since;      // since then every sample said that it is in no Primary
  Tick view_since;                      // since then it tells of the same last view, or of none
  std::optional<Tick> heard;            // its last word
  std::optional<Tick> gave;             // last seen as a donor
  NodeId log_for;                       // whose failed transfer its log is asked about
  std::vector<std::string> donor_said;  // of its last transfer, which failed: "its donor sw1: ..."
  Tick moved;                           // when anything of it last changed
  Tick climbed;                         // when a room of it last came to stand
  std::map<std::string, RoomSeen, std::less<>> rooms;

  std::optional<protocol::NodeSpec> sent;
  protocol::Assign assign;      // the last one
  std::optional<Tick> sent_at;  // when it last went out; nothing: it is to go out again
  Tick goal_at;                 // when this goal first went out
  GoalNumber first_goal = 0;    // of this run; what was reported for an older one is old
  Tick first_sent;              // of that goal; what was looked at before is old, too
  GoalNumber heard_goal = 0;    // that it obeys, as it last said
  GoalNumber down_goal = 0;     // the first that takes the layers off
  std::uint32_t refusals = 0;   // of the present goal
  bool signing = false;
  bool renewed_certificate = false;  // or tried to

  const RoomSeen* room(std::string_view room_name) const;
  /// The latest findings of each reconciler. They have default values until it has reported.
  const protocol::PartitionFindings& partition_findings() const;
  const protocol::PositionFindings& position_findings() const;
  const protocol::ConsulFindings& consul_findings() const;
  const protocol::SwarmFindings& swarm_findings() const;
  const protocol::NetworkFindings& network_findings() const;
  const protocol::GaleraFindings& galera_findings() const;
  /// The room stands, proved for a goal of this run by a look of this run.
  bool stands(std::string_view room_name) const;

  /// The agent has looked there since its present goal went out, or since the first one of this run
  /// did: right after it takes a goal it repeats what it knew before.
  bool looked_for_goal(const RoomSeen& seen) const { return seen.looked >= goal_at; }
  bool looked_in_this_run(const RoomSeen& seen) const {
    return first_goal != 0 && seen.looked >= first_sent;
  }

  /// It is about to be told the contrary: nothing that it said so far counts.
  void begin_anew();
};

struct Fleet {
  std::vector<NodeState> nodes;                         // in the order of the YAML
  std::unordered_map<std::string, std::size_t> places;  // of their names in it

  NodeState* find(const NodeId& node);
  const NodeState* find(const NodeId& node) const;
};

Fleet make_fleet(const Config& config, Tick now);

/// Follows the table; nothing where it has no row.
void happen(NodeState& node, Happening happening, Tick now);

/// A word of its agent.  What comes from a node is data: sized here, believed only about itself.
void hear(NodeState& node, const protocol::Hello& hello, Tick now);
void hear(NodeState& node, const protocol::Report& report, Tick now);
void hear(NodeState& node, const protocol::Health& health, Tick now);

/// Samples of two boots have begun to come by turns: whether they are of two machines shows soon.
bool may_be_two(const NodeState& node, Tick now);

/// The last stage that is proved.  `of_this_run`: only proofs of this run's goals count.
protocol::Stage stage_of(const NodeState& node, bool of_this_run);

/// The last stage that is proved for a goal above `since`, in whatever run.
protocol::Stage stage_since(const NodeState& node, GoalNumber since);

/// The room that keeps it from climbing: refused, failed or waiting; null where none does.
const RoomSeen* hindered(const NodeState& node);

/// Returns why the node's agent is not connected. Call only if it is not, or if a call has failed.
Reason connection_reason(const NodeState& node);

/// Returns why the node cannot proceed without the operator or a new run, or nullopt if it can.
std::optional<Error> stuck(const NodeState& node, Tick now);

/// "sw3 still prepares", "sw3 is lost": for the words of gates.
std::string state_in_words(const NodeState& node);

}  // namespace skep::coordinator
