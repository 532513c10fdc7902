// Tests the watchers with real sockets and files, and a fake Docker server.

#include <gmock/gmock.h>
#include <poll.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <thread>

#include "agent/runtime/watchers/docker_events.h"
#include "agent/runtime/watchers/file_watcher.h"
#include "agent/runtime/watchers/log_follower.h"
#include "agent/runtime/watchers/streams.h"
#include "agent/runtime/watchers/view_watcher.h"
#include "common/files.h"
#include "common/processes.h"
#include "tests/support/temp_directory.h"
#include "tests/unit/agent/runtime/unix_http.h"

namespace skep::agent {
namespace watchers_test {

using testing::ElementsAre;

std::string describe(const Event& event) {
  if (const auto* item = std::get_if<ContainerEvent>(&event))
    return item->container + " " + item->action;
  if (const auto* item = std::get_if<UnitEvent>(&event)) return item->unit + " " + item->active;
  if (const auto* item = std::get_if<LogLine>(&event)) return item->container + ": " + item->line;
  if (const auto* item = std::get_if<FileEvent>(&event)) return item->path;
  return "?";
}

class WatchersTest : public testing::Test {
 protected:
  /// Runs long enough for all pending requests to finish.
  void expect_no_events() {
    for (int i = 0; i < 20; ++i) {
      std::vector<std::string> none = run_once();
      EXPECT_THAT(none, testing::IsEmpty());
    }
  }

  /// Runs until `count` events have arrived, or gives up.
  std::vector<std::string> await_events(std::size_t count) {
    std::vector<std::string> out;
    for (int i = 0; i < 2'000 && out.size() < count; ++i) {
      for (auto& item : run_once()) out.push_back(std::move(item));
    }
    return out;
  }

  std::vector<std::string> run_once() {
    docker_events.connect_if_due(clock.now().tick);
    auto polled = streams.poll_fds();
    constexpr Duration kMaxWait{5};
    const Duration timeout =
        std::min(kMaxWait, streams.timeout(clock.now().tick).value_or(kMaxWait));
    ::poll(polled.data(), polled.size(), static_cast<int>(timeout.count()));
    streams.process(polled, clock.now().tick);
    std::vector<Event> events;
    for (const StreamChunk& chunk : streams.take()) {
      if (docker_events.handle(chunk, clock.now().tick, events)) continue;
      log_follower.handle(chunk, events);
    }
    std::vector<std::string> out;
    for (const auto& event : events) out.push_back(describe(event));
    return out;
  }

  test::TempDirectory directory;
  std::string socket = directory / "docker.sock";
  SystemClock clock;
  SeededRandom random{1};
  DockerStreams streams{socket};
  DockerEventWatcher docker_events{streams, random};
  LogFollower log_follower{streams};
};

TEST_F(WatchersTest, ReportsDockerAsActiveWhileItsStreamIsOpen) {
  test::UnixHttpServer engine(socket, [](const std::string&, const std::string&) {
    return test::http_stream(
        R"({"Type":"container","Action":"start","Actor":{"Attributes":{"name":"consul"}}})"
        "\n");
  });

  EXPECT_THAT(await_events(3),
              ElementsAre("docker.service active", "consul start", "docker.service inactive"));
}

TEST_F(WatchersTest, ReconnectsOnceDockerIsAvailable) {
  const auto handler = [](const std::string&, const std::string&) { return test::http_stream(""); };
  expect_no_events();
  test::UnixHttpServer engine(socket, handler);

  EXPECT_THAT(await_events(2), ElementsAre("docker.service active", "docker.service inactive"));
}

TEST_F(WatchersTest, FollowsALogFromTheLatestStart) {
  const std::string line = "Synchronized with group, ready for connections\n";
  std::string frame("\2\0\0\0\0\0\0", 7);
  frame += static_cast<char>(line.size());
  test::UnixHttpServer engine(socket, [&](const std::string& request, const std::string&) {
    if (request.ends_with("/json")) {
      return test::http_response(200, R"({"State":{"StartedAt":"2026-11-23T02:17:27.5Z"}})");
    }
    if (request.starts_with("GET /containers")) return test::http_stream(frame + line);
    return test::http_response(404, "");
  });

  EXPECT_TRUE(log_follower.follow("db-sw1"));
  EXPECT_TRUE(log_follower.follow("db-sw1"));

  EXPECT_THAT(await_events(1),
              ElementsAre("db-sw1: Synchronized with group, ready for connections"));
  EXPECT_THAT(engine.requests(),
              testing::Contains("GET /containers/db-sw1/logs?follow=1&stdout=1&stderr=1"
                                "&since=1795400247.5"));
}

TEST_F(WatchersTest, MissingContainersDoNotUseUpTheFollowLimit) {
  test::UnixHttpServer engine(socket, [&](const std::string&, const std::string&) {
    return test::http_response(404, R"({"message":"No such container: db-sw1"})");
  });
  for (int i = 0; i < 20; ++i) {
    EXPECT_TRUE(log_follower.follow("db-" + std::to_string(i)));
    expect_no_events();
  }
}

TEST_F(WatchersTest, ReportsAReplacedFileOnce) {
  ASSERT_TRUE(replace_file(directory / "resolv.conf", "old"));
  FileWatcher watch({directory / "resolv.conf", directory / "hosts"});

  ASSERT_TRUE(replace_file(directory / "resolv.conf", "new"));
  ASSERT_TRUE(replace_file(directory / "resolv.conf", "newer"));
  ASSERT_TRUE(replace_file(directory / "other", "x"));
  std::vector<Event> events;
  watch.take(events);

  ASSERT_EQ(events.size(), 1U);
  EXPECT_EQ(describe(events[0]), directory / "resolv.conf");
}

class ViewWatcherTest : public WatchersTest {
 protected:
  /// Runs wsrep-notify as MariaDB does on a view change, and returns its exit status.
  int notify_view_change() {
    const auto program =
        std::filesystem::read_symlink("/proc/self/exe").replace_filename("wsrep-notify");
    const auto result = run({.argv = {program, "--to", path}, .timeout = Duration(10'000)});
    return result ? result->status : -1;
  }

  const std::string path = directory / "notify.sock";
};

TEST_F(ViewWatcherTest, CoalescesViewChanges) {
  ViewWatcher watcher(path);
  watcher.listen();
  EXPECT_EQ(notify_view_change(), 0);
  EXPECT_EQ(notify_view_change(), 0);
  std::vector<Event> events;
  watcher.take(events);
  ASSERT_EQ(events.size(), 1U);
  EXPECT_TRUE(std::holds_alternative<ViewChanged>(events[0]));
  watcher.take(events);
  EXPECT_EQ(events.size(), 1U);
}

// The queue of a stopped agent fills up, and MariaDB must not wait for it.
TEST_F(ViewWatcherTest, FullQueueDoesNotBlockTheNotifier) {
  ViewWatcher watcher(path);
  watcher.listen();
  int queue_length = 0;
  std::ifstream("/proc/sys/net/unix/max_dgram_qlen") >> queue_length;
  for (int i = 0; i < 2 * std::max(queue_length, 10); ++i) ASSERT_EQ(notify_view_change(), 0) << i;
}

TEST_F(ViewWatcherTest, NotifierSucceedsWithoutAListener) {
  EXPECT_EQ(notify_view_change(), 0);
}

TEST_F(ViewWatcherTest, RebindsAfterTheSocketIsRemoved) {
  ViewWatcher watcher(path);
  watcher.listen();
  std::filesystem::remove(path);
  EXPECT_EQ(notify_view_change(), 0);
  watcher.listen();
  EXPECT_EQ(notify_view_change(), 0);
  std::vector<Event> events;
  watcher.take(events);
  EXPECT_EQ(events.size(), 1U);
}

TEST_F(ViewWatcherTest, NeverChangesTheModeOfALinksTarget) {
  namespace fs = std::filesystem;
  const std::string target = directory / "secret";
  std::ofstream(target) << "x";
  fs::permissions(target, fs::perms::owner_read);
  {
    const std::jthread attacker([&](const std::stop_token& stop) {
      for (std::error_code ignored; !stop.stop_requested();) {
        fs::create_symlink(target, path + ".link", ignored);
        fs::rename(path + ".link", path, ignored);
        std::this_thread::yield();
      }
    });
    for (int i = 0; i < 500; ++i) ViewWatcher(path).listen();
  }
  EXPECT_EQ(fs::status(target).permissions(), fs::perms::owner_read);

  ViewWatcher watcher(path);
  watcher.listen();
  fs::remove(path);
  fs::create_symlink(target, path);
  watcher.listen();
  EXPECT_TRUE(fs::is_socket(fs::symlink_status(path)));
  EXPECT_EQ(fs::status(path).permissions(), fs::perms(0666));
}

}  // namespace watchers_test
}  // namespace skep::agent
