// Observes the cluster's ACL tokens and policies. Only servers can.

#pragma once

#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <vector>

#include "agent/effects/effect.h"
#include "protocol/spec/consul.h"

namespace skep::agent::consul {

struct AclToken {
  std::string description;
  std::vector<std::string> policies;  // Names.
  std::int64_t created = 0;           // The Raft index.
};

struct AclPolicy {
  std::string id;
  std::string description;
};

/// What one management token can see.
struct AclListing {
  bool complete = false;
  bool denied = false;
  std::string accessor_id;                    // Its own. Empty if it does not exist.
  std::map<std::string, AclToken> tokens;     // By accessor ID.
  std::map<std::string, AclPolicy> policies;  // By name.
  bool other_services = false;  // The catalog may have services besides the cluster's own.
};

/// One listing for each management token in the spec, starting with the one in use.
using AclFacts = std::vector<AclListing>;

std::vector<Effect> acl_probes(const protocol::ConsulAclSpec& spec);
/// Parses the results of acl_probes(). Skips entries whose ID is unsafe to use in a URL.
AclFacts read_acl(std::span<const EffectResult> results);

}  // namespace skep::agent::consul
