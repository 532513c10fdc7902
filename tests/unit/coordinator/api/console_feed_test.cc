// Tests what the event stream sends, and when.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

#include "common/strings.h"
#include "coordinator/api/console/feed.h"

namespace skep::coordinator {
namespace console_feed_test {

using testing::ElementsAre;

class ConsoleFeedTest : public testing::Test {
 protected:
  void publish(const Json& status) {
    feed.publish("status", [status] { return status; });
    feed.mark_live(now);
  }

  /// Returns the names of the events that the stream sends after `delay`.
  std::vector<std::string> events_after(Duration delay) {
    now += delay;
    std::vector<std::string> names;
    for (const std::string& line : split_lines(feed.read_events(cursor, now))) {
      if (line.starts_with("event: ")) names.push_back(line.substr(7));
    }
    return names;
  }

  Json read(const std::string& name) { return Json::parse(feed.read(name, now)); }

  ConsoleFeed feed;
  ConsoleFeed::Cursor cursor;
  Tick now{};
};

TEST_F(ConsoleFeedTest, SendsEverythingOnceAndThenOnlyChanges) {
  publish({{"at", 1}, {"writer", "sw1"}});
  EXPECT_THAT(events_after({}), ElementsAre("history", "status", "source"));
  publish({{"at", 2}, {"writer", "sw1"}});
  EXPECT_THAT(events_after({}), ElementsAre());
  publish({{"writer", "sw2"}});
  publish({{"writer", "sw3"}});
  feed.sample([] { return Json::object(); }, now);
  EXPECT_THAT(events_after({}), ElementsAre("sample", "status", "source"));
  EXPECT_THAT(events_after(Duration(750)), ElementsAre("source"));
}

TEST_F(ConsoleFeedTest, SaysThatDataIsStaleInsteadOfRepeatingIt) {
  EXPECT_EQ(read("source")["live"], false);
  publish({{"writer", "sw1"}});
  events_after({});
  EXPECT_EQ(read("source")["live"], true);
  EXPECT_THAT(events_after(Duration(6'000)), ElementsAre("source"));
  EXPECT_EQ(read("source")["live"], false);
  EXPECT_EQ(read("source")["age_s"], 6);

  feed.mark_live(now);
  feed.mark_stale("disk full");
  EXPECT_EQ(read("source"), (Json{{"live", false}, {"age_s", 0}, {"message", "disk full"}}));
  feed.mark_live(now);
  EXPECT_EQ(read("source")["live"], true);
}

TEST_F(ConsoleFeedTest, TextCannotForgeAnEvent) {
  publish({{"message", "\xff\n\nevent: forged\ndata: {}\n\n"}});
  EXPECT_THAT(events_after({}), ElementsAre("history", "status", "source"));
}

TEST_F(ConsoleFeedTest, RendersOnceAndOnlyForAClient) {
  int calls = 0;
  feed.publish("status", [&] { return Json{{"calls", ++calls}}; });
  EXPECT_EQ(calls, 0);
  EXPECT_FALSE(feed.is_in_use(now));
  events_after({});
  EXPECT_EQ(read("status")["calls"], 1);
  EXPECT_TRUE(feed.is_in_use(now));
}

TEST_F(ConsoleFeedTest, KeepsOneHourOfSamples) {
  for (int second = 1; second <= 7'200; ++second)
    feed.sample([&] { return Json(second); }, now += Duration(1'000));
  const Json samples = read("history")["samples"];
  EXPECT_EQ(samples.size(), 720U);
  EXPECT_EQ(samples.back(), 7'200);
  now += kConsoleHistoryLength;
  EXPECT_EQ(read("history")["samples"], Json::array());
}

}  // namespace console_feed_test

}  // namespace skep::coordinator
