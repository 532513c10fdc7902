// Observes the overlay's records in the cluster store, and the local containers that may use them.

#pragma once

#include <map>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "agent/clients/cluster_store.h"
#include "protocol/spec/node_spec.h"

namespace skep::agent::endpoints {

struct Facts {
  cluster_store::Snapshot store;
  /// Of Skep's containers and those with an endpoint on this host, the ones that are not running.
  std::set<std::string> stopped;
};

/// Returns the name of the endpoint's container. An endpoint that gave way is named "NAME@ID".
std::string container_of(const cluster_store::Endpoint& endpoint);

/// Returns the overlay addresses of Skep's containers on this node, by container name.
std::map<std::string, std::string> fixed_addresses(const protocol::NodeSpec& spec);

/// Inspects the containers. This must follow the snapshot: Docker answers only after a start in
/// progress has finished, so an endpoint of a starting container never looks stale.
std::vector<Effect> container_probes(const protocol::NodeSpec& spec,
                                     const cluster_store::Snapshot& store);

/// Parses the results of container_probes(). A container that Docker did not report may be running.
Facts read(const protocol::NodeSpec& spec, const cluster_store::Snapshot& store,
           std::span<const EffectResult> results);

}  // namespace skep::agent::endpoints
