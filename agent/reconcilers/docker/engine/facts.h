// Observes the Docker daemon's TLS files, configuration, systemd units and status.

#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "agent/clients/docker.h"
#include "agent/effects/effect.h"
#include "agent/reconcilers/shared/routes.h"
#include "agent/reconcilers/shared/suspect_layers.h"
#include "common/result.h"
#include "protocol/spec/host.h"

namespace skep::agent::engine {

/// The files that the reconciler manages.
struct Paths {
  std::string config = "/etc/docker/daemon.json";
  /// The systemd drop-in that adds the TLS listener. The packages reconciler writes another one,
  /// which only makes Docker depend on its volume.
  std::string drop_in = "/etc/systemd/system/docker.service.d/20-skep.conf";
  /// A backup of the original daemon.json. It is empty if there was none.
  std::string undo = "/var/lib/skep/undo/daemon.json";
  /// The proxy variables, which may contain a password, and the cluster store's token.
  std::string environment = "/etc/skep/docker.env";
  /// The options (daemon_config.h) with which Docker last ran.
  std::string working = "/var/lib/skep/docker-options.json";
  /// The fingerprint of options that Docker has rejected and, from the second line, its message.
  std::string rejected = "/run/skep/docker-rejected";
  /// The fingerprint of daemon.json at the last reload.
  std::string reloaded = "/run/skep/docker-reloaded";
};

struct Facts {
  std::optional<std::string> tls_revision;  // See agent/clients/tls_files.h.
  std::optional<std::string> tls_key;
  /// The contents of the files in Paths, or nullopt if they do not exist.
  std::optional<std::string> config;
  std::optional<std::string> drop_in;
  std::optional<std::string> undo;
  std::optional<std::string> environment;
  std::optional<std::string> working;
  std::optional<std::string> rejected;
  std::optional<std::string> reloaded;
  std::string program;        // The unit's executable, or empty if there is no unit.
  bool needs_reload = false;  // systemd has not read the drop-in yet.
  UnitStatus service;
  UnitStatus socket;
  std::string file_system;           // The type mounted at the data root, or empty.
  std::optional<docker::Info> info;  // Empty if Docker does not respond.
  /// Image layers from an interrupted pull, which may be incomplete.
  std::vector<docker::SuspectLayer> suspect_layers;
  /// From the disk claim, not the spec: another driver would hide all images and containers.
  protocol::StorageDriver storage_driver = protocol::StorageDriver::Overlay2;
  std::vector<HostRoute> routes;
  std::vector<std::string> addresses{};  // Of the host. Empty if they are unknown.
  /// Why Docker has failed or finds new options invalid (rollback.h). read() leaves it empty.
  std::string complaint;
  /// Consul's container, if Docker can inspect it although GET /info fails (cluster_store.h).
  /// read() leaves it empty.
  std::optional<docker::Container> store_container;
};

std::vector<Effect> probes(const std::string& docker_path);
/// Parses the results of probes(). Fails if any probe other than GET /info failed.
Result<Facts> read(std::span<const EffectResult> results);

}  // namespace skep::agent::engine
