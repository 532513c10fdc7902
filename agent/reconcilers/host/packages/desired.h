// What the spec asks of this host's package manager.

#pragma once

#include <string>

#include "agent/reconcilers/context.h"
#include "agent/reconcilers/host/packages/names.h"

namespace skep::agent::packages {

struct Desired {
  Backend backend = Backend::Apt;
  protocol::HostFacts host;
  std::string node;
  /// Teardown only reinstalls Docker if it is missing, in order to remove its containers.
  bool down = false;
  /// Whether to apply `extra` and `engine_version` to a node that has joined the cluster.
  bool changes_joined_node = false;

  Names tools;     // The distribution's packages that later reconcilers need, apart from Docker.
  Names programs;  // What those packages and Docker must provide.
  Names modules;   // The kernel modules to load. Empty in a container.
  Names extra;
  Names encryption;  // cryptsetup first. Not needed to serve from a disk that is not encrypted.
  bool update = false;
  bool firewall = false;  // The firewall reconciler needs nftables.
  bool assigned = false;  // Context::assigned

  std::string engine_version;  // From skep.yaml, or empty.
  std::string pinned_version;  // What other nodes with this system have, or empty.
  std::string repository;      // A mirror of download.docker.com, or empty for the default source.
  std::string repository_key;
  protocol::HttpProxySpec proxy;
  bool btrfs_unsupported = false;    // The spec asks for btrfs, but this Docker build lacks it.
  bool needs_cluster_store = false;  // See cluster_store.h.
  bool thin_pool = false;            // The spec asks for the devicemapper driver.
  std::string docker_path;

  /// Returns how an operator runs `command` on this node: "skep ssh sw1 -- COMMAND".
  std::string on_node(const std::string& command) const;
};

/// The result is meaningful only if detect_backend() accepts the host.
Desired make_desired(const Context& context);

}  // namespace skep::agent::packages
