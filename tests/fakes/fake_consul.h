// A fake Consul server that runs in the `consul` container of a FakeDocker.
//
// Servers that share a FakeQuorum elect a leader. The first election needs the expected number of
// servers, and later ones a majority of the voters.
//
// Faults: stops and power cuts arrive through the container. `unresponsive` makes HTTP requests
// fail while the container keeps running.

#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "agent/effects/effect.h"
#include "tests/fakes/fake_consul_credentials.h"
#include "tests/fakes/fake_docker.h"

namespace skep::fakes {

struct FakeQuorum {
  std::size_t expected = 3;
  std::set<std::string> up;      // The addresses of running servers.
  std::set<std::string> voters;  // Empty until the first election.
  /// The number of leader queries that an election takes.
  int polls_until_leader = 2;
  std::map<std::string, std::string> kv;  // Values by request path, "/v1/kv/...".
  std::set<std::string> serving;          // The addresses of nodes with a registered service.
  std::set<std::string> left;             // The addresses of nodes that left gracefully.
  std::set<std::string> seen_leaving;     // Those that the leader ignores until they join again.
  std::set<std::string> failed_clients;   // Node names, until they are pruned.
  std::set<std::string> stale_services;   // IDs that the catalog lists for every node.
  FakeClusterStore store;
  FakeConsulAcl acl;
  std::map<std::string, FakeConsulCredentials> credentials;  // By address.

  /// Returns "address:8300", or an empty string if there is no leader.
  std::string leader() const;
};

class FakeConsul : public FakeProgram {
 public:
  FakeConsul(FakeQuorum& quorum, std::string address, FakeVolume files)
      : quorum_(quorum), address_(std::move(address)) {
    quorum_.credentials[address_].files = std::move(files);
  }

  RunResult start(const std::string& name, const std::vector<std::string>& command) override;
  int stop(const std::string& name, StopMode mode) override;

  agent::EffectResult handle(const agent::CallConsul& call);

  bool unresponsive = false;
  std::map<std::string, std::string> services;  // Registration bodies by service ID.

 private:
  agent::HttpResult handle_with_leader(const agent::CallConsul& call);

  FakeQuorum& quorum_;
  std::string address_;
};

}  // namespace skep::fakes
