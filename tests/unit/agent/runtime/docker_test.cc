// Tests the Docker client against a fake server on a real Unix socket.

#include "agent/runtime/executor/docker.h"

#include <gmock/gmock.h>

#include "tests/support/temp_directory.h"
#include "tests/unit/agent/runtime/unix_http.h"

namespace skep::agent::executor {
namespace docker_test {

using test::http_response;
using testing::ElementsAre;
using testing::HasSubstr;

TEST(DockerVersionTest, UsesTheDaemonsVersionUpToTheNewestKnown) {
  EXPECT_EQ(*choose_api_version("1.41"), "v1.41");
  EXPECT_EQ(*choose_api_version("1.99"), "v1.47");
  for (const char* invalid : {"", "1.", "2.0", "1.41.3", "one"}) {
    EXPECT_EQ(choose_api_version(invalid).error().code, Code::Invalid) << invalid;
  }
}

class DockerTest : public testing::Test {
 protected:
  test::TempDirectory directory;
  std::string socket = directory / "docker.sock";
  std::atomic<bool> cancel{false};
  Http http{cancel};
  Docker docker{http, socket};
};

TEST_F(DockerTest, NegotiatesOnceAndReturnsTheResponse) {
  test::UnixHttpServer engine(socket, [](const std::string& request, const std::string& body) {
    if (request == "GET /_ping") return http_response(200, "OK", "Api-Version: 1.41\r\n");
    return http_response(409, "{\"message\":\"in use\"}" + body);
  });

  const auto first = docker.call({"POST", "/containers/create?name=consul", "{\"a\":1}"});
  const auto second = docker.call({"DELETE", "/containers/consul"});

  ASSERT_TRUE(first) << first.error().message;
  EXPECT_EQ(first->status, 409);
  EXPECT_THAT(first->body,
              testing::ContainsRegex(R"(in use.*"Hard":[0-9]+,"Name":"nofile".*"a":1)"));
  ASSERT_TRUE(second) << second.error().message;
  EXPECT_THAT(engine.requests(),
              ElementsAre("GET /_ping", "POST /v1.41/containers/create?name=consul",
                          "DELETE /v1.41/containers/consul"));
}

TEST_F(DockerTest, SendsAPostWithoutABody) {
  test::UnixHttpServer engine(socket, [](const std::string& request, const std::string&) {
    if (request == "GET /_ping") return http_response(200, "OK", "Api-Version: 1.41\r\n");
    return http_response(204, "");
  });

  EXPECT_EQ(docker.call({"POST", "/containers/consul/start"})->status, 204);
  EXPECT_EQ(engine.requests().back(), "POST /v1.41/containers/consul/start");
}

TEST_F(DockerTest, RenegotiatesAfterTheDaemonWasUnreachable) {
  const auto handler = [](const std::string& request, const std::string&) {
    return request == "GET /_ping" ? http_response(200, "OK", "Api-Version: 1.41\r\n")
                                   : http_response(200, "{}");
  };
  {
    test::UnixHttpServer engine(socket, handler);
    ASSERT_TRUE(docker.call({"GET", "/info"}));
  }
  ::unlink(socket.c_str());
  const auto unreachable = docker.call({"GET", "/info"});
  ASSERT_FALSE(unreachable);
  EXPECT_EQ(unreachable.error().code, Code::Unavailable);

  test::UnixHttpServer engine(socket, handler);
  ASSERT_TRUE(docker.call({"GET", "/info"}));
  EXPECT_EQ(engine.requests().front(), "GET /_ping");
}

TEST_F(DockerTest, TimesOutOnAnIncompleteResponse) {
  test::UnixHttpServer engine(socket, [](const std::string& request, const std::string&) {
    return request == "GET /_ping"
               ? http_response(200, "OK", "Api-Version: 1.41\r\n")
               : std::string("HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\nhalf");
  });

  const auto result = docker.call({"GET", "/info", "", Duration{200}});

  ASSERT_FALSE(result);
  EXPECT_EQ(result.error().code, Code::TimedOut);
  EXPECT_THAT(result.error().message, HasSubstr("docker: GET http://docker/v1.41/info"));
}

TEST_F(DockerTest, AbortsWhenCancelled) {
  test::UnixHttpServer engine(socket, [this](const std::string& request, const std::string&) {
    if (request == "GET /_ping") return http_response(200, "OK", "Api-Version: 1.41\r\n");
    cancel = true;
    return std::string("HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\nhalf");
  });

  const auto result = docker.call({"POST", "/images/create", "", Duration{60'000}});

  ASSERT_FALSE(result);
  EXPECT_EQ(result.error().code, Code::Unavailable);
}

TEST_F(DockerTest, KeepsOnlyTheStartAndEndOfAStream) {
  test::UnixHttpServer engine(socket, [](const std::string& request, const std::string&) {
    if (request == "GET /_ping") return http_response(200, "OK", "Api-Version: 1.41\r\n");
    return test::http_stream("first\n" + std::string(300'000, '.') + "\nlast\n");
  });
  CallDocker pull{"POST", "/images/create?fromImage=x"};
  pull.idle_timeout = Duration{5'000};

  const auto result = docker.call(pull);

  ASSERT_TRUE(result) << result.error().message;
  EXPECT_LT(result->body.size(), 70'000U);
  EXPECT_THAT(result->body, testing::StartsWith("first\n"));
  EXPECT_THAT(result->body, testing::EndsWith("\nlast\n"));
}

TEST_F(DockerTest, RejectsAnOversizedResponse) {
  test::UnixHttpServer engine(socket, [](const std::string& request, const std::string&) {
    if (request == "GET /_ping") return http_response(200, "OK", "Api-Version: 1.41\r\n");
    return test::http_stream(std::string(9U << 20U, 'x'));
  });

  EXPECT_EQ(docker.call({"GET", "/info"}).error().code, Code::Invalid);
}

}  // namespace docker_test
}  // namespace skep::agent::executor
