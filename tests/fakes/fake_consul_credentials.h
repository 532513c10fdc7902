// The tokens, gossip keys and TLS revision that one fake Consul process has loaded. FakeConsul and
// the simulator's model share it.

#pragma once

#include <optional>
#include <string>
#include <vector>

#include "tests/fakes/fake_consul_acl.h"
#include "tests/fakes/fake_volume.h"

namespace skep::fakes {

struct FakeConsulCredentials {
  FakeVolume files;
  std::string node{};
  bool server = false;
  std::string initial_token{};   // A reload does not change it.
  std::string recovery_token{};  // Empty if ACLs are disabled.
  std::string revision{};
  std::vector<std::string> keys{};  // The first one encrypts.

  /// Reads the configuration file and the keyring.
  void start();
  /// Returns whether each of the two can decrypt what the other sends.
  bool can_gossip_with(const FakeConsulCredentials& other) const;
  /// Applies a request to /v1/operator/keyring that some server has broadcast.
  void change_keys(const agent::CallConsul& call);
  /// Answers requests that are denied or that concern credentials. Returns nullopt for others.
  std::optional<agent::HttpResult> handle(const agent::CallConsul& call, FakeConsulAcl& acl,
                                          bool has_leader);
};

}  // namespace skep::fakes
