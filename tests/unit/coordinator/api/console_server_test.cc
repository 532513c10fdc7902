// Tests the console's server over loopback.

#include "coordinator/api/console/console_server.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <nlohmann/json.hpp>
#include <thread>

#include "common/reasons/certificates.h"
#include "coordinator/api/console/token.h"
#include "tests/support/loopback_client.h"
#include "tests/support/test_certificates.h"

namespace skep::coordinator {
namespace console_server_test {

using testing::AllOf;
using testing::EndsWith;
using testing::HasSubstr;
using testing::Not;
using testing::StartsWith;

constexpr Asset kAssets[]{{"/index.html", "text/html", "<p>page"}};

class ConsoleServerTest : public testing::Test {
 protected:
  ConsoleServerTest() {
    EXPECT_TRUE(ensure_console_token(directory.path()));
    publish("vega");
  }

  void publish(const std::string& cluster) {
    feed.publish("status", [cluster] { return Json{{"cluster", cluster}}; });
  }
  std::string token() const { return read_console_token(directory.path()).value().reveal(); }
  Descriptor open(const std::string& path, const std::string& bearer) const {
    const std::string header = bearer.empty() ? "" : "Authorization: Bearer " + bearer + "\r\n";
    return send_to_loopback(server->endpoint(), "GET " + path + " HTTP/1.1\r\n" + header + "\r\n");
  }
  std::string get(const std::string& path, const std::string& bearer = "") const {
    return receive_until(open(path, bearer));
  }

  test::TempDirectory directory;
  ConsoleFeed feed;
  ConsoleSite site{kAssets, feed, directory.path()};
  std::unique_ptr<HttpListener> server = serve_console("127.0.0.1:0", site).value();
};

TEST_F(ConsoleServerTest, ServesOnlyAssetsWithoutAToken) {
  EXPECT_THAT(get("/"), AllOf(HasSubstr("Policy: default-src 'none';"), EndsWith("<p>page")));
  for (const char* path : {"/console.token", "/../console.token", "//api/status", "/api"})
    EXPECT_THAT(get(path), StartsWith("HTTP/1.1 404 ")) << path;
}

TEST_F(ConsoleServerTest, RequiresTheExactTokenInTheHeader) {
  const auto refused = AllOf(StartsWith("HTTP/1.1 401 "), Not(HasSubstr("vega")));
  for (const char* path : {"/api/status", "/%61pi/status", "/api/stream", "/api/unknown"}) {
    for (const auto& wrong :
         {std::string(), token().substr(0, 31), token() + "x", std::string(32, 'x')})
      EXPECT_THAT(get(path, wrong), refused) << path;
  }
  EXPECT_THAT(get("/api/status?token=" + token()), refused);
  EXPECT_THAT(get("/api/status", token()), EndsWith("{\"cluster\":\"vega\"}\n"));
  EXPECT_THAT(get("/api/unknown", token()), StartsWith("HTTP/1.1 404 "));
}

TEST_F(ConsoleServerTest, KeepsItsTokenPrivateAndNeverAcceptsAnEmptyOne) {
  const std::string first = token();
  ASSERT_TRUE(ensure_console_token(directory.path()));
  EXPECT_EQ(token(), first);
  const std::string file = directory / "console.token";
  EXPECT_EQ(std::filesystem::status(file).permissions(), std::filesystem::perms{0600});
  ASSERT_TRUE(replace_file(file, ""));
  EXPECT_FALSE(has_console_token(directory.path(), Secret("Bearer ")));
}

TEST_F(ConsoleServerTest, StreamsChangesUntilTheTokenIsReplaced) {
  const std::string old = token();
  const Descriptor stream = open("/api/stream", old);
  EXPECT_THAT(receive_until(stream, "event: source"),
              HasSubstr("event: status\ndata: {\"cluster\":\"vega\"}\n\n"));
  publish("lyra");
  EXPECT_THAT(receive_until(stream, "lyra"), HasSubstr("lyra"));
  ASSERT_TRUE(replace_console_token(directory.path()));
  EXPECT_THAT(receive_until(stream), EndsWith("0\r\n\r\n"));
  EXPECT_THAT(get("/api/status", old), StartsWith("HTTP/1.1 401 "));
}

TEST_F(ConsoleServerTest, LimitsStreamsAndReusesThePlaceOfAClosedOne) {
  std::vector<Descriptor> streams;
  const auto add_stream = [&] {
    streams.push_back(open("/api/stream", token()));
    return receive_until(streams.back(), "event: source").starts_with("HTTP/1.1 200 ");
  };
  while (streams.size() < kMaxConsoleStreams) ASSERT_TRUE(add_stream());
  EXPECT_THAT(get("/api/stream", token()), StartsWith("HTTP/1.1 503 "));
  EXPECT_THAT(get("/api/status", token()), HasSubstr("vega"));
  streams.clear();
  while (!add_stream()) {
    ASSERT_LT(streams.size(), 200U);
    std::this_thread::sleep_for(Duration(100));
  }
}

TEST_F(ConsoleServerTest, AClientThatDoesNotReadDelaysNothing) {
  publish(std::string(mib(6).count, 'x'));  // More than the sockets can buffer.
  const Descriptor stalled = open("/api/stream", token());
  ASSERT_THAT(receive_until(stalled, "xxx"), HasSubstr("xxx"));
  const Tick start = SystemClock().now().tick;
  publish("lyra");
  EXPECT_THAT(get("/api/status", token()), HasSubstr("lyra"));
  server.reset();
  EXPECT_LT(SystemClock().now().tick - start, HttpLimits().timeout / 2);
}

// cpp-httplib 0.11 matches this header with a recursive regular expression.
TEST_F(ConsoleServerTest, SurvivesLongRangeHeaders) {
  for (const std::size_t size : {8'180U, 30'000U}) {
    for (const char* piece : {"0", ",-", ",0-0"}) {
      std::string header = "Range: bytes=0-";
      while (header.size() < size) header += piece;
      const std::string request = "GET / HTTP/1.1\r\n" + header + "\r\n\r\n";
      EXPECT_THAT(receive_until(send_to_loopback(server->endpoint(), request)), StartsWith("HTTP"));
    }
  }
}

TEST_F(ConsoleServerTest, RefusesOtherAddressesWithoutTls) {
  EXPECT_THAT(serve_console("0.0.0.0:0", site).error().message, HasSubstr("needs TLS"));
}

TEST_F(ConsoleServerTest, ServesOnlyTlsWithACertificate) {
  const x509::Identity identity = test::self_signed();
  const auto tls = make_tls_context(Secret(identity.certificate + identity.key.reveal()));
  server = serve_console("127.0.0.1:0", site, tls.value()).value();
  EXPECT_THAT(get("/api/status", token()), Not(HasSubstr("HTTP")));
  ASSERT_TRUE(replace_file(directory / "ca", identity.certificate));
  const auto client = skep::run(
      {.argv = {"openssl", "s_client", "-quiet", "-verify_return_error", "-CAfile",
                directory / "ca", "-connect", server->endpoint()},
       .input = "GET /api/status HTTP/1.1\r\nAuthorization: Bearer " + token() + "\r\n\r\n"});
  EXPECT_THAT(client.value().out, HasSubstr("vega"));
}

TEST(TlsContextTest, RejectsIncompleteAndMismatchedFiles) {
  const x509::Identity identity = test::self_signed();
  const auto reason = [](const std::string& pem) {
    return make_tls_context(Secret(pem)).error().reason;
  };
  EXPECT_EQ(reason(identity.certificate), Reason::CertificateUnreadable);
  EXPECT_EQ(reason(identity.key.reveal()), Reason::CertificateUnreadable);
  EXPECT_EQ(reason(identity.certificate + test::self_signed().key.reveal()),
            Reason::CertificateKeyMismatch);
}

}  // namespace console_server_test

}  // namespace skep::coordinator
