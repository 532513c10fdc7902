#include "agent/reconcilers/consul/acl.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <utility>

#include "common/reasons/docker.h"
#include "common/strings.h"

namespace skep::agent::consul {
namespace {

constexpr const char* kAnonymousId = "00000000-0000-0000-0000-000000000002";
constexpr const char* kManagementPolicy = "global-management";
constexpr const char* kDiscoveryPolicy = "skep-discovery";
/// For DNS, `consul members` and `consul operator raft list-peers`.
constexpr const char* kDiscoveryRules = R"(node_prefix "" { policy = "read" }
service_prefix "" { policy = "read" }
operator = "read"
)";

/// Added to a node's rules for consul.register_containers.
constexpr const char* kContainerRules = R"(service_prefix "" { policy = "write" }
service "consul" { policy = "read" }
)";

/// A listing does not include the rules, so the description identifies them.
std::string policy_description(const std::string& rules) {
  return "skep rules " + docker::fingerprint(rules);
}

std::string node_policy(const std::string& node) {
  return "skep-node-" + node;
}

std::string store_policy(const std::string& node) {
  return "skep-store-" + node;
}

std::string store_rules(const std::string& node) {
  const std::string write = " { policy = \"write\" }\n";
  return "key_prefix \"docker/\"" + write + "session \"" + node + "\"" + write;
}

std::string node_rules(const protocol::Peer& peer) {
  const auto rule = [](const std::string& kind, const std::string& name, const char* access) {
    return kind + " \"" + name + "\" { policy = \"" + access + "\" }\n";
  };
  const char* member_access = peer.arbitrator ? "read" : "write";
  return rule("node_prefix", "", "read") + rule("node", peer.node.value, "write") +
         rule("agent", peer.node.value, "write") + rule("service", "mariadb", "write") +
         rule("service", "galera", member_access) + rule("key", "skep/galera/view", member_access) +
         rule("key_prefix", "skep/galera/full/", "read") +
         rule("key", "skep/galera/full/" + peer.node.value, member_access);
}

/// The description of a token that Skep created: "skep version 2 skep-node-sw1".
constexpr std::string_view kDescriptionPrefix = "skep version ";

std::optional<std::uint64_t> token_version(const AclToken& token) {
  if (!token.description.starts_with(kDescriptionPrefix)) return std::nullopt;
  return parse_leading_integer<std::uint64_t>(token.description.substr(kDescriptionPrefix.size()));
}

/// Returns whether Consul created the token from its configuration file.
bool is_initial(const AclToken& token) {
  return token.description == "Master Token" || token.description == "Initial Management Token";
}

/// Collects the requests that turn a listing into the desired state.
struct AclRequests {
  const AclListing& listing;
  const Secret& authority;
  std::vector<CallConsul> calls{};

  void write(const std::string& path, const nlohmann::json& body) {
    calls.push_back(put(authority, "/v1/acl/" + path, body.dump()));
  }

  void remove(const std::string& path) {
    calls.push_back({.method = "DELETE", .path = "/v1/acl/" + path, .token = authority});
  }

  void ensure_policy(const std::string& name, const std::string& rules) {
    const std::string description = policy_description(rules);
    const auto found = listing.policies.find(name);
    const bool exists = found != listing.policies.end();
    if (exists && found->second.description == description) return;
    write(exists ? "policy/" + found->second.id : "policy",
          {{"Name", name}, {"Description", description}, {"Rules", rules}});
  }

  void ensure_link(const std::string& id, const std::string& policy, nlohmann::json token) {
    const auto found = listing.tokens.find(id);
    const bool exists = found != listing.tokens.end();
    if (exists && contains(found->second.policies, policy)) return;
    token["AccessorID"] = id;
    token["Policies"].push_back({{"Name", policy}});
    write(exists ? "token/" + id : "token", token);
  }

  void ensure_token(const Secret& secret, std::uint64_t version, const std::string& policy) {
    const auto description = std::string(kDescriptionPrefix) + std::to_string(version);
    ensure_link(protocol::consul_accessor_id(secret), policy,
                {{"SecretID", secret.reveal()}, {"Description", description + " " + policy}});
  }

  /// A management token only loses its policy. If it were deleted, a server that started with it
  /// would create it again on becoming the leader.
  void revoke(const std::string& id, const AclToken& token) {
    if (!contains(token.policies, kManagementPolicy)) return remove("token/" + id);
    write("token/" + id, {{"Description", "Revoked by Skep. Do not delete."}});
  }
};

/// When the registration of containers is turned off, a node still has to remove their services.
void ensure_node_policy(const std::string& name, const std::string& rules, const Desired& desired,
                        AclRequests& requests) {
  const std::string extended = rules + kContainerRules;
  const AclListing& listing = requests.listing;
  const bool in_use = listing.other_services && listing.policies.contains(name) &&
                      listing.policies.at(name).description == policy_description(extended);
  requests.ensure_policy(name, desired.consul.register_containers || in_use ? extended : rules);
}

void create_store_tokens(const Desired& desired, AclRequests& requests) {
  const protocol::StoreSpec& store = desired.consul.store;
  if (store.secret.empty()) return;
  for (const protocol::Peer& peer : desired.peers) {
    const std::string& node = peer.node.value;
    const std::string policy = store_policy(node);
    requests.ensure_policy(policy, store_rules(node));
    requests.ensure_token(protocol::consul_token(store.secret, node), store.version, policy);
    if (const Secret& previous = store.previous_secret; !previous.empty())
      requests.ensure_token(protocol::consul_token(previous, node), store.version - 1, policy);
  }
}

void create_missing(const Facts& facts, const Desired& desired, AclRequests& requests) {
  requests.ensure_policy(kDiscoveryPolicy, kDiscoveryRules);
  requests.ensure_link(kAnonymousId, kDiscoveryPolicy, {{"Description", "Anonymous Token"}});
  for (const protocol::Peer& peer : desired.peers)
    ensure_node_policy(node_policy(peer.node.value), node_rules(peer), desired, requests);
  const auto create = [&](std::uint64_t version, const Secret& management, const AclListing& own) {
    if (own.denied) requests.ensure_token(management, version, kManagementPolicy);
    for (const protocol::Peer& peer : desired.peers) {
      const std::string& node = peer.node.value;
      requests.ensure_token(protocol::consul_token(management, node), version, node_policy(node));
    }
  };
  const protocol::ConsulAclSpec& acl = desired.consul.acl;
  create(acl.version, acl.management_token, facts.acl.front());
  if (acl.other_version > acl.version)
    create(acl.other_version, acl.other_management_token, facts.acl.back());
}

void revoke_obsolete(const Desired& desired, AclRequests& requests) {
  const AclListing& listing = requests.listing;
  const protocol::ConsulAclSpec& acl = desired.consul.acl;
  const std::int64_t own_creation = listing.tokens.at(listing.accessor_id).created;
  std::vector<std::string> removed_policies;
  for (const std::string& node : desired.removed)
    removed_policies.insert(removed_policies.end(), {node_policy(node), store_policy(node)});
  for (const auto& [id, token] : listing.tokens) {
    if (id == listing.accessor_id) continue;
    const auto version = token_version(token);
    const bool older =
        version ? *version < acl.version : is_initial(token) && token.created < own_creation;
    const std::string policy = version ? split_fields(token.description).back() : "";
    const bool superseded = policy.starts_with(store_policy(""))
                                ? version < desired.consul.store.oldest_version
                                : older && acl.other_version == 0;
    if (superseded || contains(removed_policies, policy)) requests.revoke(id, token);
  }
  for (const auto& [name, policy] : listing.policies) {
    if (contains(removed_policies, name)) requests.remove("policy/" + policy.id);
  }
}

}  // namespace

std::optional<Change> update_acl(const Facts& facts, const Desired& desired) {
  const auto listing = std::ranges::find_if(facts.acl, &AclListing::complete);
  if (listing == facts.acl.end()) return std::nullopt;
  const protocol::ConsulAclSpec& acl = desired.consul.acl;
  AclRequests requests{
      *listing, listing == facts.acl.begin() ? acl.management_token : acl.other_management_token};
  // These come first, so that a node whose own token works can rely on its store token too.
  create_store_tokens(desired, requests);
  create_missing(facts, desired, requests);
  revoke_obsolete(desired, requests);
  const auto& calls = requests.calls;
  if (calls.empty()) return std::nullopt;
  return Change{.description = "update Consul's policies and tokens",
                .effect = calls.front(),
                .publish_only = true,
                .reprobe_on_failure = true,  // Another server may have been faster.
                .retry_key = plural(calls.size(), "request"),
                .failure_reason = Reason::ConsulCredentialsNotApplied,
                .followed_by = std::vector<Effect>(calls.begin() + 1, calls.end())};
}

}  // namespace skep::agent::consul
