#include "tests/fakes/fake_consul_acl.h"

#include <algorithm>

#include "agent/clients/json.h"
#include "common/strings.h"
#include "tests/fakes/json_text.h"

namespace skep::fakes {
namespace {

auto find_acl_token(const FakeConsulAcl& acl, const std::string& secret) {
  return std::ranges::find_if(acl.tokens,
                              [&](const auto& entry) { return entry.second.secret == secret; });
}

/// Returns the text that a policy must contain, or "" if only a management token will do.
std::string required_rule(const agent::CallConsul& call, const std::string& node) {
  const std::string path = call.path.substr(0, call.path.find('?'));
  const bool reads = call.method == "GET";
  const auto rule = [&](const std::string& kind, const std::string& name) {
    return kind + " \"" + name + (reads ? "\"" : R"(" { policy = "write" })");
  };
  if (path.starts_with("/v1/kv/docker/") || path == "/v1/txn") return rule("key_prefix", "docker/");
  if (path.starts_with("/v1/kv/")) return rule("key", path.substr(7));
  if (contains(path, "/service"))
    return rule("service", contains(path + call.body, "galera") ? "galera" : "mariadb");
  if (path.starts_with("/v1/catalog/")) return reads ? "node_prefix" : rule("node", node);
  if (path == "/v1/operator/raft/configuration") return "operator";
  if (path == "/v1/agent/reload") return rule("agent", node);
  return "";
}

std::string list_acl(const FakeConsulAcl& acl, const agent::CallConsul& call) {
  JsonText json;
  if (call.path == "/v1/acl/token/self")
    return json.object().text("AccessorID", find_acl_token(acl, call.token.reveal())->first).done();
  json.list();
  if (call.path == "/v1/acl/policies") {
    for (const auto& [name, policy] : acl.policies) {
      json.object().text("ID", policy.id).text("Name", name);
      json.text("Description", policy.description).end();
    }
    return json.done();
  }
  for (const auto& [id, token] : acl.tokens) {
    json.object().text("AccessorID", id).text("Description", token.description);
    json.raw("CreateIndex", std::to_string(token.created));
    if (!token.policy.empty())
      json.list("Policies").object().text("Name", token.policy).end().end();
    json.end();
  }
  return json.done();
}

}  // namespace

void FakeConsulAcl::initialize(const std::string& secret) {
  if (find_acl_token(*this, secret) != tokens.end()) return;
  ++index;
  tokens[std::to_string(index)] = {secret, "Master Token", "global-management", index};
}

bool FakeConsulAcl::allows(const agent::CallConsul& call, const std::string& node) const {
  const auto token = find_acl_token(*this, call.token.reveal());
  if (token == tokens.end()) return false;
  if (token->second.policy == "global-management" || call.path == "/v1/acl/token/self") return true;
  const auto policy = policies.find(token->second.policy);
  const std::string rule = required_rule(call, node);
  return policy != policies.end() && !rule.empty() && contains(policy->second.rules, rule);
}

agent::HttpResult FakeConsulAcl::handle(const agent::CallConsul& call) {
  if (call.method == "GET") return {200, list_acl(*this, call)};
  std::string id = call.path.substr(call.path.rfind('/') + 1);
  const agent::JsonDocument document(call.body);
  const agent::JsonView body = document.root();
  ++index;
  if (call.method == "DELETE") {
    tokens.erase(id);
    std::erase_if(policies, [&](const auto& entry) { return entry.second.id == id; });
  } else if (call.path.starts_with("/v1/acl/policy")) {
    const std::string name = body["Name"].text();
    if (id == "policy" && policies.contains(name)) return {500, "the policy already exists"};
    if (id == "policy") id = std::to_string(index);
    policies[name] = {id, body["Description"].text(), body["Rules"].text()};
  } else {
    if (id == "token") {
      const std::string secret = body["SecretID"].text();
      if (find_acl_token(*this, secret) != tokens.end()) return {500, "SecretID is already in use"};
      id = body["AccessorID"].text();
      tokens[id] = {.secret = secret, .created = index};
    }
    if (!tokens.contains(id)) return {500, "Cannot find token"};
    const auto links = body["Policies"].elements();
    tokens[id].description = body["Description"].text();
    tokens[id].policy = links.empty() ? "" : links.front()["Name"].text();
  }
  return {200, "{}"};
}

}  // namespace skep::fakes
