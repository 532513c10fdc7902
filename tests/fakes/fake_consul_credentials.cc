#include "tests/fakes/fake_consul_credentials.h"

#include <algorithm>

#include "agent/clients/json.h"
#include "common/strings.h"
#include "tests/fakes/json_text.h"

namespace skep::fakes {
namespace {

constexpr const char* kLanKeyringPath = "/var/lib/skep/consul/serf/local.keyring";
constexpr const char* kWanKeyringPath = "/var/lib/skep/consul/serf/remote.keyring";

}  // namespace

void FakeConsulCredentials::start() {
  const agent::JsonDocument config(files.text("/etc/skep/consul/consul.json").value_or(""));
  const agent::JsonView tokens = config.root()["acl"]["tokens"];
  node = config.root()["node_name"].text();
  server = config.root()["server"].flag() == true;
  initial_token = tokens["master"].text() + tokens["initial_management"].text();
  recovery_token = tokens["agent_master"].text() + tokens["agent_recovery"].text();
  revision = config.root()["node_meta"]["skep-tls-revision"].text();
  const agent::JsonDocument keyring(files.text(kLanKeyringPath).value_or(""));
  keys.clear();
  for (const agent::JsonView& key : keyring.root().elements()) keys.push_back(key.text());
  if (keys.empty()) keys.push_back(config.root()["encrypt"].text());
}

bool FakeConsulCredentials::can_gossip_with(const FakeConsulCredentials& other) const {
  return keys.empty() || other.keys.empty() ||
         (contains(keys, other.keys.front()) && contains(other.keys, keys.front()));
}

void FakeConsulCredentials::change_keys(const agent::CallConsul& call) {
  const std::string key = agent::JsonDocument(call.body).root()["Key"].text();
  const auto found = std::ranges::find(keys, key);
  if (found == keys.end()) {
    if (call.method == "POST") keys.push_back(key);
  } else if (call.method == "PUT") {
    std::iter_swap(keys.begin(), found);
  } else if (call.method == "DELETE" && found != keys.begin()) {
    keys.erase(found);
  }
  const std::string text = "[\"" + join(keys, "\",\"") + "\"]";
  files.put(kLanKeyringPath, text);
  if (server) files.put(kWanKeyringPath, text);
}

std::optional<agent::HttpResult> FakeConsulCredentials::handle(const agent::CallConsul& call,
                                                               FakeConsulAcl& acl,
                                                               bool has_leader) {
  using agent::HttpResult;
  const std::string& path = call.path;
  if (path.starts_with("/v1/status/")) return std::nullopt;
  const bool local = path == "/v1/agent/self" || path == "/v1/agent/members" ||
                     path == "/v1/agent/reload" || path == "/v1/agent/leave";
  const bool allowed = recovery_token.empty() || (local && call.token.reveal() == recovery_token) ||
                       acl.allows(call, node);
  if (!allowed) return HttpResult{403, "Permission denied"};
  if (path == "/v1/agent/self") {
    JsonText json;
    return HttpResult{200, json.object().object("Meta").text("skep-tls-revision", revision).done()};
  }
  if (path == "/v1/agent/reload") {
    FakeConsulCredentials on_disk{files};
    on_disk.start();
    recovery_token = on_disk.recovery_token;
    revision = on_disk.revision;
    return HttpResult{200, ""};
  }
  if (path == "/v1/operator/keyring" && !server)
    return HttpResult{500, "keyring operations must run against a server node"};
  if (!path.starts_with("/v1/acl/")) return std::nullopt;
  return has_leader ? acl.handle(call) : HttpResult{500, "No cluster leader"};
}

}  // namespace skep::fakes
