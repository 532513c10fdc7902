#include "agent/clients/docker.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "agent/effects/results.h"

namespace skep::agent::docker {
namespace docker_test {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

EffectResult response(std::string body, int status = 200) {
  return HttpResult{.status = status, .body = std::move(body)};
}

TEST(DockerTest, BuildsCreateRequestWithAddressMountsAndPorts) {
  const ContainerSpec spec{
      .image = "skep/mariadb:1",
      .entrypoint = {"/skep/start"},
      .mounts = {{.source = "/opt/mysql", .target = "/var/lib/mysql"}},
      .network = "mariadb",
      .address = "10.78.0.11",
      .published = {{.container_port = 3306, .address = "10.77.0.11", .port = 3306}},
      .stop_seconds = 600,
      .labels = {{"skep.config", "abc"}}};
  EXPECT_EQ(create_body(spec),
            R"({"Entrypoint":["/skep/start"],"ExposedPorts":{"3306/tcp":{}},"HostConfig":)"
            R"({"CapDrop":["ALL"],)"
            R"("Mounts":[{"ReadOnly":false,"Source":"/opt/mysql","Target":"/var/lib/mysql",)"
            R"("Type":"bind"}],"NetworkMode":"mariadb","PortBindings":{"3306/tcp":[{"HostIp":)"
            R"("10.77.0.11","HostPort":"3306"}]},"RestartPolicy":{"Name":"no"},)"
            R"("SecurityOpt":["no-new-privileges","label=disable"]},"Image":)"
            R"("skep/mariadb:1","Labels":{"skep.config":"abc"},"NetworkingConfig":)"
            R"({"EndpointsConfig":{"mariadb":{"IPAMConfig":{"IPv4Address":"10.78.0.11"}}}},)"
            R"("StopTimeout":600,"User":"0:0"})");
}

TEST(DockerTest, ParsesContainer) {
  const auto container = read_container(
      response(R"({"Id":"1","State":{"Status":"exited","ExitCode":64,"Error":"",)"
               R"("StartedAt":"2026-11-24T02:23:21.5Z","FinishedAt":"0001-01-01T00:00:00Z"},)"
               R"("Config":{"Image":"a:1","Labels":{"skep.config":"abc"}}})"));
  ASSERT_TRUE(container && *container);
  EXPECT_EQ((*container)->exit_code, 64);
  EXPECT_EQ((*container)->config(), "abc");
  EXPECT_EQ((*container)->started_at, "2026-11-24T02:23:21.5Z");
  EXPECT_EQ((*container)->finished_at, "");
}

TEST(DockerTest, MissingContainerIsNotAnError) {
  const auto container = read_container(response(R"({"message":"No such container"})", 404));
  ASSERT_TRUE(container);
  EXPECT_FALSE(container->has_value());
}

TEST(DockerTest, RejectsMalformedResponses) {
  for (const char* garbage : {"", "null", "[]", "{\"State\":7}", "{\"State\":{\"Status\":1}}"}) {
    const auto container = read_container(response(garbage));
    ASSERT_FALSE(container) << garbage;
    EXPECT_EQ(container.error().code, Code::Corrupt) << garbage;
    EXPECT_TRUE(!read_info(response(garbage)) || read_info(response(garbage))->version.empty());
    EXPECT_TRUE(!read_networks(response(garbage)) || read_networks(response(garbage))->empty());
  }
}

TEST(DockerTest, TreatsSwarmErrorWithoutMessageAsActive) {
  const auto state = [](const std::string& swarm) {
    return read_info(response(R"({"ServerVersion":"20.10.24","Swarm":)" + swarm + "}"))
        ->swarm_state;
  };
  EXPECT_EQ(state(R"({"NodeID":"5hs0","NodeAddr":"10.1.0.13","LocalNodeState":"error",)"
                  R"("ControlAvailable":true,"Error":""})"),
            "active");
  EXPECT_EQ(state(R"({"NodeID":"5hs0","LocalNodeState":"error","Error":"no space left"})"),
            "error");
  EXPECT_EQ(state(R"({"NodeID":"5hs0","LocalNodeState":"error","Error":""})"), "error");
  EXPECT_EQ(state(R"({"NodeAddr":"10.1.0.13","LocalNodeState":"error","Error":""})"), "error");
}

TEST(DockerTest, ReadsFramedLogSinceStart) {
  const std::string old = "2026-11-24T02:23:20.900000000Z ready for connections\n";
  const std::string recent = "2026-11-24T02:23:21.500000001Z starts\n";
  std::string body{"\x01\0\0\0\0\0\0", 7};
  body += static_cast<char>(old.size());
  body += old + std::string{"\x02\0\0\0\0\0\0", 7};
  body += static_cast<char>(recent.size());
  body += recent;
  EXPECT_THAT(*read_log(response(body)), ElementsAre("ready for connections", "starts"));
  EXPECT_THAT(*read_log(response(body), "2026-11-24T02:23:21.5Z"), ElementsAre("starts"));
  EXPECT_THAT(*read_log(response("", 404)), IsEmpty());
}

TEST(DockerTest, SelectsLinesOfCurrentRunAfterClockIsSetBack) {
  const std::string before = "2026-11-24T02:00:00Z Reversing history\n";
  const std::string starts = "2026-11-24T03:00:01Z starts\n";
  const std::string set_back = "2026-11-23T03:30:00Z Synced\n";
  EXPECT_THAT(*read_log(response(before + starts + set_back), "2026-11-24T03:00:00Z"),
              ElementsAre("starts", "Synced"));
  const std::string again = "2026-11-23T04:00:01Z starts again\n";
  EXPECT_THAT(*read_log(response(before + starts + set_back + again), "2026-11-23T04:00:00Z"),
              ElementsAre("starts again"));
  // The clock is set back by two seconds, then passes the start time again.
  const std::string small_step =
      "2026-11-24T02:59:59Z Reversing history\n2026-11-24T03:00:02Z ends\n";
  EXPECT_THAT(*read_log(response(before + starts + small_step), "2026-11-24T03:00:00Z"),
              ElementsAre("starts", "Reversing history", "ends"));
}

TEST(DockerTest, ReadsTruncatedLogFrame) {
  std::string body{"\x01\0\0\0\0\0\x0f\xff", 8};
  EXPECT_THAT(*read_log(response(body + "half")), ElementsAre("half"));
}

TEST(DockerTest, SubtractsTimestampsAcrossTimeZones) {
  EXPECT_EQ(seconds_between("2026-11-24T23:59:50.9Z", "2026-11-25T00:00:20.123456789Z"), 30);
  EXPECT_EQ(seconds_between("", "2026-11-25T00:00:20Z"), std::nullopt);
  // GET /info uses the host's time zone: here New York and Kolkata.
  EXPECT_EQ(seconds_between("2026-11-25T00:00:20.1Z", "2026-11-24T19:00:50.123456789-05:00"), 30);
  EXPECT_EQ(seconds_between("2026-11-25T00:00:20.1Z", "2026-11-25T05:30:50+05:30"), 30);
}

TEST(DockerTest, SplitsAndEncodesImageReferences) {
  using Split = std::pair<std::string, std::string>;
  EXPECT_EQ(name_and_tag("10.77.0.1:5000/skep/mariadb:10.11"),
            Split("10.77.0.1:5000/skep/mariadb", "10.11"));
  EXPECT_EQ(name_and_tag("10.77.0.1:5000/skep/mariadb"),
            Split("10.77.0.1:5000/skep/mariadb", "latest"));
  EXPECT_EQ(name_and_tag("mariadb@sha256:12"), Split("mariadb@sha256:12", ""));
  EXPECT_EQ(url_encode("10.77.0.1:5000/a"), "10.77.0.1%3A5000%2Fa");
}

TEST(DockerTest, ExtractsMessageFromErrorResponse) {
  EXPECT_EQ(docker_error_message("{\"message\":\"manifest for a/b:c not found\"}\n"),
            "manifest for a/b:c not found");
  EXPECT_EQ(docker_error_message(R"({"message":"no \"x\" here\nat all"})"),
            R"(no "x" here at all)");
  EXPECT_EQ(docker_error_message("{\"message\":\"cut"), "{\"message\":\"cut");
  EXPECT_EQ(docker_error_message(R"({"message":"\"})"), R"(")");
  EXPECT_EQ(docker_error_message("404 page not found\n"), "404 page not found");
  EXPECT_EQ(docker_error_message(""), "");
}

TEST(DockerTest, RecognizesNetworkErrors) {
  EXPECT_TRUE(has_network_error({.status = "created", .error = "network mariadb not found"}));
  EXPECT_TRUE(
      has_network_error({.status = "created",
                         .error = "endpoint with name db-sw1 already exists in network mariadb"}));
  EXPECT_FALSE(has_network_error({.status = "exited", .error = ""}));
  EXPECT_FALSE(has_network_error({.status = "created", .error = "no such file: /skep/start"}));
}

}  // namespace docker_test
}  // namespace skep::agent::docker
