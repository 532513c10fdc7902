// Alerts by real sockets and real commands, on the loopback.

#include "coordinator/runtime/service/alert_dispatcher.h"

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
#include "coordinator/api/http/http_server.h"
#include "coordinator/runtime/service/alerts.h"
#include "coordinator/runtime/service/ledger_failure_alert.h"

namespace skep::coordinator {
namespace alert_dispatcher_test {

using testing::HasSubstr;

constexpr Duration kTestTimeout{20'000};

/// Until it is so, or patience ends.
bool eventually(const std::function<bool()>& predicate) {
  const Tick deadline = SystemClock().now().tick + kTestTimeout;
  while (!predicate()) {
    if (SystemClock().now().tick > deadline) return false;
    std::this_thread::sleep_for(Duration(10));
  }
  return true;
}

/// Takes connections and never answers.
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

class MessengerTest : public testing::Test {
 protected:
  MessengerTest() {
    std::string pattern = (std::filesystem::temp_directory_path() / "skep-XXXXXX").string();
    directory = mkdtemp(pattern.data());
  }
  ~MessengerTest() override { std::filesystem::remove_all(directory); }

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

TEST_F(MessengerTest, ACommandFindsTheAlertOnItsStdin) {
  EXPECT_TRUE(file_notifier("heard")->notify("{\"alert\":\"begins\"}", stopping));
  EXPECT_EQ(text("heard"), "{\"alert\":\"begins\"}\n");
  EXPECT_FALSE(make_command_notifier({"/bin/false"})->notify("{}", stopping));
  EXPECT_FALSE(make_command_notifier({"/nowhere/at/all"})->notify("{}", stopping));
}

// One that rings somebody up would ring for a day, and all other alerts would wait behind it.
TEST_F(MessengerTest, ACommandThatTakesTooLongHasHeard) {
  const auto slow = make_command_notifier({"/bin/sleep", "60"}, Duration(50));
  EXPECT_EQ(slow->notify("{}", stopping).error().code, Code::Refused);
  stopping = true;
  EXPECT_EQ(slow->notify("{}", stopping).error().code, Code::TimedOut) << "the next service tells it";
}

TEST_F(MessengerTest, AWebhookIsPostedTo) {
  auto server = listen_http("127.0.0.1:0");
  ASSERT_TRUE(server) << server.error().message;
  Result<void> result = Error{Code::Internal, "not told"};
  std::atomic<bool> done = false;
  std::jthread sender([&] {
    result = make_webhook_notifier("http://" + (*server)->endpoint() + "/x")->notify("{}", stopping);
    done = true;
  });
  // Ours takes no POST: that an answer other than 2xx is a failure shows at once.
  ASSERT_TRUE(eventually([&] {
    (*server)->pump([](const HttpRequest&) { return HttpResponse{}; });
    return done.load();
  }));
  ASSERT_FALSE(result);
  EXPECT_THAT(result.error().message, HasSubstr("405"));
}

TEST_F(MessengerTest, OneThatHangsHoldsUpNobody) {
  const HangingServer hanging;
  std::vector<std::unique_ptr<Notifier>> notifiers;
  notifiers.push_back(make_webhook_notifier(hanging.url()));
  notifiers.push_back(file_notifier("heard"));
  {
    AlertDispatcher dispatcher(std::move(notifiers));
    dispatcher.send("one");
    dispatcher.send("two");
    EXPECT_TRUE(eventually([&] { return text("heard") == "one\ntwo\n"; })) << text("heard");
  }
}

// Not before is it on record: the network may be cut first, and this machine's power next.
TEST_F(MessengerTest, IsHeardOnceOneOfThemHasToldIt) {
  const HangingServer hanging;
  AlertDispatcher cut_off(only(make_webhook_notifier(hanging.url())));
  EXPECT_TRUE(cut_off.is_delivered());
  cut_off.send("one");
  EXPECT_FALSE(cut_off.is_delivered());

  std::vector<std::unique_ptr<Notifier>> notifiers;
  notifiers.push_back(make_webhook_notifier(hanging.url()));
  notifiers.push_back(file_notifier("heard"));
  AlertDispatcher dispatcher(std::move(notifiers));
  dispatcher.send("one");
  EXPECT_TRUE(eventually([&] { return dispatcher.is_delivered(); }));
  EXPECT_EQ(text("heard"), "one\n");
}

TEST_F(MessengerTest, WhatIsLeftStaysInItsOrderThoughOneHeardMoreThanAnother) {
  std::vector<std::unique_ptr<Notifier>> notifiers;
  notifiers.push_back(make_command_notifier(
      {"/bin/sh", "-c", "read -r line; [ $line = begins ] && touch \"$0\"", directory + "/heard"}));
  notifiers.push_back(make_command_notifier({"/bin/false"}));
  AlertDispatcher dispatcher(std::move(notifiers));
  dispatcher.send("begins");
  dispatcher.send("ends");
  ASSERT_TRUE(eventually([&] { return std::filesystem::exists(directory + "/heard"); }));
  EXPECT_THAT(dispatcher.stop(), testing::ElementsAre("begins", "ends"));
}

TEST_F(MessengerTest, ACommandThatFailsForAWhileIsNotGivenUp) {
  std::vector<std::unique_ptr<Notifier>> notifiers;
  notifiers.push_back(make_command_notifier({"/bin/sh", "-c",
                                  "cat > \"$0.last\"; echo >> \"$0.tries\"; "
                                  "[ $(wc -l < \"$0.tries\") -gt 6 ] && cp \"$0.last\" \"$0\"",
                                  directory + "/heard"}));
  const Duration no_delay{1};
  AlertDispatcher dispatcher(std::move(notifiers),
                      {.attempt_delays = {no_delay, no_delay, no_delay, no_delay}, .round_interval = no_delay});
  dispatcher.send("again");
  EXPECT_TRUE(eventually([&] { return text("heard") == "again\n"; }));
}

// A webhook that answered 500 in an outage never heard of most of it.
TEST_F(MessengerTest, WhatWasRefusedIsToldOnceAnotherIsTakenUnlessItHasEnded) {
  const auto alert = [](const std::string& node, const std::string& status) {
    return R"({"alert":")" + status + R"(","reason":"NodeLost","node":")" + node + R"("})";
  };
  // Refuses all until it is told of an end.
  auto notifiers = only(make_command_notifier({"/bin/sh", "-c",
                                     "read -r line; echo \"$line\" >> \"$0.tries\"; "
                                     "grep -q ends \"$0.tries\" && echo \"$line\" >> \"$0\"",
                                     directory + "/heard"}));
  const Duration no_delay{1};
  AlertDispatcher dispatcher(std::move(notifiers),
                      {.attempt_delays = {no_delay, no_delay, no_delay, no_delay}, .round_interval = no_delay});
  dispatcher.send(alert("sw1", "begins"));
  dispatcher.send(alert("sw2", "begins"));
  dispatcher.send(alert("sw1", "ends"));
  ASSERT_TRUE(eventually([&] { return dispatcher.is_delivered(); }));
  EXPECT_EQ(text("heard"), alert("sw1", "ends") + "\n" + alert("sw2", "begins") + "\n");
}

class WithoutLedgerTest : public MessengerTest {
 protected:
  /// A service that finds no ledger for a minute.
  void report_for_a_minute(LedgerFailureAlert& failure_alert) {
    for (int i = 0; i < 60; ++i) {
      now.tick += Duration(1'000);
      failure_alert.report(not_monitored_problem("its disk is full", {}), now);
    }
  }

  const std::string alert_file = directory + "/told";
  Now now{.tick = Tick(Duration(1'000'000)), .utc = Utc(Duration(1'790'000'000'000))};
};

TEST_F(WithoutLedgerTest, IsToldOnceOverRestartsAndItsEndByTheLedger) {
  {
    AlertDispatcher dispatcher(only(file_notifier("heard")));
    LedgerFailureAlert first("vega", alert_file, dispatcher);
    ASSERT_TRUE(eventually([&] {
      report_for_a_minute(first);
      return std::filesystem::exists(alert_file);
    }));
  }
  EXPECT_THAT(text("heard"), HasSubstr("nobody watches it: its disk is full"));
  const std::string once = text("heard");

  AlertDispatcher dispatcher(only(file_notifier("heard")));
  LedgerFailureAlert second("vega", alert_file, dispatcher);
  report_for_a_minute(second);
  const auto ledger = make_memory_ledger();
  ASSERT_TRUE(second.move_to_ledger(*ledger));
  EXPECT_TRUE(dispatcher.stop().empty());
  EXPECT_EQ(text("heard"), once);
  EXPECT_FALSE(std::filesystem::exists(alert_file));

  AlertTracker alerts(ledger->facts());
  EXPECT_EQ(alerts.firing_count(), 1U);
  EXPECT_TRUE(alerts.update({}, now).alerts.empty());
  now.tick += kAlertResolveDelay;
  const auto resolved = alerts.update({}, now).alerts;
  ASSERT_EQ(resolved.size(), 1U);
  EXPECT_FALSE(resolved[0].firing);
}

TEST_F(WithoutLedgerTest, WhatNobodyWasReachedForTheNextServiceTells) {
  const HangingServer hanging;
  AlertDispatcher dispatcher(only(make_webhook_notifier(hanging.url())));
  LedgerFailureAlert failure_alert("vega", alert_file, dispatcher);
  report_for_a_minute(failure_alert);
  EXPECT_FALSE(std::filesystem::exists(alert_file)) << "it may be killed here";
  EXPECT_TRUE(failure_alert.stop());
  EXPECT_FALSE(std::filesystem::exists(alert_file));
}

TEST_F(WithoutLedgerTest, WhatOneOfTwoHasNotToldTheNextServiceTells) {
  const HangingServer hanging;
  auto notifiers = only(file_notifier("heard"));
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

TEST_F(MessengerTest, WhatFailsIsTriedAgain) {
  std::vector<std::unique_ptr<Notifier>> notifiers;
  // Fails the first time it is called.
  notifiers.push_back(make_command_notifier({"/bin/sh", "-c",
                                  "cat > \"$0.last\"; [ -e \"$0\" ] || { touch \"$0\"; exit 1; }; "
                                  "cp \"$0.last\" \"$0\"",
                                  directory + "/heard"}));
  AlertDispatcher dispatcher(std::move(notifiers));
  dispatcher.send("again");
  EXPECT_TRUE(eventually([&] { return text("heard") == "again\n"; }));
}

}  // namespace alert_dispatcher_test
}  // namespace skep::coordinator
