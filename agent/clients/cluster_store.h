// Reads and edits the records that the engines of a classic swarm keep in Consul. Pure.
//
// The formats are those of libnetwork in Docker 20.10, the last release with a cluster store.

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "agent/effects/effect.h"
#include "common/result.h"
#include "protocol/spec/docker.h"

namespace skep::agent::cluster_store {

struct Record {
  std::string key;
  std::string value;       // JSON.
  std::int64_t index = 0;  // Consul's ModifyIndex.
};

/// A container's attachment to the overlay. Its name and its address are unique in the cluster.
struct Endpoint {
  std::string id;
  std::string name;     // The container's.
  std::string address;  // "10.78.0.11"
  std::string mac;
  std::string host;  // The private address of the engine that created it.
  Record record;
};

/// What the store says about one overlay network.
struct Snapshot {
  std::string network_id;  // Empty if there is no such network.
  std::vector<Endpoint> endpoints;
  std::optional<Record> allocations;  // The bitmap of the subnet's addresses that are in use.
  std::vector<std::string> engines;   // The private addresses of those that send heartbeats.
};

enum class Consistency : std::uint8_t {
  Leader,  // Fails without a leader.
  Stale,   // Any server answers from its own copy.
};

/// Returns the request for read_snapshot().
CallConsul get_records(const Secret& token, Consistency consistency);

/// Fails if the store did not answer. Docker's own API hides that: it omits the network instead.
Result<Snapshot> read_snapshot(const EffectResult& result, const protocol::NetworkSpec& network);

/// Returns a request that has no effect if `record` has changed since it was read.
CallConsul replace_record(const Secret& token, const Record& record, std::string value);

/// Returns a request that resets the counter by which Docker decides whether a network is in use.
/// The counter stays too high if an engine loses the store while it deletes an endpoint.
CallConsul reset_endpoint_count(const Secret& token, const std::string& network_id);

}  // namespace skep::agent::cluster_store
