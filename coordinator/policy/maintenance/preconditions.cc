// Decides whether a running member could come back from a restart.
//
// A member can keep running long after something that it needs to start is gone: its image, a data
// file, a valid certificate. A planned restart would turn that hidden fault into a lost member. The
// agents report such faults as unmet preconditions, each with what it prevents
// (agent/preconditions/README.md). A donor is the member that sends a rejoining one what it missed.

#include "coordinator/policy/maintenance/preconditions.h"

#include <algorithm>

#include "common/explanation.h"
#include "common/reasons/certificates.h"
#include "common/reasons/galera.h"
#include "common/reasons/preconditions.h"
#include "coordinator/model/nodes/roster.h"

namespace skep::coordinator {
namespace {

using protocol::Prevents;
using protocol::UnmetPrecondition;

bool prevents_restart(const UnmetPrecondition& unmet, RestartKind kind) {
  // The operation may be the remedy: a rollout pulls its image, and a resync replaces all files.
  const ReasonCode reason = unmet.reason;
  if (kind == RestartKind::Changed && reason == Reason::ImageMissing) return false;
  // A node that has lost the swarm does not learn the overlay addresses of restarted members.
  if (kind == RestartKind::Overlay && reason == Reason::GaleraPortsBlocked) return false;
  const bool in_data = reason == Reason::AgentLockedOut || reason == Reason::BinaryLogDeleted ||
                       reason == Reason::DataFileDeleted;
  if (kind == RestartKind::Resync && in_data) return false;
  // Prevents is ordered: whatever prevents a restart of the member also prevents a reboot.
  const bool restarts_docker = kind == RestartKind::Host || kind == RestartKind::Overlay;
  return unmet.prevents >= (restarts_docker ? Prevents::Reboot : Prevents::Restart);
}

RestartObstacle obstacle_from(const UnmetPrecondition& unmet, const std::string& prefix) {
  return {refusal(unmet.reason, prefix + unmet.message, unmet.explanation), unmet.repairing};
}

/// A member that rejoins makes a TLS connection to every other node.
std::optional<RestartObstacle> find_bad_certificate(const PolicyInput& input) {
  for (const NodeState& node : input.fleet.nodes) {
    if (node.phase != Phase::Online || !node.health || is_detached(input.state, node.name))
      continue;
    for (const UnmetPrecondition& unmet : node.health->preconditions.unmet) {
      if (unmet.reason == Reason::BadCertificateFile)
        return obstacle_from(unmet, "no member can restart safely. On " + node.name.value + ", ");
    }
  }
  return std::nullopt;
}

/// Returns an obstacle if every other data node that has reported is unable to donate. One donor is
/// enough, and the only member of a cluster needs none.
std::optional<RestartObstacle> find_lack_of_donor(const PolicyInput& input, const NodeState& node) {
  std::optional<RestartObstacle> obstacle;
  for (const NodeState& donor : input.fleet.nodes) {
    if (&donor == &node || donor.arbitrator || !donor.health) continue;
    const auto& unmet = donor.health->preconditions.unmet;
    const auto found = std::ranges::find(unmet, Prevents::Donation, &UnmetPrecondition::prevents);
    if (found == unmet.end()) return std::nullopt;
    obstacle = obstacle_from(*found, node.name.value + " would have no donor after a restart. On " +
                                         donor.name.value + ", ");
  }
  return obstacle;
}

}  // namespace

std::optional<RestartObstacle> find_restart_obstacle(const PolicyInput& input,
                                                     const NodeState& node, RestartKind kind) {
  if (!node.health || !node.health->galera.container_running) return std::nullopt;
  for (const UnmetPrecondition& unmet : node.health->preconditions.unmet) {
    if (prevents_restart(unmet, kind))
      return obstacle_from(unmet, node.name.value + " could not come back from a restart: ");
  }
  if (auto obstacle = find_bad_certificate(input)) return obstacle;
  // An arbitrator has no data to catch up on.
  return node.arbitrator ? std::nullopt : find_lack_of_donor(input, node);
}

}  // namespace skep::coordinator
