// The ACL tokens and policies of a fake Consul cluster.

#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "agent/effects/effect.h"

namespace skep::fakes {

struct FakeConsulAcl {
  struct Token {
    std::string secret;  // Empty for the anonymous token.
    std::string description;
    std::string policy;  // A name, or empty.
    std::uint64_t created = 0;
  };
  struct Policy {
    std::string id;
    std::string description;
    std::string rules;
  };

  std::map<std::string, Token> tokens{{"00000000-0000-0000-0000-000000000002", {}}};  // By ID.
  std::map<std::string, Policy> policies;                                             // By name.
  std::uint64_t index = 0;

  /// Creates a management token unless `secret` exists, as every new leader does.
  void initialize(const std::string& secret);
  /// Returns whether the call's token has the rule that the call needs on the agent `node`.
  bool allows(const agent::CallConsul& call, const std::string& node) const;
  /// Handles an allowed request under /v1/acl/.
  agent::HttpResult handle(const agent::CallConsul& call);
};

}  // namespace skep::fakes
