// The input from which reconcilers are constructed: the spec, host facts and the agent's state.

#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "agent/reconcilers/serving.h"
#include "protocol/messages.h"
#include "protocol/spec/node_spec.h"

namespace skep::agent {

/// The file with the applied spec: the one from which Consul, the proxy and the probe were created.
/// It lags behind the current spec until the node may restart them. See "Changing images and
/// settings" in agent/README.md.
constexpr std::string_view kAppliedSpecPath = "/var/lib/skep/applied-spec";

/// Returns `desired` with the values of `applied` for all images and settings whose change would
/// recreate those containers. If the swarm ID differs, the old containers belong to an earlier
/// incarnation of the cluster and are gone, so `desired` is returned unchanged.
protocol::NodeSpec with_applied_settings(protocol::NodeSpec desired,
                                         const protocol::NodeSpec& applied);

/// A request to restart Docker, because only a new daemon repairs what has been broken.
struct DockerRestart {
  std::string invocation;  // The UnitStatus::invocation of the daemon to restart.
  std::string cause;       // For display.
  bool operator==(const DockerRestart&) const = default;
};

/// What keeps a running member from making progress, according to the health probes.
enum class MemberHang : std::uint8_t {
  None,
  Appliers,  // Its replication threads are deadlocked, and it is its turn to leave the cluster.
  Transfer,  // It is waiting for an SST that has stalled.
};

struct Context {
  protocol::NodeSpec spec;
  protocol::HostFacts host;
  protocol::PersistentState persistent_state;
  /// The contents of kAppliedSpecPath. Nullopt while the node is converging to new settings.
  std::optional<protocol::NodeSpec> applied_spec{};

  bool permitted = false;         // The node holds the coordinator's permit to restart services.
  bool docker_hung = false;       // Docker accepts requests but has answered none for a long time.
  bool assigned = false;          // The coordinator has sent this spec since the agent started.
  bool settings_pending = false;  // New settings await a permit; their images may be downloading.
  std::optional<DockerRestart> docker_restart{};
  Serving serving = Serving::Unknown;
  bool others_serve = false;  // Another member answers the probes of its client port, as Primary.
  MemberHang member_hang = MemberHang::None;

  /// Returns the spec to enforce now. Containers are repaired with the settings that they had.
  protocol::NodeSpec effective_spec() const {
    return applied_spec ? with_applied_settings(spec, *applied_spec) : spec;
  }
};

}  // namespace skep::agent
