// Records what the agents and the coordinator report and do, for the invariant checkers.

#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "agent/effects/effect.h"
#include "common/ids.h"
#include "common/time.h"
#include "protocol/messages.h"
#include "protocol/spec/node_spec.h"

namespace skep::sim {

/// Part of the script with which the agent reads a suspect table (health/corruption_probe.cc).
inline constexpr std::string_view kTableRead = "EXECUTE IMMEDIATE @read_indexes";

struct Recorder {
  /// A report that a reconciler is ready.
  struct ReadyReport {
    NodeId node;
    std::string reconciler;
    Tick at;
  };
  /// An effect for which is_disruptive() is true.
  struct Disruption {
    NodeId node;
    std::string message;
    bool requested = false;               ///< The spec asked for a teardown or a stopped member.
    std::optional<std::uint64_t> permit;  ///< The number of the agent's valid permit.
    Tick at;
  };
  /// A reported wait, failure or refusal.
  struct Wait {
    NodeId node;
    std::string what;
    std::string message;
    ReasonCode reason = Reason::None;
  };

  /// A secret in a place where other users can read it.
  struct Leak {
    NodeId node;  ///< Empty for the coordinator.
    std::string where;
  };
  /// An effect without a reasonable deadline, or an exceeded size limit.
  struct LimitViolation {
    NodeId node;
    std::string message;
  };

  /// A change that an agent started after acknowledging a pause.
  struct PausedChange {
    NodeId node;
    std::string message;
  };

  /// Each of these counts the check, and records a violation if it fails.
  void scan_for_secrets(const NodeId& node, std::string_view where, std::string_view text);
  void check_deadline(const NodeId& node, const agent::Effect& effect);
  void check_size(const NodeId& node, std::string_view what, std::size_t size, std::size_t max);

  std::vector<ReadyReport> ready_reports;
  /// Nodes whose position report still says "running" long after the member has exited.
  std::vector<NodeId> stale_positions;
  std::vector<Disruption> disruptions;
  std::vector<NodeId> permits;           ///< Permit holders, in the order of issue.
  std::vector<NodeId> planned_stops;     ///< Members that operations have ordered to stop.
  std::set<NodeId> slowed;               ///< Members that a fault has made slow.
  std::set<NodeId> corrupted;            ///< Members whose files a fault has damaged.
  std::vector<NodeId> created_machines;  ///< By the provider, in the order of creation.
  std::vector<Wait> waits;
  std::vector<Leak> leaks;
  std::vector<LimitViolation> unbounded_effects;
  std::vector<LimitViolation> oversized;
  std::vector<PausedChange> paused_changes;
  std::uint64_t paused_effects = 0;  ///< All effects on paused nodes, including probes.
  std::uint64_t texts_scanned = 0;
  std::uint64_t deadlines_checked = 0;
  std::uint64_t sizes_checked = 0;
  std::uint64_t changes = 0;  ///< Increases whenever the checkers have something new to check.
};

/// Every simulated secret contains this marker. Its first letter is rare, which speeds up the scan.
inline constexpr std::string_view kSecretMark = "Not-to-be-seen";
/// The prefix of swarm join tokens.
inline constexpr std::string_view kTokenMark = "SWMTKN-";

/// Returns the timeout of an effect that has one.
std::optional<Duration> effect_deadline(const agent::Effect& effect);

/// Whether the effect stops Docker, Consul, the member or a proxy that `spec` needs, or leaves the
/// swarm.
bool is_disruptive(const agent::Effect& effect, const protocol::NodeSpec& spec);

}  // namespace skep::sim
