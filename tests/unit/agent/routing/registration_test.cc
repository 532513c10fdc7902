#include <gmock/gmock.h>

#include <nlohmann/json.hpp>

#include "agent/clients/docker.h"
#include "agent/registration/registrar.h"
#include "common/strings.h"

namespace skep::agent::registration {
namespace registration_test {

using nlohmann::json;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

class RegistrationTest : public testing::Test {
 protected:
  RegistrationTest() {
    spec.target_stage = protocol::Stage::Serving;
    spec.consul.register_containers = true;
  }

  /// Publishes each port 8000 higher, for IPv4 and IPv6.
  json& start(const std::string& name, const std::vector<int>& ports,
              const std::vector<std::string>& environment = {}) {
    json& container = containers[name];
    container = {{"Id", name}, {"Names", json::array({"/" + name})}, {"State", "running"}};
    container["Config"] = {{"Image", "registry:5000/shop/web:1.2"}, {"Env", environment}};
    for (const int port : ports) {
      for (const char* address : {"0.0.0.0", "::"}) {
        container["Ports"].push_back(
            {{"IP", address}, {"PrivatePort", port}, {"PublicPort", port + 8000}, {"Type", "tcp"}});
      }
    }
    registrar.on_docker_event(now);
    return container;
  }

  /// Returns Consul's services after `time`, such as "web:8080,tag".
  std::string run(Duration time = 1s) {
    registrar.set_spec(spec, now);
    for (const Tick end = now + time; now < end; now += 50ms) {
      while (const auto effect = registrar.next(now)) {
        const auto* call = std::get_if<CallConsul>(&*effect);
        registrar.on_result(call != nullptr ? answer(*call) : answer(std::get<CallDocker>(*effect)),
                            now);
      }
    }
    std::vector<std::string> all;
    for (const json& service : services) {
      all.push_back(service["Name"].get<std::string>() + ":" + service["Port"].dump());
      for (const json& tag : service["Tags"]) all.back() += "," + tag.get<std::string>();
    }
    return join(all, " ");
  }

  EffectResult answer(const CallDocker& call) {
    if (docker_down) return Error{Code::Unavailable, "refused"};
    if (contains(call.path, "stuck")) return Error{Code::TimedOut, "timed out"};
    json list = json::array();
    for (const auto& [name, container] : containers) {
      if (call.path == "/containers/" + name + "/json") return HttpResult{200, container.dump()};
      list.push_back(container);
    }
    return HttpResult{200, list.dump()};
  }

  EffectResult answer(const CallConsul& call) {
    if (call.method == "GET") return HttpResult{200, services.dump()};
    if (denies) return HttpResult{403, "Permission denied"};
    write_tokens.push_back(call.token.reveal());
    if (call.body.empty()) {
      std::erase_if(services.get_ref<json::object_t&>(), [&](const auto& entry) {
        return call.path.ends_with("/" + docker::url_encode(entry.first));
      });
    } else {
      const json service = json::parse(call.body);
      services[service["ID"].get<std::string>()] = service;
    }
    return HttpResult{200, ""};
  }

  protocol::NodeSpec spec;
  Registrar registrar;
  Tick now{1h};
  std::map<std::string, json> containers;
  json services = json::object();
  std::vector<std::string> write_tokens;
  bool docker_down = false;
  bool denies = false;
};

TEST_F(RegistrationTest, FollowsRegistratorsConventions) {
  start("a", {80});
  start("b", {80, 81, 82},
        {"SERVICE_NAME=shop", "SERVICE_TAGS=x, y", "SERVICE_81_NAME=admin", "SERVICE_81_TAGS=z",
         "SERVICE_82_IGNORE=1"});
  start("c", {83}, {"SERVICE_NAME=variable"})["Config"]["Labels"]["SERVICE_NAME"] = "label";
  start("d", {53})["Ports"][0]["Type"] = "udp";
  EXPECT_EQ(run(), "web:8080 shop-80:8080,x,y admin:8081,z label:8083 web:8053,udp");
}

TEST_F(RegistrationTest, SkipsWhatOthersCannotOrShouldNotUse) {
  start("ignored", {80}, {"SERVICE_IGNORE=true"});
  start("local", {80})["Ports"][0]["IP"] = "127.0.0.1";
  start("paused", {80})["State"] = "paused";
  start("db-sw1", {3306})["Labels"]["skep.config"] = "1";
  start("unpublished", {});
  EXPECT_EQ(run(), "");
  EXPECT_THAT(registrar.problems(), IsEmpty());
}

TEST_F(RegistrationTest, RejectsReservedAndInvalidNamesWithoutQuotingThem) {
  for (const std::string name : {"MariaDB", "consul", "galera", "writer.mariadb", "s3cret!"}) {
    containers.clear();
    start(docker::fingerprint(name), {80}, {"SERVICE_NAME=" + name});
    start("good", {81});
    EXPECT_EQ(run(), "web:8081");
    EXPECT_THAT(registrar.problems(), ElementsAre(testing::Not(HasSubstr(to_lower(name)))));
  }
}

TEST_F(RegistrationTest, AStuckContainerDoesNotBlockTheOthers) {
  start("a", {80});
  start("stuck", {81});
  EXPECT_EQ(run(), "web:8080");
}

TEST_F(RegistrationTest, NoticesAnExitThatDockerListsLate) {
  start("a", {80});
  run(100s);
  registrar.on_docker_event(now);
  EXPECT_EQ(run(2s), "web:8080");
  containers.clear();
  EXPECT_EQ(run(3s), "");
}

TEST_F(RegistrationTest, LimitsTheNumberOfServices) {
  for (int i = 0; i < 270; ++i) start(std::to_string(i), {i + 1});
  run();
  EXPECT_EQ(services.size(), kMaxServices);
  EXPECT_EQ(registrar.problems().size(), 8U);
}

TEST_F(RegistrationTest, ConvergesWithoutEvents) {
  start("a", {80});
  run();
  services.clear();
  EXPECT_EQ(run(31s), "web:8080");
  containers.clear();
  docker_down = true;
  EXPECT_EQ(run(60s), "web:8080");
  docker_down = false;
  EXPECT_EQ(run(9s), "");
}

TEST_F(RegistrationTest, RemovesOnlyItsOwnServicesWhenTurnedOff) {
  services["container:x"] = {{"Name", "foreign"}, {"Port", 1}, {"Tags", json::array()}};
  start("a", {80});
  EXPECT_EQ(run(), "web:8080 foreign:1");
  registrar = Registrar();
  spec.consul.register_containers = false;
  EXPECT_EQ(run(), "foreign:1");
  EXPECT_FALSE(registrar.due());
}

TEST_F(RegistrationTest, RegistersAgainOnlyForANewToken) {
  spec.consul.acl = {1, Secret("old")};
  start("a", {80});
  run(90s);
  spec.consul.acl = {2, Secret("new")};
  run();
  EXPECT_THAT(write_tokens, ElementsAre("old", "new"));
}

TEST_F(RegistrationTest, ReportsOnlyALastingRefusal) {
  denies = true;
  start("a", {80});
  run(20s);
  EXPECT_THAT(registrar.problems(), IsEmpty());
  run(20s);
  EXPECT_THAT(registrar.problems(), ElementsAre(HasSubstr("403")));
  denies = false;
  EXPECT_EQ(run(9s), "web:8080");
  EXPECT_THAT(registrar.problems(), IsEmpty());
}

}  // namespace registration_test
}  // namespace skep::agent::registration
