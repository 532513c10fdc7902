#include "agent/runtime/relay.h"

#include <gmock/gmock.h>
#include <sys/socket.h>
#include <sys/un.h>

#include <cstring>
#include <thread>

#include "agent/runtime/witness.h"
#include "common/descriptor.h"
#include "common/files.h"
#include "common/sha256.h"
#include "common/spawn.h"
#include "protocol/encoding/state_file.h"
#include "tests/support/temp_directory.h"

namespace skep::agent {
namespace relay_test {

class RelayTest : public testing::Test {
 protected:
  Descriptor dial() {
    sockaddr_un name{};
    name.sun_family = AF_UNIX;
    std::strncpy(name.sun_path, path.c_str(), sizeof name.sun_path - 1);
    Descriptor agent(::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0));
    // Retry for as long as the relay waits.
    for (int i = 0; i < 10'000; ++i) {
      if (::connect(agent.get(), reinterpret_cast<const sockaddr*>(&name), sizeof name) == 0) break;
      std::this_thread::sleep_for(Duration{1});
    }
    return agent;
  }

  static std::string read_from(const Descriptor& from) {
    char buffer[64];
    const ssize_t bytes_read = ::read(from.get(), buffer, sizeof buffer);
    return {buffer, bytes_read > 0 ? static_cast<std::size_t>(bytes_read) : 0};
  }

  test::TempDirectory directory;
  const std::function<bool()> never = [] { return false; };
  std::string path = directory / "run/relay.sock";
  Pipe to_relay = std::move(*make_pipe());
  Pipe from_relay = std::move(*make_pipe());
};

TEST_F(RelayTest, ForwardsBothWaysUntilTheSessionCloses) {
  Result<void> result;
  std::thread relaying([&] {
    result = relay(path, to_relay.read.get(), from_relay.write.get(), Duration{10'000}, never);
  });
  const Descriptor agent = dial();

  ASSERT_EQ(::write(agent.get(), "hello", 5), 5);
  EXPECT_EQ(read_from(from_relay.read), "hello");
  ASSERT_EQ(::write(to_relay.write.get(), "assign", 6), 6);
  EXPECT_EQ(read_from(agent), "assign");

  to_relay.write.close();
  relaying.join();
  EXPECT_TRUE(result) << result.error().message;
  EXPECT_EQ(read_from(agent), "");
  EXPECT_NE(::access(path.c_str(), F_OK), 0);
}

TEST_F(RelayTest, ReturnsWhenTheAgentDisconnects) {
  Result<void> result;
  std::thread relaying([&] {
    result = relay(path, to_relay.read.get(), from_relay.write.get(), Duration{10'000}, never);
  });
  dial().close();

  relaying.join();
  EXPECT_TRUE(result);
}

TEST_F(RelayTest, TimesOutIfTheAgentDoesNotConnect) {
  const auto result = relay(path, to_relay.read.get(), from_relay.write.get(), Duration{20}, never);

  ASSERT_FALSE(result);
  EXPECT_EQ(result.error().code, Code::TimedOut);
  EXPECT_NE(::access(path.c_str(), F_OK), 0);
}

TEST_F(RelayTest, FailsIfTheSessionClosesBeforeTheAgentConnects) {
  to_relay.write.close();

  const auto result =
      relay(path, to_relay.read.get(), from_relay.write.get(), Duration{10'000}, never);

  ASSERT_FALSE(result);
  EXPECT_EQ(result.error().code, Code::Unavailable);
}

TEST_F(RelayTest, DoesNotRemoveTheSocketOfANewerRelay) {
  Result<void> result;
  std::thread first([&] {
    result = relay(path, to_relay.read.get(), from_relay.write.get(), Duration{10'000}, never);
  });
  while (::access(path.c_str(), F_OK) != 0) std::this_thread::yield();
  ASSERT_EQ(::unlink(path.c_str()), 0);
  ASSERT_TRUE(replace_file(path, "newer relay"));

  to_relay.write.close();
  first.join();

  EXPECT_EQ(::access(path.c_str(), F_OK), 0);
}

TEST_F(RelayTest, GivesWayToAHigherTerm) {
  Presence own = *Presence::open(directory / "run/presence");
  ASSERT_TRUE(own.announce_coordinator(4));
  Result<void> result;
  std::thread relaying([&] {
    result = relay(path, to_relay.read.get(), from_relay.write.get(), Duration{10'000},
                   [&] { return own.has_coordinator(5); });
  });
  const Descriptor agent = dial();
  Presence other = *Presence::open(directory / "run/presence");
  ASSERT_TRUE(other.announce_coordinator(4));
  ASSERT_EQ(::write(agent.get(), "hello", 5), 5);
  EXPECT_EQ(read_from(from_relay.read), "hello");

  ASSERT_TRUE(other.announce_coordinator(5));
  relaying.join();
  ASSERT_FALSE(result);
  EXPECT_EQ(result.error().code, Code::Refused);
}

TEST(WitnessTest, ReportsTheStateAndWhoIsPresent) {
  const test::TempDirectory directory;
  const Paths paths{directory.path()};
  const Presence presence = *Presence::open(paths.presence());
  EXPECT_EQ(observe_coordinators(paths, presence), protocol::WitnessReport{});

  ASSERT_TRUE(
      replace_file(paths.state(),
                   protocol::encode_state({.cluster = ClusterId("c"), .term = 2, .revision = 9})));
  ASSERT_TRUE(replace_file(paths.state_copy(), "copy"));
  std::optional<Presence> other = *Presence::open(paths.presence());
  ASSERT_TRUE(other->announce_standby());
  protocol::WitnessReport report = observe_coordinators(paths, presence);
  EXPECT_EQ(report.version, (protocol::LedgerVersion{2, 9}));
  EXPECT_EQ(report.copy_digest, sha256("copy"));
  EXPECT_TRUE(report.has_standby);
  EXPECT_FALSE(report.has_coordinator);

  ASSERT_TRUE(other->announce_coordinator(0));
  EXPECT_TRUE(observe_coordinators(paths, presence).has_coordinator);
  other.reset();
  report = observe_coordinators(paths, presence);
  EXPECT_FALSE(report.has_coordinator || report.has_standby);
}

}  // namespace relay_test
}  // namespace skep::agent
