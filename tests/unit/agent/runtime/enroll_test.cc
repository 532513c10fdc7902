#include "agent/runtime/enroll.h"

#include <gmock/gmock.h>
#include <sys/stat.h>

#include <array>
#include <nlohmann/json.hpp>

#include "common/files.h"
#include "common/reasons/state.h"
#include "protocol/encoding/state_file.h"
#include "tests/support/temp_directory.h"

namespace skep::agent {
namespace enroll_test {

using testing::HasSubstr;

class EnrollTest : public testing::Test {
 protected:
  test::TempDirectory directory;
  Paths paths{directory.path()};
  Config config{NodeId{"sw1"}, ClusterId{"00c0ffee00c0ffee"}, "tcp://10.77.0.1:7411",
                std::string(40, 'k')};

  nlohmann::json run_enroll() {
    const auto line = enroll(config, paths, "[Unit]\n");
    EXPECT_TRUE(line) << line.error().message;
    EXPECT_EQ(line->find('\n'), std::string::npos);
    return nlohmann::json::parse(*line);
  }
  std::string text(const std::string& path) { return read_file(path)->value_or(""); }
  unsigned mode(const std::string& path) {
    struct stat info {};
    EXPECT_EQ(::stat(path.c_str(), &info), 0) << path;
    return info.st_mode & 0777U;
  }
};

TEST_F(EnrollTest, WritesTheAgentsFilesAndReportsItsIdentity) {
  const auto output = run_enroll();

  EXPECT_EQ(output["agent_key"].get<std::string>().size(), 40U);
  EXPECT_EQ(output["state"]["cluster"], "");
  EXPECT_EQ(output["state"]["term"], 0);
  EXPECT_EQ(*parse_config(text(paths.config())), config);
  EXPECT_EQ(text(paths.unit()), "[Unit]\n");
  EXPECT_EQ(mode(paths.secret_key()), 0600U);
  EXPECT_THAT(output.dump(), testing::Not(HasSubstr(text(paths.secret_key()).substr(0, 40))));
}

TEST_F(EnrollTest, SecondRunKeepsTheKeysAndUpdatesTheEndpoint) {
  const auto first = run_enroll();
  config.endpoint = "ipc:///run/skep/relay.sock";

  const auto second = run_enroll();

  EXPECT_EQ(second, first);
  EXPECT_EQ(parse_config(text(paths.config()))->endpoint, "ipc:///run/skep/relay.sock");
}

TEST_F(EnrollTest, RegeneratesAnIncompleteKeyPair) {
  ASSERT_TRUE(replace_file(paths.secret_key(), "half", 0600));

  const auto output = run_enroll();

  EXPECT_EQ(text(paths.public_key()), output["agent_key"].get<std::string>() + "\n");
  EXPECT_NE(text(paths.secret_key()), "half");
}

TEST_F(EnrollTest, ClonedHostGetsANewKey) {
  const auto image = run_enroll();
  config.node = NodeId{"sw4"};

  const auto output = run_enroll();

  EXPECT_NE(output["agent_key"], image["agent_key"]);
  EXPECT_EQ(text(paths.public_key()), output["agent_key"].get<std::string>() + "\n");
  EXPECT_EQ(run_enroll(), output);
}

TEST_F(EnrollTest, NewCoordinatorKeyReplacesTheAgentsKeyOnce) {
  const auto before = run_enroll();
  config.coordinator_key = std::string(40, 'n');

  const auto after = run_enroll();

  EXPECT_NE(after["agent_key"], before["agent_key"]);
  EXPECT_EQ(run_enroll(), after);
}

TEST_F(EnrollTest, RefusesAHostOfAnotherClusterWithoutChangingIt) {
  protocol::PersistentState state;
  state.cluster = ClusterId{"dead000000000000"};
  state.term = 3;
  ASSERT_TRUE(replace_file(paths.state(), protocol::encode_state(state)));

  const auto output = run_enroll();

  EXPECT_EQ(output["refused"], "this host belongs to cluster dead000000000000");
  EXPECT_EQ(output["state"]["cluster"], "dead000000000000");
  EXPECT_EQ(output["state"]["term"], 3);
  EXPECT_EQ(text(paths.config()), "");
  EXPECT_EQ(text(paths.public_key()), "");
}

TEST_F(EnrollTest, RefusesAHostWithFilesOfVersion01) {
  for (const char* path : protocol::kFormat1Paths) {
    ASSERT_TRUE(replace_file(paths.root + path, "{}"));
    EXPECT_FALSE(read_state_file(paths)) << path;
    const auto result = enroll(config, paths, "");
    ASSERT_FALSE(result) << path;
    EXPECT_EQ(result.error().reason, Reason::NodeStateUnsupported);
    EXPECT_EQ(text(paths.config()), "");
    EXPECT_EQ(text(paths.public_key()), "");
    ASSERT_TRUE(remove_file(paths.root + path));
  }
}

TEST(EnrollFlagsTest, ReportsAllErrorsTogether) {
  constexpr std::array<std::string_view, 5> kFlags{"--node", "sw1", "--colour", "red", "--cluster"};

  const auto config = parse_enroll_flags(kFlags);

  ASSERT_FALSE(config);
  EXPECT_EQ(config.error().message,
            "--colour: unknown option; --cluster: missing; --endpoint: missing; "
            "--coordinator-key: missing");
}

}  // namespace enroll_test
}  // namespace skep::agent
