// The part of a FakeDocker that provides a global overlay when it has a cluster store.
//
// As seen with Docker 20.10.5, the network seems not to exist while Consul has no leader, and an
// endpoint stays in the store if its container stops at such a time or the daemon dies. The
// engines' gossip is modeled at its worst: it never delivers a forwarding entry.

#pragma once

#include <functional>
#include <optional>
#include <string>

#include "agent/effects/effect.h"
#include "tests/fakes/fake_cluster_store.h"

namespace skep::fakes {

class FakeOverlay {
 public:
  /// `has_leader` returns whether this node's Consul runs and reaches a leader.
  void connect(FakeClusterStore& store, std::function<bool()> has_leader);
  /// `url` is the daemon's cluster-store setting, and is empty in swarm mode.
  void start(std::string url, std::string node, std::string host);
  /// Leaves the endpoints of attached containers in the store.
  void stop();
  const std::string& url() const { return url_; }
  bool enabled() const { return store_ != nullptr && !url_.empty(); }

  /// Returns Docker's error message, or "" on success.
  std::string attach(const std::string& container, const std::string& address);
  void detach(const std::string& container);
  /// Simulates a crash between the allocation of an address and the creation of its endpoint.
  void leak(const std::string& address);
  /// Returns the node on which `address` answers `container`, or "".
  std::string reach(const std::string& container, const std::string& address) const;

  /// Returns the network's JSON for the Docker API, or "" if the daemon cannot see one.
  std::string inspect() const;
  /// Handles a request for /networks/`resource`.
  agent::HttpResult handle(std::string_view method, const std::string& resource,
                           const std::string& body);
  /// Lists Docker's network namespaces, or runs nsenter. Returns nullopt for any other effect.
  std::optional<agent::EffectResult> handle(const agent::Effect& effect);

 private:
  FakeClusterStore::Network* network() const;

  FakeClusterStore* store_ = nullptr;
  std::function<bool()> has_leader_;
  std::string url_;
  std::string node_;
  std::string host_;
};

}  // namespace skep::fakes
