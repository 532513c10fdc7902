#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <poll.h>
#include <sys/socket.h>

#include <atomic>
#include <thread>

#include "common/descriptor.h"
#include "common/random.h"
#include "common/reasons/health.h"
#include "coordinator/api/http/http_server.h"
#include "coordinator/api/http/metrics.h"
#include "tests/support/golden.h"
#include "tests/support/loopback_client.h"
#include "tests/support/sample_cluster.h"

namespace skep::coordinator {
namespace http_test {

using testing::HasSubstr;
using testing::Not;
using testing::StartsWith;

class HttpServerTest : public testing::Test {
 protected:
  HttpServerTest() {
    auto created = listen_http("127.0.0.1:0");
    if (created) server = std::move(*created);
  }

  std::string fetch(const std::string& bytes) {
    std::string response;
    std::atomic<bool> done = false;
    std::jthread client([&] {
      response = round_trip(bytes);
      done = true;
    });
    while (!done) {
      server->pump([](const HttpRequest& request) { return HttpResponse{.body = request.path}; });
      std::this_thread::yield();
    }
    return response;
  }

  void restart(const HttpLimits& limits) { server = listen_http("127.0.0.1:0", limits).value(); }

  Descriptor connect_and_send(const std::string& bytes) const {
    return send_to_loopback(server->endpoint(), bytes);
  }

  std::string round_trip(const std::string& bytes) const {
    const Descriptor socket = connect_and_send(bytes);
    ::shutdown(socket.get(), SHUT_WR);
    return receive_until(socket);
  }

  std::unique_ptr<HttpServer> server;
};

TEST_F(HttpServerTest, AnswersOnLoopback) {
  ASSERT_NE(server, nullptr);
  EXPECT_THAT(server->endpoint(), StartsWith("127.0.0.1:"));
  EXPECT_THAT(fetch("GET /metrics HTTP/1.1\r\n\r\n"), HasSubstr("\r\n\r\n/metrics"));
  EXPECT_THAT(fetch("HEAD /metrics HTTP/1.1\r\n\r\n"), Not(HasSubstr("\r\n\r\n/metrics")));
}

TEST_F(HttpServerTest, RejectsOtherMethods) {
  ASSERT_NE(server, nullptr);
  EXPECT_THAT(fetch("POST /down HTTP/1.1\r\n\r\n"), StartsWith("HTTP/1.1 405 "));
  EXPECT_THAT(fetch("money\r\n\r\n"), StartsWith("HTTP/1.1 400 "));
}

TEST_F(HttpServerTest, ServesOnlyCompleteRequests) {
  const std::string request = "GET /metrics?x=1 HTTP/1.1\r\nHost: a\r\n\r\n";
  for (std::size_t size = 0; size < request.size(); ++size) {
    EXPECT_THAT(fetch(request.substr(0, size)), Not(StartsWith("HTTP/1.1 200 "))) << size;
  }
  EXPECT_THAT(fetch(request), testing::EndsWith("\r\n\r\n/metrics"));
}

TEST_F(HttpServerTest, RejectsMalformedRequests) {
  for (const char* bad : {"GET\r\n\r\n", "GET /\r\n\r\n", "GET metrics HTTP/1.1\r\n\r\n",
                          "GET / HTTP/2\r\n\r\n", " / HTTP/1.1\r\n\r\n",
                          "GET /\x01 HTTP/1.1\r\n\r\n", "\r\n\r\n", "GET /a b HTTP/1.1\r\n\r\n"}) {
    EXPECT_THAT(fetch(bad), StartsWith("HTTP/1.1 400 ")) << bad;
  }
}

TEST_F(HttpServerTest, LimitsTheRequestSize) {
  const std::size_t limit = HttpLimits().request_size.count;
  std::string request = "GET / HTTP/1.1\r\n";
  while (request.size() <= limit) request += "A: b\r\n";
  EXPECT_THAT(fetch(request + "\r\n"), StartsWith("HTTP/1.1 400 "));
  EXPECT_EQ(fetch(std::string(limit + 1, 'x')), "");
}

TEST_F(HttpServerTest, IgnoresRanges) {
  std::string request = "GET /metrics HTTP/1.1\r\nRange: bytes=0-";
  while (request.size() < HttpLimits().request_size.count - 8) request += ",-";
  EXPECT_THAT(fetch(request + "\r\n\r\n"), testing::EndsWith("\r\n\r\n/metrics"));
}

TEST_F(HttpServerTest, DropsAClientThatKeepsSendingSlowly) {
  restart({.timeout = Duration(50)});
  const Descriptor slow = connect_and_send("GET /");
  int sent = 0;
  while (::send(slow.get(), "x", 1, MSG_NOSIGNAL) == 1) {
    ASSERT_LT(++sent, 2'000);
    std::this_thread::sleep_for(Duration(5));
  }
}

TEST_F(HttpServerTest, QueuesClientsBeyondTheConnectionLimit) {
  restart({.connections = 1});
  const Descriptor first = connect_and_send("GET /");
  const Descriptor second = connect_and_send("POST / HTTP/1.1\r\n\r\n");
  pollfd response{.fd = second.get(), .events = POLLIN};
  EXPECT_EQ(::poll(&response, 1, 50), 0);
  ::shutdown(first.get(), SHUT_RDWR);
  EXPECT_EQ(::poll(&response, 1, 20'000), 1);
}

TEST_F(HttpServerTest, DropsAnIdleClientWhenAnotherIsWaiting) {
  restart({.connections = 1, .timeout = Duration(60'000)});
  const Descriptor idle = connect_and_send("GET /");
  EXPECT_THAT(round_trip("POST / HTTP/1.1\r\n\r\n"), StartsWith("HTTP/1.1 405 "));
}

TEST_F(HttpServerTest, StopsWithoutWaitingForClients) {
  const Descriptor idle = connect_and_send("GET /");
  const Descriptor waiting = connect_and_send("GET / HTTP/1.1\r\n\r\n");
  ASSERT_THAT(round_trip("POST / HTTP/1.1\r\n\r\n"), StartsWith("HTTP/1.1 405 "));
  const std::string endpoint = server->endpoint();
  const Tick start = SystemClock().now().tick;
  server.reset();
  EXPECT_LT(SystemClock().now().tick - start, HttpLimits().timeout / 2);
  EXPECT_TRUE(listen_http(endpoint));
}

TEST_F(HttpServerTest, SurvivesCorruptedRequests) {
  constexpr std::uint64_t kSeed = 5;
  SCOPED_TRACE("seed " + std::to_string(kSeed));
  SeededRandom random(kSeed);
  for (int i = 0; i < 500; ++i) {
    std::string bytes = "GET /metrics HTTP/1.1\r\nHost: vega\r\n\r\n";
    for (std::uint64_t n = 1 + random.below(3); n > 0; --n) {
      bytes[random.below(bytes.size())] = static_cast<char>(random.below(256));
    }
    const std::string response = fetch(bytes);
    if (!response.starts_with("HTTP/1.1 200 ")) continue;
    const std::string path = response.substr(response.find("\r\n\r\n") + 4);
    EXPECT_THAT(path, StartsWith("/"));
    EXPECT_EQ(path.find_first_of(" \r\n\t"), std::string::npos);
  }
}

TEST_F(HttpServerTest, ReportsPortInUseAndInvalidEndpoint) {
  ASSERT_NE(server, nullptr);
  EXPECT_EQ(listen_http(server->endpoint()).error().code, Code::Unavailable);
  EXPECT_EQ(listen_http("nowhere").error().code, Code::Invalid);
}

TEST(MetricsTest, MatchesGoldenFile) {
  View view = sample::degraded();
  view.live_import = ImportView{.status = {.lag = Duration(3'000)}};
  // A former primary both follows its partner and is followed by its other replicas.
  const protocol::ReplicaProgress progress{.state = protocol::FollowState::Following,
                                           .lag = Duration(1'500)};
  const PairedReplicaView reports{.name = "deneb",
                                  .report = {.age = Duration(2'000), .progress = progress}};
  view.site = SiteView{.status = {.role = protocol::SiteRole::Replica,
                                  .leadership = {.epoch = 2, .primary = 1},
                                  .data_as_of = view.at,
                                  .progress = progress},
                       .primary = "lyra",
                       .source = "lyra",
                       .replicas = {reports}};
  golden::expect("metrics.txt",
                 render_metrics(view, {.firing_alerts = 1}, view.at + Duration(1'200)));
  EXPECT_THAT(render_metrics(std::nullopt, {}, {}),
              HasSubstr("skep_monitoring_active{cluster=\"\"} 0"));
  EXPECT_THAT(render_metrics(view, {.monitoring_failed = true}, view.at),
              HasSubstr("skep_monitoring_active{cluster=\"vega\"} 0"));
}

// The service may run before the first `skep up`, which must not trigger the alert rules.
TEST(MetricsTest, ReportsUnbootstrappedClusterAsDown) {
  View view = sample::degraded();
  view.state_uuid.clear();
  EXPECT_THAT(render_metrics(view, {}, view.at),
              HasSubstr("skep_cluster_down{cluster=\"vega\"} 1"));
}

// Rounding would hide the difference between a lagging member and the others.
TEST(MetricsTest, PrintsSeqnoWithoutRounding) {
  View view = sample::degraded();
  view.nodes[0].health->galera.last_committed = 123'456'789'012'345;
  EXPECT_THAT(render_metrics(view, {}, view.at), HasSubstr("node=\"sw1\"} 123456789012345\n"));
}

TEST(MetricsTest, AClusterThatCannotCommitIsNotServing) {
  View view = sample::healthy();
  EXPECT_THAT(render_metrics(view, {}, view.at),
              HasSubstr("skep_cluster_serving{cluster=\"vega\"} 1"));
  view.verdict.conditions.push_back(
      {.severity = Severity::Critical, .reason = Reason::CommitsStalled});
  EXPECT_THAT(render_metrics(view, {}, view.at),
              HasSubstr("skep_cluster_serving{cluster=\"vega\"} 0"));
}

TEST(MetricsTest, HasAnAvailabilityOnlyForWindowsThatWereObserved) {
  View view = sample::healthy();
  view.availability = {.day = {.observed = Duration(4'000), .unavailable = Duration(1'000)}};
  const std::string text = render_metrics(view, {}, view.at);
  EXPECT_THAT(text, HasSubstr(R"(skep_write_availability_ratio{cluster="vega",window="1d"} 0.75)"));
  EXPECT_THAT(text, Not(HasSubstr(R"(skep_write_availability_ratio{cluster="vega",window="1h"})")));
}

TEST(MetricsTest, ExportsEachConditionOnce) {
  const View view = sample::degraded();
  const std::string text = render_metrics(view, {}, view.at);
  const std::string series = R"(node="sw2",reason="AgentSilent",subject="",severity="critical"} 1)";
  EXPECT_THAT(text, HasSubstr(series));
  EXPECT_EQ(text.find(series), text.rfind(series));
  EXPECT_THAT(text, HasSubstr(R"(node="",reason="MembersMissing",subject="",severity="warning")"));
}

TEST(MetricsTest, EscapesLabelValuesFromAgents) {
  View view = sample::degraded();
  view.nodes[0].health->disk_percent = {{"a\"} 1\nskep_cluster_serving{x=\"", 7}};
  const std::string text = render_metrics(view, {}, view.at);
  EXPECT_THAT(text, HasSubstr("disk=\"a\\\"} 1\\nskep_cluster_serving{x=\\\"\"} 7"));
}

}  // namespace http_test
}  // namespace skep::coordinator
