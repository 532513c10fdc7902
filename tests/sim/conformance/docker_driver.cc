// Runs `docker` scenarios against a swarm of three FakeDocker daemons, through their API.

#include <map>
#include <memory>
#include <nlohmann/json.hpp>

#include "tests/fakes/fake_docker.h"
#include "tests/sim/conformance/driver.h"

namespace skep::sim {
namespace {

using Json = nlohmann::json;
using fakes::FakeDocker;

class DockerDriver : public Driver {
 public:
  DockerDriver() {
    for (const char* id : {"1", "2", "3"}) {
      const std::string address = std::string("10.77.0.1") + id;
      auto& engine = engines_[id] = std::make_unique<FakeDocker>(swarm_, id, address);
      engine->images.insert("probe");
      engine->start_daemon("");
      const bool first = id == std::string("1");
      call(id, "POST", first ? "/swarm/init" : "/swarm/join",
           {{"AdvertiseAddr", address}, {"JoinToken", swarm_.token()}});
    }
    call("1", "POST", "/networks/create",
         {{"Name", "trial"}, {"IPAM", {{"Config", {{{"Subnet", "10.79.0.0/24"}}}}}}});
  }

  Result<void> perform(const Step& step) override {
    const auto& arguments = step.arguments;
    if (step.verb == "run" || step.verb == "create") {
      create(arguments.at(0), arguments.at(1), step.verb == "run" ? arguments.at(2) : "no",
             step.verb == "run" ? "host" : "trial");
      if (step.verb == "run") start(arguments.at(0), arguments.at(1));
      return {};
    }
    if (step.verb == "disconnect") {
      call(arguments.at(0), "POST", "/networks/trial/disconnect",
           {{"Container", arguments.at(1)}, {"Force", true}});
      return {};
    }
    const bool stops = step.verb == "engine-stop" || step.verb == "engine-restart";
    const bool starts = step.verb == "engine-start" || step.verb == "engine-restart";
    if (!stops && !starts) return Error{Code::Invalid, "unknown action"};
    for (const std::string& id : arguments) {
      if (stops) engines_.at(id)->stop_daemon();
      if (starts) engines_.at(id)->start_daemon("");
    }
    return {};
  }

  Result<std::string> observe(const Step& step, const std::string& id) override {
    if (step.verb == "see") {
      const auto nodes = call(id, "GET", "/nodes", {});
      return std::string(nodes.status == 0 ? "down" : nodes.status == 200 ? "leader" : "no leader");
    }
    if (step.verb == "container") {
      const auto found = call(id, "GET", "/containers/" + step.arguments.at(1) + "/json", {});
      if (found.status != 200) return std::string("none");
      return std::string(Json::parse(found.body).at("State").at("Status"));
    }
    if (step.verb == "starts") return start(id, step.arguments.at(1));
    return Error{Code::Invalid, "unknown expectation"};
  }

 private:
  agent::HttpResult call(const std::string& id, const std::string& method, const std::string& path,
                         const Json& body) {
    const auto result = engines_.at(id)->handle(
        agent::CallDocker{.method = method, .path = path, .body = body.dump()});
    const auto* response = result ? std::get_if<agent::HttpResult>(&*result) : nullptr;
    return response == nullptr ? agent::HttpResult{} : *response;
  }

  void create(const std::string& id, const std::string& name, const std::string& policy,
              const std::string& network) {
    Json body{{"Image", "probe"},
              {"HostConfig", {{"NetworkMode", network}, {"RestartPolicy", {{"Name", policy}}}}}};
    if (network != "host") {
      body["NetworkingConfig"]["EndpointsConfig"][network]["IPAMConfig"]["IPv4Address"] =
          "10.79.0.5" + id;
    }
    call(id, "POST", "/containers/create?name=" + name, body);
  }

  std::string start(const std::string& id, const std::string& name) {
    const auto started = call(id, "POST", "/containers/" + name + "/start", {});
    if (started.status < 300) return "running";
    return Json::parse(started.body).at("message");
  }

  fakes::FakeSwarm swarm_;
  std::map<std::string, std::unique_ptr<FakeDocker>> engines_;
};

}  // namespace

std::unique_ptr<Driver> make_docker_driver() {
  return std::make_unique<DockerDriver>();
}

}  // namespace skep::sim
