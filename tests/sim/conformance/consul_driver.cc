// Runs `consul` scenarios against ConsulModel, through its HTTP API.

#include <map>
#include <nlohmann/json.hpp>

#include "tests/sim/conformance/driver.h"
#include "tests/sim/models/consul_model.h"
#include "tests/sim/models/host_model.h"

namespace skep::sim {
namespace {

using Json = nlohmann::json;

class ConsulDriver : public Driver {
 public:
  explicit ConsulDriver(Environment& env) : model_(env, links_, 3) {
    for (const char* id : {"1", "2", "3"}) {
      auto& host =
          hosts_.try_emplace(id, NodeId(id), HostKind::Container, SpareDisk::Empty).first->second;
      model_.add(NodeId(id), address(id), host.files(), true);
    }
  }

  Result<void> perform(const Step& step) override {
    if (step.verb == "put") {
      (void)model_.call(NodeId(step.arguments.at(0)),
                        {.method = "PUT", .path = "/v1/kv/trial", .body = step.arguments.at(1)});
      return {};
    }
    for (const std::string& argument : step.arguments) {
      for (const std::string& id : resolve(argument)) {
        if (step.verb == "start") {
          model_.start(NodeId(id));
        } else if (step.verb == "kill") {
          killed_ = id;
          model_.kill(NodeId(id));
        } else if (step.verb == "resign") {
          (void)model_.call(NodeId(id), {.method = "DELETE", .path = "/v1/operator/raft/peer"});
          killed_ = id;
          model_.kill(NodeId(id));
        } else if (step.verb == "recover") {
          hosts_.at(id).files().write("/var/lib/skep/consul/raft/peers.json", "[]");
        } else {
          return Error{Code::Invalid, "unknown action"};
        }
      }
    }
    return {};
  }

  Result<std::string> observe(const Step& step, const std::string& id) override {
    if (step.verb == "see") return state(id);
    if (step.verb == "voters") return std::to_string(voters(id));
    if (step.verb == "get") return get(id, "/v1/kv/trial");
    return Error{Code::Invalid, "unknown expectation"};
  }

  std::vector<std::string> resolve(const std::string& argument) const override {
    if (argument == "killed") return {killed_};
    if (argument != "leader" && argument != "others") return {argument};
    std::vector<std::string> found;
    for (const auto& [id, host] : hosts_) {
      if (argument == "leader" ? address(id) == leader() : id != killed_) found.push_back(id);
    }
    return found;
  }

 private:
  static std::string address(const std::string& id) { return "10.77.0.1" + id; }

  std::string get(const std::string& id, const std::string& path) const {
    const auto result = model_.call(NodeId(id), {.method = "GET", .path = path});
    const auto* response = result ? std::get_if<agent::HttpResult>(&*result) : nullptr;
    return response != nullptr && response->status == 200 ? response->body : "";
  }

  std::string leader() const {
    for (const auto& [id, host] : hosts_) {
      const std::string body = get(id, "/v1/status/leader");
      if (body.size() > 2) return body.substr(1, body.find(':') - 1);
    }
    return "";
  }

  std::string state(const std::string& id) const {
    const std::string body = get(id, "/v1/status/leader");
    if (body.empty()) return "down";
    return body == "\"\"" ? "no leader" : "leader";
  }

  std::size_t voters(const std::string& id) const {
    const std::string body = get(id, "/v1/operator/raft/configuration");
    return body.empty() ? 0 : Json::parse(body).at("Servers").size();
  }

  std::map<std::string, HostModel> hosts_;
  Links links_;
  mutable ConsulModel model_;  // call() is not const, even for a GET.
  std::string killed_;
};

}  // namespace

std::unique_ptr<Driver> make_consul_driver(Environment& env) {
  return std::make_unique<ConsulDriver>(env);
}

}  // namespace skep::sim
