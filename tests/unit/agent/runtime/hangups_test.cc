#include "agent/runtime/executor/hangups.h"

#include <gtest/gtest.h>
#include <sys/socket.h>

#include <array>

namespace skep::agent::executor {
namespace hangups_test {

class HangupsTest : public testing::Test {
 protected:
  void SetUp() override {
    std::array<int, 2> ends{};
    ASSERT_EQ(::socketpair(AF_UNIX, SOCK_STREAM, 0, ends.data()), 0);
    ours = Descriptor(ends[0]);
    theirs = Descriptor(ends[1]);
    hangups.watch(ours.get());
  }

  const HangupWatcher hangups;
  Descriptor ours;
  Descriptor theirs;
};

TEST_F(HangupsTest, ReportsAPeerCloseOnceAndIgnoresData) {
  ASSERT_EQ(::write(theirs.get(), "row", 3), 3);
  EXPECT_FALSE(hangups.take());
  theirs.close();
  EXPECT_TRUE(hangups.take());
  EXPECT_FALSE(hangups.take());
}

TEST_F(HangupsTest, IgnoresALocalClose) {
  ours.close();
  theirs.close();
  EXPECT_FALSE(hangups.take());
}

}  // namespace hangups_test
}  // namespace skep::agent::executor
