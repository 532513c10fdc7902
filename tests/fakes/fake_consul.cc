#include "tests/fakes/fake_consul.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "common/strings.h"

namespace skep::fakes {
namespace {

using Json = nlohmann::json;

constexpr int kAlive = 1;
constexpr int kFailed = 4;

agent::HttpResult ok(const Json& json) {
  return {.status = 200, .body = json.dump()};
}

/// Handles the requests that concern gossip membership. Returns nullopt for any other.
std::optional<agent::HttpResult> handle_gossip(FakeQuorum& quorum, const std::string& self,
                                               const agent::CallConsul& call) {
  const std::string& path = call.path;
  std::set<std::string> reachable = quorum.up;
  std::erase_if(reachable, [&](const std::string& address) {
    return !quorum.credentials[self].can_gossip_with(quorum.credentials[address]);
  });
  if (path == "/v1/operator/keyring") {
    for (const auto& address : reachable) quorum.credentials[address].change_keys(call);
    return ok(Json::object());
  }
  if (path.starts_with("/v1/agent/join/")) {
    quorum.seen_leaving.erase(self);
    return ok(Json::object());
  }
  if (path == "/v1/agent/leave") {
    quorum.up.erase(self);
    quorum.left.insert(self);
    return ok(Json::object());
  }
  if (path.starts_with("/v1/agent/force-leave/")) {
    quorum.failed_clients.erase(std::string(text_between(path, "force-leave/", "?prune")));
    return ok(Json::object());
  }
  if (path != "/v1/agent/members") return std::nullopt;
  Json list = Json::array();
  for (const auto& address : reachable) {
    list.push_back({{"Addr", address}, {"Status", kAlive}, {"Tags", {{"role", "consul"}}}});
  }
  for (const auto& address : quorum.voters) {
    if (reachable.contains(address)) continue;
    list.push_back({{"Addr", address}, {"Status", kFailed}, {"Tags", {{"role", "consul"}}}});
  }
  for (const auto& name : quorum.failed_clients)
    list.push_back({{"Name", name}, {"Status", kFailed}});
  return ok(list);
}

}  // namespace

std::string FakeQuorum::leader() const {
  if (voters.empty() || polls_until_leader > 0) return "";
  std::size_t present = 0;
  for (const auto& voter : voters) present += up.contains(voter) ? 1U : 0U;
  if (present * 2 <= voters.size()) return "";
  const auto first = std::find_if(voters.begin(), voters.end(),
                                  [this](const auto& voter) { return up.contains(voter); });
  return *first + ":8300";
}

FakeProgram::RunResult FakeConsul::start(const std::string& /*name*/,
                                         const std::vector<std::string>& /*command*/) {
  quorum_.up.insert(address_);
  quorum_.credentials[address_].start();
  if (quorum_.voters.empty() && quorum_.up.size() >= quorum_.expected) quorum_.voters = quorum_.up;
  return {.exit_code = std::nullopt, .log = {"==> Starting Consul agent..."}};
}

int FakeConsul::stop(const std::string& /*name*/, StopMode /*mode*/) {
  quorum_.up.erase(address_);
  return 0;
}

agent::EffectResult FakeConsul::handle(const agent::CallConsul& call) {
  if (unresponsive || !quorum_.up.contains(address_)) {
    return Error{Code::Unavailable, "consul: connection refused"};
  }
  if (call.path == "/v1/status/leader") {
    if (quorum_.seen_leaving.contains(address_)) return ok("");
    if (!quorum_.voters.empty() && quorum_.polls_until_leader > 0) --quorum_.polls_until_leader;
    return ok(quorum_.leader());
  }
  if (call.path == "/v1/status/peers") {
    Json list = Json::array();
    for (const auto& voter : quorum_.voters) list.push_back(voter + ":8300");
    return ok(list);
  }
  const std::string leader = quorum_.leader();
  quorum_.acl.initialize(quorum_.credentials[leader.substr(0, leader.find(':'))].initial_token);
  if (auto result = quorum_.credentials[address_].handle(call, quorum_.acl, !leader.empty()))
    return *result;
  if (auto result = handle_gossip(quorum_, address_, call)) return *result;
  if (call.path.starts_with("/v1/agent/service/register")) {
    services[Json::parse(call.body).at("ID")] = call.body;
    quorum_.serving.insert(address_);
    return ok(Json::object());
  }
  constexpr std::string_view kDeregisterPath = "/v1/agent/service/deregister/";
  if (call.path.starts_with(kDeregisterPath)) {
    services.erase(call.path.substr(kDeregisterPath.size()));
    quorum_.serving.erase(address_);
    return ok(Json::object());
  }
  constexpr std::string_view kServicePath = "/v1/agent/service/";
  if (call.path.starts_with(kServicePath)) {
    const auto found = services.find(call.path.substr(kServicePath.size()));
    if (found == services.end()) return agent::HttpResult{.status = 404, .body = "unknown service"};
    return agent::HttpResult{.status = 200, .body = found->second};
  }
  if (leader.empty()) return agent::HttpResult{.status = 500, .body = "No cluster leader"};
  if (auto result = quorum_.store.handle(call)) return *result;
  return handle_with_leader(call);
}

agent::HttpResult FakeConsul::handle_with_leader(const agent::CallConsul& call) {
  if (call.path.starts_with("/v1/catalog/node/")) {
    Json node = Json::object();
    for (const auto& id : quorum_.stale_services) node["Services"][id] = Json::object();
    return ok(node);
  }
  if (call.path == "/v1/catalog/services") {
    Json names{{"consul", Json::array()}};
    for (const auto& [id, body] : services)
      names[Json::parse(body).value("Name", id)] = Json::array();
    return ok(names);
  }
  if (call.path == "/v1/catalog/deregister") {
    quorum_.stale_services.erase(Json::parse(call.body).value("ServiceID", ""));
    return ok(true);
  }
  if (call.method == "DELETE" && call.path.ends_with("/peer?address=" + address_ + ":8300")) {
    quorum_.voters.erase(address_);
    return ok(Json::object());
  }
  if (call.path.starts_with("/v1/kv/")) {
    const std::string key = call.path.substr(0, call.path.find('?'));
    if (call.method == "PUT") quorum_.kv[key] = call.body;
    const auto found = quorum_.kv.find(key);
    if (found == quorum_.kv.end()) return agent::HttpResult{.status = 404, .body = ""};
    return agent::HttpResult{.status = 200, .body = found->second};
  }
  Json list = Json::array();
  if (call.path.starts_with("/v1/health/service/")) {
    for (const auto& address : quorum_.serving) list.push_back({{"Address", address}});
    return ok(list);
  }
  if (call.path == "/v1/catalog/nodes") {
    for (const auto& address : quorum_.up) list.push_back({{"Address", address}});
    return ok(list);
  }
  for (const auto& voter : quorum_.voters) {
    list.push_back({{"Address", voter + ":8300"}, {"Voter", true}});
  }
  return ok({{"Servers", list}});
}

}  // namespace skep::fakes
