#include "common/systemd_notifier.h"

#include <gtest/gtest.h>
#include <sys/socket.h>
#include <sys/un.h>

#include <cstring>

#include "tests/support/temp_directory.h"

namespace skep::agent {
namespace systemd_notifier_test {

class SystemdNotifierTest : public testing::Test {
 protected:
  void SetUp() override {
    sockaddr_un name{};
    name.sun_family = AF_UNIX;
    std::strncpy(name.sun_path, path.c_str(), sizeof name.sun_path - 1);
    ASSERT_EQ(::bind(manager.get(), reinterpret_cast<const sockaddr*>(&name), sizeof name), 0);
  }

  std::string receive() {
    char buffer[256];
    const ssize_t bytes_read = ::recv(manager.get(), buffer, sizeof buffer, MSG_DONTWAIT);
    return bytes_read < 0 ? "" : std::string(buffer, static_cast<std::size_t>(bytes_read));
  }

  test::TempDirectory directory;
  std::string path = directory / "notify";
  Descriptor manager{::socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0)};
};

TEST_F(SystemdNotifierTest, SendsReadyOnlyWithTheFirstStatus) {
  SystemdNotifier notify(path);

  notify.ready("reconciling:\npartition");
  EXPECT_EQ(receive(), "READY=1\nSTATUS=reconciling: partition");
  notify.ready("serving");
  EXPECT_EQ(receive(), "STATUS=serving");
  notify.ping_watchdog();
  EXPECT_EQ(receive(), "WATCHDOG=1");
  notify.stopping();
  EXPECT_EQ(receive(), "STOPPING=1");
}

TEST_F(SystemdNotifierTest, SendsNothingWithoutASocket) {
  SystemdNotifier notify("");

  notify.ready("serving");

  EXPECT_EQ(receive(), "");
}

}  // namespace systemd_notifier_test
}  // namespace skep::agent
