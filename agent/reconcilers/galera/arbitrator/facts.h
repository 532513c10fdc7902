// Observes the arbitrator: its container, its Galera view, and what Consul knows of the cluster.

#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "agent/clients/docker.h"
#include "agent/clients/last_view.h"
#include "agent/effects/effect.h"
#include "agent/reconcilers/shared/start_attempts.h"
#include "common/result.h"
#include "protocol/spec/node_spec.h"

namespace skep::agent::arbitrator {

/// Counts the starts that failed on the network since Docker started.
constexpr std::string_view kStartAttemptsPath = "/run/skep/garbd-starts";

struct Facts {
  docker::Info info;
  std::optional<docker::Container> container;
  bool has_endpoint = false;     // The overlay network has an endpoint with the container's name.
  std::vector<std::string> log;  // Its last lines, for display.
  StartAttempts start_attempts;
  bool has_work_directory = false;
  bool has_view_file = false;
  /// The last Primary view (membership) that garbd was in. It remains when quorum is lost.
  std::optional<protocol::SavedView> view;
  std::string revision;  // Of the installed Galera identity (tls_files.h). Empty without TLS.

  bool consul_available = false;          // If false, the next two fields are unknown.
  bool members_serve = false;             // Consul lists a serving data member.
  std::optional<galera::View> published;  // The last view in which a data member served.

  bool running() const { return container && container->running(); }
};

std::vector<Effect> probes(const protocol::NodeSpec& spec);

/// Parses the results of probes(). Fails if Docker or a file could not be read. An unresponsive
/// Consul is not an error.
Result<Facts> read(const protocol::NodeSpec& spec, std::span<const EffectResult> results);

}  // namespace skep::agent::arbitrator
