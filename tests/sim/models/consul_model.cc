#include "tests/sim/models/consul_model.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "tests/fakes/json_text.h"

namespace skep::sim {

using namespace std::chrono_literals;
using agent::Answer;
using agent::HttpEnded;
using Json = nlohmann::json;

namespace {

constexpr const char* kId = "/var/lib/skep/consul/node-id";
constexpr Duration kSyncsItsId{30'000};

Answer ok(fakes::JsonText& json) {
  return HttpEnded{200, json.done()};
}
Answer no_leader() {
  return HttpEnded{500, "No cluster leader"};
}

}  // namespace

void ConsulModel::add(const NodeId& node, const std::string& address, Files& files, bool server) {
  servers_[node] = {.address = address, .files = &files, .server = server};
}

void ConsulModel::start(const NodeId& node) {
  Server& one = servers_.at(node);
  const auto life = ++one.life;
  setting_.queue.after(setting_.chance.between(100ms, 1500ms), [this, node, life] {
    Server& server = servers_.at(node);
    if (server.life != life) return;
    server.runs = true;
    server.services.clear();
    if (const auto config = server.files->read("/etc/skep/consul/consul.json")) {
      const Json json = Json::parse(*config);
      server.server = json.value("server", server.server);
      expect_ = json.value("bootstrap_expect", expect_);
    }
    read_state(node);
    settle();
  });
}

/// A raft that is told to go on alone takes nobody along; a server without one is new to the
/// others.
void ConsulModel::read_state(const NodeId& node) {
  const std::string folder = "/var/lib/skep/consul/";
  Server& own = servers_.at(node);
  if (own.files->read(folder + "raft/peers.json")) {
    own.files->remove(folder + "raft/peers.json");
    voters_ = {own.address};
    leader_ = {};
  }
  if (!own.files->read(folder + "node-id")) own.made = setting_.queue.now();
  own.files->write(folder + "node-id", node.value);
  own.files->write(folder + "raft/raft.db", "");
}

void ConsulModel::kill(const NodeId& node) {
  Server& one = servers_.at(node);
  ++one.life;
  if (one.runs) one.ran = setting_.queue.now();
  one.runs = false;
  settle();
}

void ConsulModel::lose_power(const NodeId& node) {
  const Server& one = servers_.at(node);
  const bool young = one.made != Tick{} && setting_.queue.now() - one.made < kSyncsItsId;
  if (young && one.files->read(kId) && setting_.chance.percent(50)) one.files->write(kId, "");
}

std::string ConsulModel::refuses(const NodeId& node) const {
  if (servers_.at(node).files->read(kId) != "") return "";
  return "==> failed to setup node ID: NodeID in /consul/data/node-id is invalid: length";
}

void ConsulModel::freeze(const NodeId& node, bool frozen) {
  Server& one = servers_.at(node);
  if (one.runs) one.ran = setting_.queue.now();
  one.runs = !frozen;
  settle();
}

Tick ConsulModel::last_ran(const NodeId& node) const {
  const Server& one = servers_.at(node);
  return one.runs ? setting_.queue.now() : one.ran;
}

bool ConsulModel::may_lead(const NodeId& node) const {
  const auto votes = [&](const Server& one) {
    return one.runs && one.server && (voters_.empty() || voters_.contains(one.address));
  };
  const auto own = servers_.find(node);
  if (own == servers_.end() || !votes(own->second)) return false;
  const auto heard =
      static_cast<std::size_t>(std::ranges::count_if(servers_, [&](const auto& entry) {
        return votes(entry.second) && links_.joined(node, entry.first);
      }));
  return voters_.empty() ? heard >= expect_ : heard * 2 > voters_.size();
}

const NodeId* ConsulModel::candidate() const {
  const auto found =
      std::ranges::find_if(servers_, [this](const auto& entry) { return may_lead(entry.first); });
  return found == servers_.end() ? nullptr : &found->first;
}

void ConsulModel::settle() {
  if (!may_lead(leader_)) leader_ = {};
  if (candidate() == nullptr) return;
  setting_.queue.after(setting_.chance.between(300ms, 4s), [this] {
    const NodeId* elected = leader_.empty() ? candidate() : &leader_;
    if (elected == nullptr) return;
    leader_ = *elected;
    for (const auto& [node, one] : servers_) {
      if (one.runs && one.server && links_.joined(leader_, node)) voters_.insert(one.address);
      // Autopilot takes off the raft whom the gossip knows as no server any more.
      if (one.runs && !one.server && node != leader_) voters_.erase(one.address);
    }
  });
}

bool ConsulModel::hears_leader(const NodeId& node) const {
  const Server& one = servers_.at(node);
  return !leader_.empty() && links_.joined(leader_, node) &&
         (!one.server || voters_.contains(one.address));
}

Answer ConsulModel::call(const NodeId& node, const agent::CallConsul& call) {
  Server& one = servers_.at(node);
  if (!one.runs) return Error{Code::Unavailable, "connection refused"};
  const std::string_view path = std::string_view(call.path).substr(0, call.path.find('?'));
  const bool led = hears_leader(node);
  const std::string leader = led ? servers_.at(leader_).address : "";
  fakes::JsonText json;
  if (path == "/v1/status/leader") return ok(json.text({}, led ? leader + ":8300" : ""));
  if (path == "/v1/agent/members") {
    json.list();
    for (const auto& [name, other] : servers_) {
      // A voter that is not heard has failed.
      const bool alive = other.runs && links_.joined(node, name);
      if (!alive && !voters_.contains(other.address)) continue;
      json.object().text("Name", name.value).text("Addr", other.address);
      json.raw("Status", alive ? "1" : "4");
      json.object("Tags").text("role", other.server || !alive ? "consul" : "node").end().end();
    }
    return ok(json);
  }
  if (path.starts_with("/v1/agent/service/register")) {
    one.services.insert(Json::parse(call.body).value("ID", ""));
    return HttpEnded{200, ""};
  }
  if (path.starts_with("/v1/agent/service/deregister/")) {
    one.services.erase(std::string(path.substr(path.rfind('/') + 1)));
    return HttpEnded{200, ""};
  }
  if (path.starts_with("/v1/agent/service/")) {
    const std::string name(path.substr(path.rfind('/') + 1));
    if (!one.services.contains(name)) return HttpEnded{404, "unknown service ID"};
    return ok(json.object().text("ID", name).text("Service", name));
  }
  if (path == "/v1/operator/raft/configuration") {
    if (!led) return no_leader();
    json.object().list("Servers");
    for (const std::string& voter : voters_) {
      json.object().text("Address", voter + ":8300").flag("Voter", true);
      json.flag("Leader", voter == leader).end();
    }
    return ok(json);
  }
  if (path == "/v1/operator/raft/peer") {
    if (!led) return no_leader();
    voters_.erase(one.address);  // nobody asks it for another
    if (leader_ == node) leader_ = {};
    settle();
    return HttpEnded{200, ""};
  }
  if (path.starts_with("/v1/kv/")) {
    if (!led) return no_leader();
    const std::string key(path);
    if (call.method == "PUT") kept_[key] = call.body;
    if (!kept_.contains(key)) return HttpEnded{404, ""};
    return HttpEnded{200, kept_[key]};
  }
  if (path == "/v1/catalog/nodes") {
    if (!led) return no_leader();
    json.list();
    for (const auto& [name, other] : servers_) {
      if (other.runs && links_.joined(leader_, name))
        json.object().text("Node", name.value).text("Address", other.address).end();
    }
    return ok(json);
  }
  constexpr std::string_view kService = "/v1/health/service/";
  if (path.starts_with(kService)) {
    if (!led) return no_leader();
    const std::string name(path.substr(kService.size()));
    json.list();
    for (const auto& [where, other] : servers_) {
      const bool heard = other.runs && links_.joined(leader_, where);
      if (heard && other.services.contains(name)) json.object().text("Node", where.value).end();
    }
    return ok(json);
  }
  if (path.starts_with("/v1/health/") || path.starts_with("/v1/catalog/")) return ok(json.list());
  return HttpEnded{404, "the model does not know " + call.path};
}

}  // namespace skep::sim
