// Witness: what agents and coordinator were seen to say and to begin, for checkers to hold against
// the models.

#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "agent/effects/effect.h"
#include "common/ids.h"
#include "common/time.h"
#include "protocol/messages.h"

namespace skep::sim {

struct Recorder {
  /// A room of a node that was reported as proved.
  struct ReadyReport {
    NodeId node;
    std::string reconciler;
    Tick at;
  };
  /// An effect that takes engine, Consul, swarm or member of a node away, begun by its agent.
  struct Disruption {
    NodeId node;
    std::string message;
    bool requested = false;                    // by `down`, or by a goal that says stopped
    std::optional<std::uint64_t> permit;  // number of the permit held
    Tick at;
  };
  /// A wait, failure or refusal that was told, in whose words.
  struct Wait {
    NodeId node;
    std::string what;
    std::string message;
    Reason reason = Reason::None;
  };

  /// A secret that stood where anybody may read it.
  struct Leak {
    NodeId node;  // empty: the coordinator
    std::string where;
  };
  /// An effect that might never end, or something that grew beyond its bound.
  struct LimitViolation {
    NodeId node;
    std::string message;
  };

  /// A change begun by an agent that had said that it rests.
  struct PausedChange {
    NodeId node;
    std::string message;
  };

  void scan_for_secrets(const NodeId& node, std::string_view where, std::string_view text);
  void check_deadline(const NodeId& node, const agent::Effect& effect);
  void check_size(const NodeId& node, std::string_view what, std::size_t size,
                      std::size_t max);

  std::vector<ReadyReport> ready_reports;
  /// Whose census says that the member runs, and whose samples have long said otherwise.
  std::vector<NodeId> stale_positions;
  std::vector<Disruption> disruptions;
  std::vector<NodeId> permits;  // who was given one, in this order
  std::vector<Wait> waits;
  std::vector<Leak> leaks;
  std::vector<LimitViolation> unbounded_effects;
  std::vector<LimitViolation> oversized;
  std::vector<PausedChange> paused_changes;
  std::uint64_t paused_effects = 0;  // effects of agents that rest
  std::uint64_t texts_scanned = 0;  // that were looked through for secrets
  std::uint64_t deadlines_checked = 0;   // effects whose deadline was looked at
  std::uint64_t sizes_checked = 0;  // that were held against their bound
  std::uint64_t changes = 0;   // rises with each of them that a checker must look at
};

/// All secrets of a history hold this, so that one is known wherever it stands.  It begins with a
/// letter that few texts have: all are looked through.
inline constexpr std::string_view kSecretMark = "Not-to-be-seen";
/// And a swarm's token begins so.
inline constexpr std::string_view kTokenMark = "SWMTKN-";

/// It restarts or stops the engine, ends Consul or the member, or leaves the swarm.
bool is_disruptive(const agent::Effect& effect, const NodeId& node);

}  // namespace skep::sim
