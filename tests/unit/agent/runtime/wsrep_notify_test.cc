// Runs wsrep-notify with the call sequences that MariaDB 10.11 produces.

#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <sstream>

#include "agent/clients/server_state.h"
#include "common/processes.h"
#include "tests/fakes/wsrep_status.h"
#include "tests/support/temp_directory.h"

namespace skep::agent::database {
namespace wsrep_notify_test {

class WsrepNotifyTest : public testing::Test {
 protected:
  /// The database is open and has the zero UUID, as during DDL or after a lost vote.
  WsrepNotifyTest() {
    put("ibtmp1");
    put("grastate.dat", "uuid:    00000000-0000-0000-0000-000000000000\n");
  }
  void put(const std::string& name, const std::string& text = "") {
    std::ofstream(directory / name) << text;
  }
  std::string text_of(std::string_view name) {
    return (std::ostringstream() << std::ifstream(directory / std::string(name)).rdbuf()).str();
  }
  ServerState notify(const std::string& status, const std::string& primary) {
    const auto program =
        std::filesystem::read_symlink("/proc/self/exe").replace_filename("wsrep-notify");
    EXPECT_TRUE(run({.argv = {program, "--to", directory / "socket", "--datadir", directory / ".",
                              "--status", status, "--primary", primary},
                     .timeout = Duration(10'000)}));
    return parse_server_state(text_of(kServerStateName));
  }
  bool marked() { return std::filesystem::exists(directory / std::string(kInconsistentName)); }

  test::TempDirectory directory;
};

TEST_F(WsrepNotifyTest, MarksAMemberThatWasVotedOut) {
  EXPECT_EQ(notify("joined", "yes"), ServerState::Joining);
  EXPECT_EQ(notify("synced", "yes"), ServerState::Synced);
  EXPECT_FALSE(marked());
  EXPECT_EQ(notify("connected", "no"), ServerState::NonPrimary);
  EXPECT_TRUE(marked());
  EXPECT_EQ(notify("disconnected", "no"), ServerState::Disconnected);
}

TEST_F(WsrepNotifyTest, DoesNotMarkAfterAShutdownDuringDdl) {
  notify("disconnecting", "no");
  EXPECT_EQ(notify("disconnected", "no"), ServerState::Stopping);
  EXPECT_FALSE(marked());
}

TEST_F(WsrepNotifyTest, MarksAMemberThatLosesAVoteDuringItsShutdown) {
  notify("disconnecting", "no");
  put(std::string(kStatusFileName), fakes::wsrep_status_file(fakes::kLostVoteMessage));
  EXPECT_EQ(notify("disconnected", "no"), ServerState::Stopping);
  EXPECT_TRUE(marked());
}

TEST_F(WsrepNotifyTest, DoesNotMarkAfterLosingQuorumDuringDdl) {
  put("gvwstate.dat");
  notify("connected", "no");
  EXPECT_FALSE(marked());
}

TEST_F(WsrepNotifyTest, DoesNotMarkAfterAFailedSst) {
  put("sst_in_progress");
  notify("disconnected", "no");
  EXPECT_FALSE(marked());
}

TEST_F(WsrepNotifyTest, DoesNotMarkAMemberThatKeptItsUuid) {
  put("grastate.dat", "uuid:    1422ae60-052f-11f2-8a80-6640e2072aa7\n");
  EXPECT_EQ(notify("disconnected", "no"), ServerState::Disconnected);
  EXPECT_FALSE(marked());
}

TEST_F(WsrepNotifyTest, MarksAnUnopenedDatabaseOnlyAfterAReversal) {
  std::filesystem::remove(directory / "ibtmp1");
  EXPECT_EQ(notify("disconnected", "no"), ServerState::NonPrimary);
  EXPECT_FALSE(marked());
  put(std::string(kStatusFileName), "Reversing history");
  notify("disconnected", "no");
  EXPECT_EQ(text_of(kInconsistentName), "Reversing history");
}

}  // namespace wsrep_notify_test
}  // namespace skep::agent::database
