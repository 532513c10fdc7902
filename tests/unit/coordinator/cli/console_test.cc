// Tests the console's settings and documents.

#include "coordinator/service/console/console.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

#include "common/reasons/backup.h"
#include "common/reasons/health.h"
#include "coordinator/alerts/problem.h"
#include "coordinator/embedded/embedded_coordinator.h"
#include "coordinator/inputs/console_certificate.h"
#include "coordinator/providers/registry.h"
#include "coordinator/render/status/problems.h"
#include "tests/support/golden.h"
#include "tests/support/loopback_client.h"
#include "tests/support/sample_cluster.h"
#include "tests/support/test_certificates.h"

namespace skep::coordinator {
namespace console_test {

using testing::HasSubstr;
using testing::StartsWith;

class ConsoleTest : public testing::Test {
 protected:
  ConsoleTest() { EXPECT_TRUE(console.listen({"127.0.0.1:0"})); }

  std::string link() const { return console.link().value().reveal(); }
  std::string endpoint() const { return std::string(text_between(link(), "://", "/")); }
  void show(const View& view) {
    console.update(context, view, [this](std::size_t) { return events; });
  }
  Json get(const std::string& name) const {
    const std::string request = "GET /api/" + name + " HTTP/1.1\r\nAuthorization: Bearer " +
                                link().substr(link().find('=') + 1) + "\r\n\r\n";
    const std::string response = receive_until(send_to_loopback(endpoint(), request));
    return parse_json(response.substr(response.find("\r\n\r\n"))).value_or(Json());
  }

  test::TempDirectory directory;
  ClusterContext context{.state_dir = directory.path()};
  std::vector<LedgerEvent> events;
  Console console{directory.path()};
};

TEST_F(ConsoleTest, FollowsTheStatusAndTheEvents) {
  show(sample::healthy());
  EXPECT_EQ(get("status")["status"], "healthy");
  EXPECT_EQ(get("events")["events"], Json::array());
  events.push_back({.number = 1, .message = "lost"});
  show(sample::degraded());
  EXPECT_EQ(get("status")["nodes"][1]["status"], "lost");
  EXPECT_EQ(get("problems")["problems"][0]["node"], "sw2");
  EXPECT_EQ(get("events")["events"][0]["message"], "lost");
}

TEST_F(ConsoleTest, TreatsTheStatusOfAServiceThatCannotMonitorAsStale) {
  show(sample::healthy());
  show(unmonitored_view(sample::healthy(), "disk full", {}));
  EXPECT_EQ(get("source")["live"], false);
  EXPECT_THAT(json_string(get("source"), "message"), HasSubstr("disk full"));
}

TEST_F(ConsoleTest, ShowsTheLastBringUpThatChangedSomething) {
  save_bring_up(directory.path(), sample::brought_up());
  save_bring_up(directory.path(), sample::healthy());
  show(sample::healthy());
  EXPECT_EQ(get("timeline")["running"], false);
  EXPECT_EQ(get("timeline")["critical_path"].size(), sample::brought_up().critical_path.size());
  show(sample::brought_up());
  EXPECT_EQ(get("timeline")["running"], true);
}

TEST_F(ConsoleTest, MovesToAFreePortOnlyIfAllowed) {
  Console second(directory.path());
  second.configure({.listen = endpoint()});
  EXPECT_THAT(second.link().error().message, HasSubstr("in use"));
  EXPECT_TRUE(second.listen({.endpoint = endpoint(), .or_free_port = true}));
  second.configure({.listen = ""});
  EXPECT_FALSE(second.link());
}

TEST_F(ConsoleTest, UsesTheCopyOfTheCertificateAndNeverFallsBackToPlainHttp) {
  const auto identity = test::self_signed("-addext subjectAltName=DNS:*.a.test,DNS:a.test");
  context.config.console = {"127.0.0.1:0", directory / "cert", directory / "key"};
  console.configure(context.config.console);
  EXPECT_FALSE(console.link());
  ASSERT_TRUE(replace_file(directory / "cert", identity.certificate));
  ASSERT_TRUE(replace_file(directory / "key", identity.key.reveal()));
  ASSERT_TRUE(copy_console_certificate(context));
  ASSERT_TRUE(remove_file(directory / "key"));
  console.configure(context.config.console);
  EXPECT_THAT(link(), StartsWith("https://a.test:"));
}

TEST(ConsoleConfigTest, RequiresTlsExceptOnLoopback) {
  const auto error = [](const std::string& section) {
    const auto parsed = parse_config("skep.yaml", "cluster: a\nnodes: [b]\nconsole: " + section);
    return parsed.errors.empty() ? "" : parsed.errors.front().message;
  };
  EXPECT_EQ(error("{listen: off}"), "");
  EXPECT_EQ(error("{listen: '0.0.0.0:8443', certificate: a, key: b}"), "");
  EXPECT_THAT(error("{listen: '0.0.0.0:8443'}"), HasSubstr("needs TLS"));
  EXPECT_THAT(error("{listen: '127.0.0.1:9641'}"), HasSubstr("watch.metrics uses"));
  EXPECT_THAT(error("{listen: '[::1]:8443'}"), HasSubstr("IPv4"));
  EXPECT_THAT(error("{key: b}"), HasSubstr("set both"));
  EXPECT_THAT(error("{listen: 8443}"), HasSubstr("such as 127.0.0.1:9642"));
}

TEST(ProblemsTest, ExplainsALostNodeAndItsEffectOnTheCluster) {
  golden::expect("problems.txt", problems_text(sample::degraded(), {}));
}

TEST(ProblemsTest, GivesABareConditionItsUsualCauseAndACommand) {
  View view = sample::healthy();
  view.verdict.conditions = {{.reason = Reason::ConsulNoLeader}};
  const Json problem = render_json(problems_fields, view)["problems"][0];
  EXPECT_NE(problem["cause"], "");
  EXPECT_EQ(problem["fix"][0], "skep logs sw1 --container consul");
}

TEST(ProblemsTest, ListsBackupWarningsOfAHealthyCluster) {
  View view = sample::healthy();
  EXPECT_EQ(problems_text(view, {}), "Cluster vega has no problems.\n");
  view.backups.warnings = {{.reason = Reason::BinlogArchiveLagging}};
  EXPECT_THAT(problems_text(view, {}), HasSubstr("Look up BinlogArchiveLagging"));
}

}  // namespace console_test

}  // namespace skep::coordinator
