#include "tests/sim/models/consul_model.h"

#include <algorithm>
#include <functional>
#include <nlohmann/json.hpp>

#include "tests/fakes/json_text.h"

namespace skep::sim {

using namespace std::chrono_literals;
using agent::EffectResult;
using agent::HttpResult;
using Json = nlohmann::json;

namespace {

constexpr const char* kNodeIdPath = "/var/lib/skep/consul/node-id";
constexpr const char* kRaftLogPath = "/var/lib/skep/consul/raft/raft.db";
constexpr const char* kDamaged = "damaged";
constexpr Duration kNodeIdSyncDelay{30'000};

EffectResult ok(fakes::JsonText& json) {
  return HttpResult{200, json.done()};
}
EffectResult no_leader() {
  return HttpResult{500, "No cluster leader"};
}

/// Handles the requests that register, remove, read or renew one of an agent's own services.
EffectResult call_local_services(std::map<std::string, std::string>& ids, std::string_view path,
                                 const std::string& body) {
  const std::string id(path.substr(path.find_last_of("/:") + 1));
  if (path == "/v1/agent/service/register") {
    ids[Json::parse(body).value("ID", "")] = body;
  } else if (path.starts_with("/v1/agent/service/deregister/")) {
    ids.erase(id);
  } else if (!ids.contains(id)) {
    return HttpResult{404, "unknown service ID"};
  } else if (path.starts_with("/v1/agent/service/")) {
    return HttpResult{200, ids.at(id)};
  }
  return HttpResult{200, ""};
}

}  // namespace

void ConsulModel::add(const NodeId& node, const std::string& address, Files& files, bool server) {
  servers_[node] = {.address = address, .files = &files, .is_server = server};
  servers_[node].credentials.files = {.text = std::bind_front(&Files::read, &files),
                                      .put = std::bind_front(&Files::write, &files)};
}

bool ConsulModel::connected(const NodeId& from, const NodeId& to) const {
  return links_.connected(from, to) &&
         servers_.at(from).credentials.can_gossip_with(servers_.at(to).credentials);
}

EffectResult ConsulModel::change_keys(const NodeId& node, const agent::CallConsul& call) {
  for (auto& [name, other] : servers_) {
    if (name != node && other.running && connected(node, name)) other.credentials.change_keys(call);
  }
  servers_.at(node).credentials.change_keys(call);
  update_leader();
  return HttpResult{200, ""};
}

void ConsulModel::set_address(const NodeId& node, const std::string& address) {
  if (voters_.erase(servers_.at(node).address) > 0) voters_.insert(address);
  servers_.at(node).address = address;
}

void ConsulModel::start(const NodeId& node) {
  Server& instance = servers_.at(node);
  const auto run_id = ++instance.run_id;
  env_.queue.after(env_.rng.between(100ms, 1500ms), [this, node, run_id] {
    Server& server = servers_.at(node);
    if (server.run_id != run_id) return;
    server.running = true;
    server.services.clear();
    server.credentials.start();
    if (const auto config = server.files->read("/etc/skep/consul/consul.json")) {
      const Json json = Json::parse(*config);
      server.is_server = json.value("server", server.is_server);
      bootstrap_expect_ = json.value("bootstrap_expect", bootstrap_expect_);
    }
    read_state(node);
    update_leader();
  });
}

/// Loads the data directory. A peers.json file makes this server the only voter.
void ConsulModel::read_state(const NodeId& node) {
  const std::string directory = "/var/lib/skep/consul/";
  Server& instance = servers_.at(node);
  if (instance.files->read(directory + "raft/peers.json")) {
    instance.files->remove(directory + "raft/peers.json");
    voters_ = {instance.address};
    leader_ = {};
  }
  if (!instance.files->read(directory + "node-id")) instance.created_at = env_.queue.now();
  instance.files->write(directory + "node-id", node.value);
  instance.files->write(directory + "raft/raft.db", "");
}

void ConsulModel::kill(const NodeId& node) {
  Server& instance = servers_.at(node);
  ++instance.run_id;
  if (instance.running) instance.stopped_at = env_.queue.now();
  instance.running = false;
  update_leader();
}

void ConsulModel::lose_power(const NodeId& node) {
  const Server& instance = servers_.at(node);
  const bool unsynced =
      instance.created_at != Tick{} && env_.queue.now() - instance.created_at < kNodeIdSyncDelay;
  if (unsynced && instance.files->read(kNodeIdPath) && env_.rng.percent(50))
    instance.files->write(kNodeIdPath, "");
}

bool ConsulModel::damage(const NodeId& node) {
  const auto intact = std::ranges::count_if(servers_, [&](const auto& entry) {
    return entry.first != node && is_active_voter(entry.first);
  });
  if (!is_active_voter(node) || 2 * intact <= std::ssize(voters_)) return false;
  servers_.at(node).files->write(kRaftLogPath, kDamaged);
  kill(node);
  return true;
}

void ConsulModel::forget_erased_state() {
  const auto copies = std::ranges::count_if(servers_, [&](const auto& entry) {
    return voters_.contains(entry.second.address) && entry.second.files->read(kRaftLogPath);
  });
  if (copies > 0) return;
  voters_.clear();
  acl_ = {};
  kv_store_.clear();
  cluster_store_.network.reset();
}

std::string ConsulModel::startup_error(const NodeId& node) const {
  if (servers_.at(node).files->read(kRaftLogPath) == kDamaged)
    return "Failed to start Consul server: Failed to start Raft: invalid database";
  if (servers_.at(node).files->read(kNodeIdPath) != "") return "";
  return "==> failed to setup node ID: NodeID in /consul/data/node-id is invalid: length";
}

void ConsulModel::freeze(const NodeId& node, bool frozen) {
  Server& instance = servers_.at(node);
  if (instance.running) instance.stopped_at = env_.queue.now();
  instance.running = !frozen;
  update_leader();
}

Tick ConsulModel::last_ran(const NodeId& node) const {
  const Server& instance = servers_.at(node);
  return instance.running ? env_.queue.now() : instance.stopped_at;
}

bool ConsulModel::can_lead(const NodeId& node) const {
  const auto can_vote = [&](const Server& instance) {
    return instance.running && instance.is_server &&
           (voters_.empty() || voters_.contains(instance.address));
  };
  const auto self = servers_.find(node);
  if (self == servers_.end() || !can_vote(self->second)) return false;
  const auto reachable =
      static_cast<std::size_t>(std::ranges::count_if(servers_, [&](const auto& entry) {
        return can_vote(entry.second) && connected(node, entry.first);
      }));
  return voters_.empty() ? reachable >= bootstrap_expect_ : reachable * 2 > voters_.size();
}

const NodeId* ConsulModel::candidate() const {
  const auto found =
      std::ranges::find_if(servers_, [this](const auto& entry) { return can_lead(entry.first); });
  return found == servers_.end() ? nullptr : &found->first;
}

void ConsulModel::update_leader() {
  if (!can_lead(leader_)) leader_ = {};
  if (candidate() == nullptr) return;
  env_.queue.after(env_.rng.between(300ms, 4s), [this] {
    const NodeId* elected = leader_.empty() ? candidate() : &leader_;
    if (elected == nullptr) return;
    leader_ = *elected;
    acl_.initialize(servers_.at(leader_).credentials.initial_token);
    for (const auto& [node, instance] : servers_) {
      if (instance.running && instance.is_server && connected(leader_, node))
        voters_.insert(instance.address);
      // Autopilot removes a voter that has come back as a client.
      if (instance.running && !instance.is_server && node != leader_)
        voters_.erase(instance.address);
    }
  });
}

bool ConsulModel::reaches_leader(const NodeId& node) const {
  const Server& instance = servers_.at(node);
  return !leader_.empty() && connected(leader_, node) &&
         (!instance.is_server || voters_.contains(instance.address));
}

std::optional<EffectResult> ConsulModel::call_membership(const NodeId& node,
                                                         std::string_view path) {
  if (path == "/v1/agent/leave") {
    kill(node);
    return HttpResult{200, ""};
  }
  if (path.starts_with("/v1/agent/force-leave/")) {
    if (!reaches_leader(node)) return no_leader();
    voters_.erase(servers_.at(NodeId(std::string(path.substr(path.rfind('/') + 1)))).address);
    update_leader();
    return HttpResult{200, ""};
  }
  fakes::JsonText json;
  if (path == "/v1/status/peers") {
    json.list();
    for (const std::string& voter : voters_) json.text({}, voter + ":8300");
    return ok(json);
  }
  if (path != "/v1/agent/members") return std::nullopt;
  json.list();
  for (const auto& [name, other] : servers_) {
    // Unreachable voters stay listed, with the status "failed".
    const bool alive = other.running && connected(node, name);
    if (!alive && !voters_.contains(other.address)) continue;
    json.object().text("Name", name.value).text("Addr", other.address);
    json.raw("Status", alive ? "1" : "4");
    json.object("Tags").text("role", other.is_server || !alive ? "consul" : "node").end().end();
  }
  return ok(json);
}

EffectResult ConsulModel::call(const NodeId& node, const agent::CallConsul& call) {
  Server& instance = servers_.at(node);
  if (!instance.running) return Error{Code::Unavailable, "connection refused"};
  const std::string_view path = std::string_view(call.path).substr(0, call.path.find('?'));
  const bool has_leader = reaches_leader(node);
  const std::string leader = has_leader ? servers_.at(leader_).address : "";
  fakes::JsonText json;
  if (path == "/v1/status/leader") return ok(json.text({}, has_leader ? leader + ":8300" : ""));
  if (auto result = instance.credentials.handle(call, acl_, has_leader)) return *std::move(result);
  if (path == "/v1/operator/keyring") return change_keys(node, call);
  if (path.starts_with("/v1/catalog/node/")) return has_leader ? ok(json.object()) : no_leader();
  if (auto result = call_membership(node, path)) return *std::move(result);
  // The simulated nodes run no applications.
  if (path == "/v1/agent/services" || path == "/v1/catalog/services") return ok(json.object());
  if (path.starts_with("/v1/agent/service/") || path.starts_with("/v1/agent/check/"))
    return call_local_services(instance.services, path, call.body);
  if (path == "/v1/operator/raft/configuration") {
    if (!has_leader) return no_leader();
    json.object().list("Servers");
    for (const std::string& voter : voters_) {
      json.object().text("Address", voter + ":8300").flag("Voter", true);
      json.flag("Leader", voter == leader).end();
    }
    return ok(json);
  }
  if (path == "/v1/operator/raft/peer") {
    if (!has_leader) return no_leader();
    voters_.erase(instance.address);  // Agents only ever remove their own server.
    if (leader_ == node) leader_ = {};
    update_leader();
    return HttpResult{200, ""};
  }
  if (path.starts_with("/v1/kv/")) {
    if (!has_leader) return no_leader();
    if (auto result = cluster_store_.handle(call)) return *result;
    const std::string key(path);
    if (call.method == "PUT") kv_store_[key] = call.body;
    if (!kv_store_.contains(key)) return HttpResult{404, ""};
    return HttpResult{200, kv_store_[key]};
  }
  if (path == "/v1/catalog/nodes") {
    if (!has_leader) return no_leader();
    json.list();
    for (const auto& [name, other] : servers_) {
      if (other.running && connected(leader_, name))
        json.object().text("Node", name.value).text("Address", other.address).end();
    }
    return ok(json);
  }
  constexpr std::string_view kService = "/v1/health/service/";
  if (path.starts_with(kService)) {
    if (!has_leader) return no_leader();
    const std::string name(path.substr(kService.size()));
    json.list();
    for (const auto& [host, other] : servers_) {
      const bool reachable = other.running && connected(leader_, host);
      if (reachable && other.services.contains(name)) json.object().text("Node", host.value).end();
    }
    return ok(json);
  }
  if (path.starts_with("/v1/health/") || path.starts_with("/v1/catalog/")) return ok(json.list());
  return HttpResult{404, "not implemented in the model: " + call.path};
}

}  // namespace skep::sim
