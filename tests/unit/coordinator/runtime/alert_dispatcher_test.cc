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
#include "coordinator/runtime/service/without_ledger.h"

namespace skep::coordinator {
namespace alert_dispatcher_test {

using testing::HasSubstr;

constexpr Duration kPatience{20'000};

/// Until it is so, or patience ends.
bool in_time(const std::function<bool()>& so) {
  const Tick deadline = SystemClock().now().tick + kPatience;
  while (!so()) {
    if (SystemClock().now().tick > deadline) return false;
    std::this_thread::sleep_for(Duration(10));
  }
  return true;
}

/// Takes connections and never answers.
class Hanging {
 public:
  Hanging() : socket_(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0)) {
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
    folder = mkdtemp(pattern.data());
  }
  ~MessengerTest() override { std::filesystem::remove_all(folder); }

  std::unique_ptr<Herald> into(const std::string& file) const {
    return make_command({"/bin/sh", "-c", "cat >> \"$0\"", folder + "/" + file});
  }
  std::string text(const std::string& file) const {
    const auto read = read_file(folder + "/" + file);
    return read && *read ? **read : "";
  }
  static std::vector<std::unique_ptr<Herald>> alone(std::unique_ptr<Herald> herald) {
    std::vector<std::unique_ptr<Herald>> heralds;
    heralds.push_back(std::move(herald));
    return heralds;
  }

  std::string folder;
  std::atomic<bool> ending = false;
};

TEST_F(MessengerTest, ACommandFindsTheAlertOnItsStdin) {
  EXPECT_TRUE(into("heard")->tell("{\"alert\":\"begins\"}", ending));
  EXPECT_EQ(text("heard"), "{\"alert\":\"begins\"}\n");
  EXPECT_FALSE(make_command({"/bin/false"})->tell("{}", ending));
  EXPECT_FALSE(make_command({"/nowhere/at/all"})->tell("{}", ending));
}

// One that rings somebody up would ring for a day, and all other alerts would wait behind it.
TEST_F(MessengerTest, ACommandThatTakesTooLongHasHeard) {
  const auto slow = make_command({"/bin/sleep", "60"}, Duration(50));
  EXPECT_EQ(slow->tell("{}", ending).error().code, Code::Refused);
  ending = true;
  EXPECT_EQ(slow->tell("{}", ending).error().code, Code::TimedOut) << "the next service tells it";
}

TEST_F(MessengerTest, AWebhookIsPostedTo) {
  auto server = listen_http("127.0.0.1:0");
  ASSERT_TRUE(server) << server.error().message;
  Result<void> told = Error{Code::Internal, "not told"};
  std::atomic<bool> done = false;
  std::jthread teller([&] {
    told = make_webhook("http://" + (*server)->endpoint() + "/x")->tell("{}", ending);
    done = true;
  });
  // Ours takes no POST: that an answer other than 2xx is a failure shows at once.
  ASSERT_TRUE(in_time([&] {
    (*server)->pump([](const HttpRequest&) { return HttpResponse{}; });
    return done.load();
  }));
  ASSERT_FALSE(told);
  EXPECT_THAT(told.error().message, HasSubstr("405"));
}

TEST_F(MessengerTest, OneThatHangsHoldsUpNobody) {
  const Hanging hanging;
  std::vector<std::unique_ptr<Herald>> heralds;
  heralds.push_back(make_webhook(hanging.url()));
  heralds.push_back(into("heard"));
  {
    Messenger messenger(std::move(heralds));
    messenger.send("one");
    messenger.send("two");
    EXPECT_TRUE(in_time([&] { return text("heard") == "one\ntwo\n"; })) << text("heard");
  }
}

// Not before is it on record: the network may be cut first, and this machine's power next.
TEST_F(MessengerTest, IsHeardOnceOneOfThemHasToldIt) {
  const Hanging hanging;
  Messenger cut_off(alone(make_webhook(hanging.url())));
  EXPECT_TRUE(cut_off.heard());
  cut_off.send("one");
  EXPECT_FALSE(cut_off.heard());

  std::vector<std::unique_ptr<Herald>> heralds;
  heralds.push_back(make_webhook(hanging.url()));
  heralds.push_back(into("heard"));
  Messenger messenger(std::move(heralds));
  messenger.send("one");
  EXPECT_TRUE(in_time([&] { return messenger.heard(); }));
  EXPECT_EQ(text("heard"), "one\n");
}

TEST_F(MessengerTest, WhatIsLeftStaysInItsOrderThoughOneHeardMoreThanAnother) {
  std::vector<std::unique_ptr<Herald>> heralds;
  heralds.push_back(make_command(
      {"/bin/sh", "-c", "read -r line; [ $line = begins ] && touch \"$0\"", folder + "/heard"}));
  heralds.push_back(make_command({"/bin/false"}));
  Messenger messenger(std::move(heralds));
  messenger.send("begins");
  messenger.send("ends");
  ASSERT_TRUE(in_time([&] { return std::filesystem::exists(folder + "/heard"); }));
  EXPECT_THAT(messenger.end(), testing::ElementsAre("begins", "ends"));
}

TEST_F(MessengerTest, ACommandThatFailsForAWhileIsNotGivenUp) {
  std::vector<std::unique_ptr<Herald>> heralds;
  heralds.push_back(make_command({"/bin/sh", "-c",
                                  "cat > \"$0.last\"; echo >> \"$0.tries\"; "
                                  "[ $(wc -l < \"$0.tries\") -gt 6 ] && cp \"$0.last\" \"$0\"",
                                  folder + "/heard"}));
  const Duration at_once{1};
  Messenger messenger(std::move(heralds),
                      {.tries = {at_once, at_once, at_once, at_once}, .rests = at_once});
  messenger.send("again");
  EXPECT_TRUE(in_time([&] { return text("heard") == "again\n"; }));
}

// A webhook that answered 500 in an outage never heard of most of it.
TEST_F(MessengerTest, WhatWasRefusedIsToldOnceAnotherIsTakenUnlessItHasEnded) {
  const auto alert = [](const std::string& node, const std::string& what) {
    return R"({"alert":")" + what + R"(","reason":"NodeLost","node":")" + node + R"("})";
  };
  // Refuses all until it is told of an end.
  auto heralds = alone(make_command({"/bin/sh", "-c",
                                     "read -r line; echo \"$line\" >> \"$0.tries\"; "
                                     "grep -q ends \"$0.tries\" && echo \"$line\" >> \"$0\"",
                                     folder + "/heard"}));
  const Duration at_once{1};
  Messenger messenger(std::move(heralds),
                      {.tries = {at_once, at_once, at_once, at_once}, .rests = at_once});
  messenger.send(alert("sw1", "begins"));
  messenger.send(alert("sw2", "begins"));
  messenger.send(alert("sw1", "ends"));
  ASSERT_TRUE(in_time([&] { return messenger.heard(); }));
  EXPECT_EQ(text("heard"), alert("sw1", "ends") + "\n" + alert("sw2", "begins") + "\n");
}

class WithoutLedgerTest : public MessengerTest {
 protected:
  /// A service that finds no ledger for a minute.
  void wait(WithoutLedger& without) {
    for (int i = 0; i < 60; ++i) {
      now.tick += Duration(1'000);
      without.tell(nobody_watches("its disk is full", {}), now);
    }
  }

  const std::string beside = folder + "/told";
  Now now{.tick = Tick(Duration(1'000'000)), .utc = Utc(Duration(1'790'000'000'000))};
};

TEST_F(WithoutLedgerTest, IsToldOnceOverRestartsAndItsEndByTheLedger) {
  {
    Messenger messenger(alone(into("heard")));
    WithoutLedger first("vega", beside, messenger);
    ASSERT_TRUE(in_time([&] {
      wait(first);
      return std::filesystem::exists(beside);
    }));
  }
  EXPECT_THAT(text("heard"), HasSubstr("nobody watches it: its disk is full"));
  const std::string once = text("heard");

  Messenger messenger(alone(into("heard")));
  WithoutLedger second("vega", beside, messenger);
  wait(second);
  const auto ledger = make_memory_ledger();
  ASSERT_TRUE(second.hand_over(*ledger));
  EXPECT_TRUE(messenger.end().empty());
  EXPECT_EQ(text("heard"), once);
  EXPECT_FALSE(std::filesystem::exists(beside));

  Alerts alerts(ledger->facts());
  EXPECT_EQ(alerts.standing(), 1U);
  EXPECT_TRUE(alerts.on({}, now).alerts.empty());
  now.tick += kAlertGone;
  const auto ended = alerts.on({}, now).alerts;
  ASSERT_EQ(ended.size(), 1U);
  EXPECT_FALSE(ended[0].begins);
}

TEST_F(WithoutLedgerTest, WhatNobodyWasReachedForTheNextServiceTells) {
  const Hanging hanging;
  Messenger messenger(alone(make_webhook(hanging.url())));
  WithoutLedger without("vega", beside, messenger);
  wait(without);
  EXPECT_FALSE(std::filesystem::exists(beside)) << "it may be killed here";
  EXPECT_TRUE(without.stop());
  EXPECT_FALSE(std::filesystem::exists(beside));
}

TEST_F(WithoutLedgerTest, WhatOneOfTwoHasNotToldTheNextServiceTells) {
  const Hanging hanging;
  auto heralds = alone(into("heard"));
  heralds.push_back(make_webhook(hanging.url()));
  Messenger messenger(std::move(heralds));
  WithoutLedger without("vega", beside, messenger);
  ASSERT_TRUE(in_time([&] {
    wait(without);
    return std::filesystem::exists(beside);
  }));
  EXPECT_TRUE(without.stop());
  EXPECT_FALSE(std::filesystem::exists(beside));
}

TEST_F(MessengerTest, WhatFailsIsTriedAgain) {
  std::vector<std::unique_ptr<Herald>> heralds;
  // Fails the first time it is called.
  heralds.push_back(make_command({"/bin/sh", "-c",
                                  "cat > \"$0.last\"; [ -e \"$0\" ] || { touch \"$0\"; exit 1; }; "
                                  "cp \"$0.last\" \"$0\"",
                                  folder + "/heard"}));
  Messenger messenger(std::move(heralds));
  messenger.send("again");
  EXPECT_TRUE(in_time([&] { return text("heard") == "again\n"; }));
}

}  // namespace alert_dispatcher_test
}  // namespace skep::coordinator
