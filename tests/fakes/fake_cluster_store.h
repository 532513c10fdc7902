// The state that the engines of a classic swarm share: their records in Consul, and the overlay's
// data plane. It holds at most one network. The formats are those of Docker 20.10.5.

#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>

#include "agent/effects/effect.h"

namespace skep::fakes {

struct FakeClusterStore {
  struct Endpoint {
    std::string name;
    std::string address;
    std::string host;
  };
  struct Network {
    std::string id;
    std::string name;
    std::string subnet;
    std::string labels;                           // JSON.
    std::map<std::string, Endpoint> endpoints{};  // By ID.
    std::set<std::string> allocated{};            // Addresses.
    int version = 1;                              // Of `allocated`.
  };
  /// The overlay's network namespace on one host.
  struct Tunnel {
    std::string node;
    std::map<std::string, std::string> containers{};  // Addresses by container name.
    std::map<std::string, std::string> macs{};        // By overlay address.
    std::map<std::string, std::string> hosts{};       // By MAC address.

    /// Returns the host to which packets for `address` go, or "".
    std::string host_of(const std::string& address) const;
  };

  /// Handles Consul's requests for keys under docker/. Returns nullopt for any other.
  std::optional<agent::HttpResult> handle(const agent::CallConsul& call);
  /// Deletes an endpoint and releases its address. Returns false if there is none of that name.
  bool remove_endpoint(const std::string& name);

  std::optional<Network> network;
  std::set<std::string> engines;          // The addresses of those that run.
  std::map<std::string, Tunnel> tunnels;  // By host address.
  int networks_created = 0;
  int endpoints_created = 0;
};

}  // namespace skep::fakes
