#include "protocol/encoding/state_file.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <filesystem>

#include "common/files.h"
#include "common/processes.h"
#include "common/reasons/state.h"

namespace skep::protocol {
namespace state_file_test {

TEST(StateFile, RoundTrips) {
  const PersistentState state{.cluster = ClusterId("c1"),
                              .term = 2,
                              .instance = InstanceId("i"),
                              .generation = 7,
                              .epoch = 3,
                              .bootstrap_epoch = 1,
                              .state_uuid = "u",
                              .highest_seqno = 99,
                              .seqno_reset_epoch = 2,
                              .recovery_generation = 4};
  EXPECT_EQ(decode_state(encode_state(state)).value(), state);
  EXPECT_EQ(decode_state(encode_state({})).value(), PersistentState{});
}

TEST(StateFile, RejectsMalformedText) {
  for (const char* text :
       {"", "[]", R"({"format":"2"})", R"({"format":2,"cluster":7})",
        R"({"format":2,"cluster":"c","term":-1})", R"({"format":2,"term":3})",
        R"({"format":2,"cluster":"c","epoch":"4"})", R"({"format":2,"highest_seqno":-2})",
        R"({"format":2,"cluster":"c"} x)"}) {
    const auto state = decode_state(text);
    ASSERT_FALSE(state) << text;
    EXPECT_EQ(state.error().code, Code::Corrupt) << text;
  }
}

TEST(StateFile, RefusesOtherFormats) {
  for (const char* text : {R"({"cluster":"c1","term":2,"goal":7})", R"({"format":3})"}) {
    const auto state = decode_state(text);
    ASSERT_FALSE(state) << text;
    EXPECT_EQ(state.error().reason, Reason::NodeStateUnsupported);
  }
}

class PrintStateScriptTest : public testing::Test {
 protected:
  void TearDown() override { std::filesystem::remove_all(root); }

  /// Runs the script with its paths moved below `root`.
  std::string output() const {
    std::string script = print_state_script();
    for (auto pos = script.find(" /var/lib/"); pos != std::string::npos;
         pos = script.find(" /var/lib/", pos + 1)) {
      script.insert(pos + 1, root);
    }
    return run({.argv = {"sh", "-c", script}}).value().out;
  }

  const std::string root = testing::TempDir() + "skep-state-" + std::to_string(::getpid());
};

TEST_F(PrintStateScriptTest, PrintsTheStateFileOrNothing) {
  EXPECT_EQ(output(), "");
  const std::string state = encode_state({.cluster = ClusterId("c1")});
  ASSERT_TRUE(replace_file(root + kStatePath, state));
  EXPECT_EQ(output(), state);
}

TEST_F(PrintStateScriptTest, DetectsEachFileOfVersion01) {
  for (const char* path : kFormat1Paths) {
    ASSERT_TRUE(replace_file(root + path, ""));
    const auto state = decode_state(output());
    ASSERT_FALSE(state) << path;
    EXPECT_EQ(state.error().reason, Reason::NodeStateUnsupported);
    EXPECT_THAT(state.error().message, testing::HasSubstr("Skep 0.1"));
    ASSERT_TRUE(remove_file(root + path));
  }
}

}  // namespace state_file_test
}  // namespace skep::protocol
