// Tests alert delivery with real commands and loopback sockets.

#include "coordinator/alerts/alert_dispatcher.h"

#include <arpa/inet.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <netinet/in.h>
#include <stdlib.h>
#include <sys/socket.h>

#include <filesystem>
#include <fstream>
#include <sstream>
#include <thread>

#include "common/descriptor.h"
#include "common/files.h"
#include "common/time.h"
#include "coordinator/alerts/alerts.h"
#include "coordinator/alerts/ledger_failure_alert.h"
#include "coordinator/api/http/http_server.h"

namespace skep::coordinator {
namespace alert_dispatcher_test {

using testing::HasSubstr;

constexpr Duration kTestTimeout{20'000};

/// Polls `predicate`. Returns false if it is still false after kTestTimeout.
bool eventually(const std::function<bool()>& predicate) {
  const Tick deadline = SystemClock().now().tick + kTestTimeout;
  while (!predicate()) {
    if (SystemClock().now().tick > deadline) return false;
    std::this_thread::sleep_for(Duration(10));
  }
  return true;
}

/// Accepts connections and never responds.
class HangingServer {
 public:
  HangingServer() : socket_(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0)) {
    sockaddr_in name{};
    name.sin_family = AF_INET;
    name.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    socklen_t size = sizeof name;
    if (::bind(socket_.get(), reinterpret_cast<const sockaddr*>(&name), size) != 0 ||
        ::listen(socket_.get(), 8) != 0 ||
        ::getsockname(socket_.get(), reinterpret_cast<sockaddr*>(&name), &size) != 0) {
      return;
    }
    url_ = "http://127.0.0.1:" + std::to_string(ntohs(name.sin_port)) + "/";
  }
  const std::string& url() const { return url_; }

 private:
  Descriptor socket_;
  std::string url_;
};

class AlertDispatcherTest : public testing::Test {
 protected:
  AlertDispatcherTest() {
    std::string pattern = (std::filesystem::temp_directory_path() / "skep-XXXXXX").string();
    directory = mkdtemp(pattern.data());
  }
  ~AlertDispatcherTest() override { std::filesystem::remove_all(directory); }

  std::unique_ptr<Notifier> file_notifier(const std::string& file) const {
    return make_command_notifier({"/bin/sh", "-c", "cat >> \"$0\"", directory + "/" + file});
  }
  std::string text(const std::string& file) const {
    const auto read = read_file(directory + "/" + file);
    return read && *read ? **read : "";
  }
  static std::vector<std::unique_ptr<Notifier>> only(std::unique_ptr<Notifier> notifier) {
    std::vector<std::unique_ptr<Notifier>> notifiers;
    notifiers.push_back(std::move(notifier));
    return notifiers;
  }

  std::string directory;
  std::atomic<bool> stopping = false;
};

TEST_F(AlertDispatcherTest, CommandReceivesAlertOnStdin) {
  EXPECT_TRUE(file_notifier("received")->notify("{\"status\":\"firing\"}", stopping));
  EXPECT_EQ(text("received"), "{\"status\":\"firing\"}\n");
  EXPECT_FALSE(make_command_notifier({"/bin/false"})->notify("{}", stopping));
  EXPECT_FALSE(make_command_notifier({"/nowhere/at/all"})->notify("{}", stopping));
}

// Otherwise a paging command would be retried for a day, and would block all later alerts.
TEST_F(AlertDispatcherTest, CommandTimeoutCountsAsRefusal) {
  const auto slow = make_command_notifier({"/bin/sleep", "60"}, Duration(50));
  EXPECT_EQ(slow->notify("{}", stopping).error().code, Code::Refused);
  stopping = true;
  EXPECT_EQ(slow->notify("{}", stopping).error().code, Code::TimedOut)
      << "the next service must resend it";
}

TEST_F(AlertDispatcherTest, WebhookFailsOnErrorStatus) {
  auto server = listen_http("127.0.0.1:0");
  ASSERT_TRUE(server) << server.error().message;
  Result<void> result = Error{Code::Internal, "not sent"};
  std::atomic<bool> done = false;
  std::jthread sender([&] {
    result =
        make_webhook_notifier("http://" + (*server)->endpoint() + "/x")->notify("{}", stopping);
    done = true;
  });
  // This server rejects POST with status 405.
  ASSERT_TRUE(eventually([&] {
    (*server)->pump([](const HttpRequest&) { return HttpResponse{}; });
    return done.load();
  }));
  ASSERT_FALSE(result);
  EXPECT_THAT(result.error().message, HasSubstr("405"));
}

TEST_F(AlertDispatcherTest, HangingNotifierDoesNotBlockOthers) {
  const HangingServer hanging;
  std::vector<std::unique_ptr<Notifier>> notifiers;
  notifiers.push_back(make_webhook_notifier(hanging.url()));
  notifiers.push_back(file_notifier("received"));
  {
    AlertDispatcher dispatcher(std::move(notifiers));
    dispatcher.send("one");
    dispatcher.send("two");
    EXPECT_TRUE(eventually([&] { return text("received") == "one\ntwo\n"; })) << text("received");
  }
}

// An alert that was recorded before delivery would be lost if the service then crashed.
TEST_F(AlertDispatcherTest, IsDeliveredOnceOneNotifierSucceeds) {
  const HangingServer hanging;
  AlertDispatcher cut_off(only(make_webhook_notifier(hanging.url())));
  EXPECT_TRUE(cut_off.is_delivered());
  cut_off.send("one");
  EXPECT_FALSE(cut_off.is_delivered());

  std::vector<std::unique_ptr<Notifier>> notifiers;
  notifiers.push_back(make_webhook_notifier(hanging.url()));
  notifiers.push_back(file_notifier("received"));
  AlertDispatcher dispatcher(std::move(notifiers));
  dispatcher.send("one");
  EXPECT_TRUE(eventually([&] { return dispatcher.is_delivered(); }));
  EXPECT_EQ(text("received"), "one\n");
}

TEST_F(AlertDispatcherTest, StopReturnsUndeliveredAlertsInOrder) {
  std::vector<std::unique_ptr<Notifier>> notifiers;
  notifiers.push_back(
      make_command_notifier({"/bin/sh", "-c", "read -r line; [ $line = firing ] && touch \"$0\"",
                             directory + "/received"}));
  notifiers.push_back(make_command_notifier({"/bin/false"}));
  AlertDispatcher dispatcher(std::move(notifiers));
  dispatcher.send("firing");
  dispatcher.send("resolved");
  ASSERT_TRUE(eventually([&] { return std::filesystem::exists(directory + "/received"); }));
  EXPECT_THAT(dispatcher.stop(), testing::ElementsAre("firing", "resolved"));
}

TEST_F(AlertDispatcherTest, RetriesFailingCommandOverSeveralRounds) {
  std::vector<std::unique_ptr<Notifier>> notifiers;
  notifiers.push_back(
      make_command_notifier({"/bin/sh", "-c",
                             "cat > \"$0.last\"; echo >> \"$0.tries\"; "
                             "[ $(wc -l < \"$0.tries\") -gt 6 ] && cp \"$0.last\" \"$0\"",
                             directory + "/received"}));
  const Duration no_delay{1};
  AlertDispatcher dispatcher(
      std::move(notifiers),
      {.attempt_delays = {no_delay, no_delay, no_delay, no_delay}, .round_interval = no_delay});
  dispatcher.send("again");
  EXPECT_TRUE(eventually([&] { return text("received") == "again\n"; }));
}

// Regression: a webhook that returned 500 during an outage missed most of its alerts.
TEST_F(AlertDispatcherTest, ResendsRefusedAlertsAfterSuccessUnlessSuperseded) {
  const auto alert = [](const std::string& node, const std::string& status) {
    return R"({"status":")" + status + R"(","reason":"NodeLost","node":")" + node + R"("})";
  };
  // The command fails until it has seen a resolved alert.
  auto notifiers =
      only(make_command_notifier({"/bin/sh", "-c",
                                  "read -r line; echo \"$line\" >> \"$0.tries\"; "
                                  "grep -q resolved \"$0.tries\" && echo \"$line\" >> \"$0\"",
                                  directory + "/received"}));
  const Duration no_delay{1};
  AlertDispatcher dispatcher(
      std::move(notifiers),
      {.attempt_delays = {no_delay, no_delay, no_delay, no_delay}, .round_interval = no_delay});
  dispatcher.send(alert("sw1", "firing"));
  dispatcher.send(alert("sw2", "firing"));
  dispatcher.send(alert("sw1", "resolved"));
  ASSERT_TRUE(eventually([&] { return dispatcher.is_delivered(); }));
  EXPECT_EQ(text("received"), alert("sw1", "resolved") + "\n" + alert("sw2", "firing") + "\n");
}

class LedgerFailureAlertTest : public AlertDispatcherTest {
 protected:
  void report_for_a_minute(LedgerFailureAlert& failure_alert) {
    for (int i = 0; i < 60; ++i) {
      now.tick += Duration(1'000);
      failure_alert.report(not_monitored_problem("the disk is full", {}), now);
    }
  }

  const std::string alert_file = directory + "/ledger-alert.json";
  Now now{.tick = Tick(Duration(1'000'000)), .utc = Utc(Duration(1'790'000'000'000))};
};

TEST_F(LedgerFailureAlertTest, FiresOnceAcrossRestartsAndResolvesThroughLedger) {
  {
    AlertDispatcher dispatcher(only(file_notifier("received")));
    LedgerFailureAlert first("vega", alert_file, dispatcher);
    ASSERT_TRUE(eventually([&] {
      report_for_a_minute(first);
      return std::filesystem::exists(alert_file);
    }));
  }
  EXPECT_THAT(text("received"), HasSubstr("not being monitored: the disk is full"));
  const std::string once = text("received");

  AlertDispatcher dispatcher(only(file_notifier("received")));
  LedgerFailureAlert second("vega", alert_file, dispatcher);
  report_for_a_minute(second);
  const auto ledger = make_memory_ledger();
  ASSERT_TRUE(second.move_to_ledger(*ledger));
  EXPECT_TRUE(dispatcher.stop().empty());
  EXPECT_EQ(text("received"), once);
  EXPECT_FALSE(std::filesystem::exists(alert_file));

  AlertTracker alerts(ledger->facts());
  EXPECT_EQ(alerts.firing().size(), 1U);
  EXPECT_TRUE(alerts.update({}, now).alerts.empty());
  now.tick += kAlertResolveDelay;
  const auto resolved = alerts.update({}, now).alerts;
  ASSERT_EQ(resolved.size(), 1U);
  EXPECT_FALSE(resolved[0].firing);
}

TEST_F(LedgerFailureAlertTest, DoesNotRecordUndeliveredAlert) {
  const HangingServer hanging;
  AlertDispatcher dispatcher(only(make_webhook_notifier(hanging.url())));
  LedgerFailureAlert failure_alert("vega", alert_file, dispatcher);
  report_for_a_minute(failure_alert);
  EXPECT_FALSE(std::filesystem::exists(alert_file)) << "the service could crash at this point";
  EXPECT_TRUE(failure_alert.stop());
  EXPECT_FALSE(std::filesystem::exists(alert_file));
}

TEST_F(LedgerFailureAlertTest, ForgetsPartlyDeliveredAlertOnStop) {
  const HangingServer hanging;
  auto notifiers = only(file_notifier("received"));
  notifiers.push_back(make_webhook_notifier(hanging.url()));
  AlertDispatcher dispatcher(std::move(notifiers));
  LedgerFailureAlert failure_alert("vega", alert_file, dispatcher);
  ASSERT_TRUE(eventually([&] {
    report_for_a_minute(failure_alert);
    return std::filesystem::exists(alert_file);
  }));
  EXPECT_TRUE(failure_alert.stop());
  EXPECT_FALSE(std::filesystem::exists(alert_file));
}

TEST_F(AlertDispatcherTest, RetriesAfterOneFailure) {
  std::vector<std::unique_ptr<Notifier>> notifiers;
  // Fails the first time it is called.
  notifiers.push_back(
      make_command_notifier({"/bin/sh", "-c",
                             "cat > \"$0.last\"; [ -e \"$0\" ] || { touch \"$0\"; exit 1; }; "
                             "cp \"$0.last\" \"$0\"",
                             directory + "/received"}));
  AlertDispatcher dispatcher(std::move(notifiers));
  dispatcher.send("again");
  EXPECT_TRUE(eventually([&] { return text("received") == "again\n"; }));
}

}  // namespace alert_dispatcher_test
}  // namespace skep::coordinator
