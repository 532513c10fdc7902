#include "agent/reconcilers/consul/acl_facts.h"

#include <array>

#include "agent/clients/consul.h"
#include "agent/clients/json.h"
#include "agent/effects/results.h"

namespace skep::agent::consul {
namespace {

constexpr std::array kListingPaths{"/v1/acl/tokens", "/v1/acl/policies", "/v1/acl/token/self",
                                   "/v1/catalog/services"};

bool is_acl_id(const std::string& text) {
  return !text.empty() && text.find_first_not_of("0123456789abcdef-") == std::string::npos;
}

AclListing read_listing(std::span<const EffectResult> results) {
  AclListing listing{.denied = is_denied(results[0])};
  const JsonDocument tokens = parse_json_body(results[0]);
  for (const JsonView& entry : tokens.root().elements()) {
    const std::string id = entry["AccessorID"].text();
    if (!is_acl_id(id)) continue;
    AclToken& token = listing.tokens[id];
    token.description = entry["Description"].text();
    token.created = entry["CreateIndex"].number().value_or(0);
    for (const JsonView& link : entry["Policies"].elements())
      token.policies.push_back(link["Name"].text());
  }
  const JsonDocument policies = parse_json_body(results[1]);
  for (const JsonView& entry : policies.root().elements()) {
    if (const std::string id = entry["ID"].text(); is_acl_id(id))
      listing.policies[entry["Name"].text()] = {id, entry["Description"].text()};
  }
  listing.accessor_id = parse_json_body(results[2]).root()["AccessorID"].text();
  listing.complete = policies.root().is_array() && listing.tokens.contains(listing.accessor_id);
  const JsonDocument services = parse_json_body(results[3]);
  listing.other_services = !services.is_json();
  for (const auto& [name, tags] : services.root().members()) {
    if (!is_cluster_service(name)) listing.other_services = true;
  }
  return listing;
}

}  // namespace

std::vector<Effect> acl_probes(const protocol::ConsulAclSpec& spec) {
  std::vector<Effect> all;
  for (const Secret& token : {spec.management_token, spec.other_management_token}) {
    if (token.empty()) break;
    for (const char* path : kListingPaths) all.emplace_back(get(token, path));
  }
  return all;
}

AclFacts read_acl(std::span<const EffectResult> results) {
  AclFacts facts;
  for (; !results.empty(); results = results.subspan(kListingPaths.size()))
    facts.push_back(read_listing(results));
  return facts;
}

}  // namespace skep::agent::consul
