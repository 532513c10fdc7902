#include <gtest/gtest.h>

#include <map>

#include "agent/clients/server_state.h"
#include "agent/datadir/start_planner.h"
#include "common/strings.h"
#include "tests/fakes/fake_start.h"
#include "tests/fakes/wsrep_status.h"

namespace skep::agent::datadir {
namespace start_test {

const protocol::Position kPosition{"6f1d2c3a-7b1e-11f0-9d55-0242ac110002", 42};
const std::string kValid = serialize(database::SavedState{{.uuid = kPosition.uuid}});
const std::string kZeroed =
    serialize(database::SavedState{{.uuid = std::string(protocol::kZeroUuid)}});

TEST(ClassifyTest, RecognizesEveryKind) {
  const auto kind = [](std::string_view names, const std::optional<std::string>& grastate) {
    return classify(split_fields(names), grastate, /*bootstrapping=*/false).kind;
  };
  EXPECT_EQ(kind("lost+found", {}), Kind::Empty);
  EXPECT_EQ(kind("galera.cache", ""), Kind::NoState);
  EXPECT_EQ(kind("ibdata1", kZeroed), Kind::NoState);
  EXPECT_EQ(kind("mysql", {}), Kind::Standalone);
  EXPECT_EQ(kind("ibdata1 ibtmp1 skep-intact", kValid), Kind::Member);
  EXPECT_EQ(kind("ibdata1", "corrupt"), Kind::Member);
  EXPECT_EQ(kind("ibtmp1 skep-ahead", kZeroed), Kind::Ahead);
  EXPECT_EQ(kind("ibtmp1 skep-intact", kZeroed), Kind::InterruptedDdl);
  EXPECT_EQ(kind("skep-intact sst_in_progress", kZeroed), Kind::SstRequested);
  EXPECT_EQ(kind("skep-intact", kZeroed), Kind::SstAbandoned);
  EXPECT_EQ(kind("ibdata1 skep-series", kZeroed), Kind::InterruptedDdl);
  EXPECT_EQ(kind(".sst ibdata1 skep-intact skep-series", kZeroed), Kind::NoState);
  EXPECT_EQ(kind("ibdata1 sst_in_progress", kValid), Kind::InterruptedSst);
  EXPECT_EQ(classify({"mysql"}, {}, /*bootstrapping=*/true).kind, Kind::NoState);
}

TEST(TokenTest, ParsesOnlyWhatItSerializes) {
  const std::string text = serialize(Token{Order::BootstrapFrom, 7, kPosition});
  EXPECT_EQ(serialize(parse_token(text).value()), text);
  for (const char* invalid : {"", "join 1", "join-sst", "join-sst 0", "join-sst -1", "join-sst 1 2",
                              "bootstrap-from 1", "bootstrap-from 1 x:1"}) {
    EXPECT_FALSE(parse_token(invalid)) << invalid;
  }
}

TEST(LostVoteTest, IgnoresTheMessageInsideAnotherOne) {
  for (const char* prefix : {"Slave SQL: Query: '", R"(x\"\n\"msg\": \")"}) {
    const std::string message = std::string(prefix) + fakes::kLostVoteMessage;
    EXPECT_FALSE(database::reports_lost_vote(fakes::wsrep_status_file(message))) << prefix;
  }
}

class StartPlannerTest : public testing::Test {
 protected:
  /// Returns the action that ends the program, or nullopt if it is killed after `limit` actions.
  std::optional<StartAction> run(StartMode mode, int limit) {
    const fakes::FakeVolume volume{
        .text =
            [this](const std::string& path) {
              return files.contains(path) ? std::optional(files.at(path)) : std::nullopt;
            },
        .put = [this](const std::string& path, const std::string& text) { files[path] = text; },
        .remove = [this](const std::string& path) { files.erase(path); },
        .list =
            [this](const std::string& path) {
              std::vector<std::string> names;
              for (const auto& [name, text] : files) {
                if (name.starts_with(path + "/")) names.push_back(name.substr(path.size() + 1));
              }
              return names;
            }};
    fakes::FakeStart program(volume, "", mode);
    program.amend_facts = [this](StartFacts& facts) {
      facts.server_series = "10.11";
      facts.options = options;
    };
    while (limit-- > 0) {
      StartAction action = program.step();
      if (const auto* recover = std::get_if<RecoverPosition>(&action))
        recovered_with = recover->binary_log;
      if (std::holds_alternative<Launch>(action) || std::holds_alternative<Refuse>(action) ||
          std::holds_alternative<ReportPosition>(action)) {
        return action;
      }
    }
    return std::nullopt;
  }

  /// Kills a start after each of its actions in turn. Returns how each following run ends.
  template <typename Ending>
  std::vector<Ending> after_every_kill(StartMode mode = StartMode::Server) {
    std::vector<Ending> endings;
    const auto initial = files;
    for (bool killed = true; killed;) {
      files = initial;
      killed = !run(StartMode::Server, static_cast<int>(endings.size()));
      endings.push_back(std::get<Ending>(run(mode, 100).value()));
    }
    return endings;
  }

  void give_member_files(std::string_view names) {
    files["/data/grastate.dat"] = kValid;
    for (const std::string& name : split_fields(names)) files["/data/" + name] = "";
  }

  std::vector<std::string> options;
  std::string recovered_with;  // The binary log that overrode the options.
  std::map<std::string, std::string> files{{"/data/grastate.dat", kZeroed},
                                           {"/data/ibdata1", to_string(kPosition)}};
};

TEST_F(StartPlannerTest, RestoresThePositionIfTheTransferNeverBegan) {
  files["/data/sst_in_progress"] = "";
  files["/data/skep-intact"] = to_string(kPosition) + " " + to_string(kPosition);
  for (const auto& launched : after_every_kill<Launch>()) EXPECT_EQ(launched.position, kPosition);
}

TEST_F(StartPlannerTest, RecoversWithABinaryLogThatWasTurnedOffAndThenRemovesIt) {
  give_member_files("ibtmp1 mysql-bin.000007 mysql-bin.index");
  run(StartMode::Recover, 100);
  EXPECT_EQ(recovered_with, "mysql-bin");
  EXPECT_TRUE(files.contains("/data/mysql-bin.index"));
  for (const auto& launched : after_every_kill<Launch>()) EXPECT_EQ(launched.position, kPosition);
  EXPECT_FALSE(files.contains("/data/mysql-bin.index"));
  EXPECT_FALSE(files.contains("/data/mysql-bin.000007"));
}

TEST_F(StartPlannerTest, KeepsTheFilesOfARenamedBinaryLog) {
  give_member_files("own.000001 own.index");
  options = {"log_bin=mysql-bin"};
  run(StartMode::Server, 100);
  EXPECT_EQ(recovered_with, "own");
  EXPECT_FALSE(files.contains("/data/own.index"));
  EXPECT_TRUE(files.contains("/data/own.000001"));
}

TEST_F(StartPlannerTest, LeavesConfiguredLogsAlone) {
  give_member_files("own.000001 own.index a-relay-bin.000001 a-relay-bin.index");
  for (const char* option : {"log_bin=own", "log_bin=own.log", "relay_log=own"}) {
    options = {option};
    run(StartMode::Server, 100);
    EXPECT_EQ(recovered_with, "") << option;
    EXPECT_TRUE(files.contains("/data/own.index")) << option;
  }
}

TEST_F(StartPlannerTest, NeverJoinsUnlessALostVoteIsRuledOut) {
  // The server was killed, or it shut down after a join by IST, or after an SST or a bootstrap.
  for (const char* trace : {"ibtmp1", "skep-intact", "skep-series"}) {
    files = {{"/data/grastate.dat", kZeroed}, {"/data/ibdata1", to_string(kPosition)}};
    files[std::string("/data/") + trace] = "";
    for (const auto& end : after_every_kill<Refuse>())
      EXPECT_EQ(end.exit, StartExit::UnsuitableData) << trace;
  }
}

TEST_F(StartPlannerTest, ABootstrapForgetsThatNoVoteWasLost) {
  files["/data/ibtmp1"] = files["/data/skep.no-vote-lost"] = "";
  files["/control/token"] = serialize(Token{Order::BootstrapFrom, 2, kPosition});
  EXPECT_TRUE(std::get<Launch>(run(StartMode::Server, 100).value()).new_cluster);
  EXPECT_FALSE(files.contains("/data/skep.no-vote-lost"));
}

TEST_F(StartPlannerTest, DifferingDataJoinsOnlyUntilItIsRefusedAnIst) {
  give_member_files("skep-inconsistent");
  EXPECT_EQ(std::get<Launch>(run(StartMode::Server, 100).value()).position, kPosition);
  files["/data/grastate.dat"] = kZeroed;
  files["/data/sst_in_progress"] = "";
  for (const auto& end : after_every_kill<Refuse>()) EXPECT_EQ(end.exit, StartExit::UnsuitableData);
  EXPECT_EQ(std::get<ReportPosition>(run(StartMode::Recover, 100).value()).position, kPosition);
}

TEST_F(StartPlannerTest, RefusesAnotherClustersDataBehindACorruptGrastate) {
  files["/data/grastate.dat"] = "";
  files["/control/cluster-uuid"] = "11111111-7b1e-11f0-9d55-0242ac110002\n";
  for (const auto& end : after_every_kill<Refuse>()) EXPECT_EQ(end.exit, StartExit::UnsuitableData);
}

TEST_F(StartPlannerTest, JoinsBySstAfterInterruptedDdl) {
  files["/data/ibtmp1"] = files["/data/gvwstate.dat"] = files["/data/skep.no-vote-lost"] = "";
  files["/data/skep-intact"] = to_string(kPosition) + " " + to_string(kPosition);
  for (const auto& launched : after_every_kill<Launch>()) EXPECT_FALSE(launched.position);
  EXPECT_FALSE(files.contains("/data/gvwstate.dat"));
}

TEST_F(StartPlannerTest, KeepsReportingThePositionAfterInterruptedDdl) {
  files["/data/ibtmp1"] = "";
  for (const auto& report : after_every_kill<ReportPosition>(StartMode::Recover)) {
    EXPECT_EQ(report.position, kPosition);
  }
}

TEST_F(StartPlannerTest, NeverJoinsAfterALostVote) {
  files[std::string(database::kStatusFilePath)] = fakes::wsrep_status_file(fakes::kLostVoteMessage);
  for (const auto& end : after_every_kill<Refuse>()) EXPECT_EQ(end.exit, StartExit::UnsuitableData);
}

TEST_F(StartPlannerTest, NeverJoinsWithTransactionsThatTheClusterLacks) {
  files["/data/grastate.dat"] = kValid;
  files["/data/ibtmp1"] = "";
  files["/data/skep-ahead"] = "42 41\n";
  for (const auto& end : after_every_kill<Refuse>()) EXPECT_EQ(end.exit, StartExit::UnsuitableData);
}

TEST_F(StartPlannerTest, JoinsIfTheExtraWriteSetsWereNeverApplied) {
  files["/data/grastate.dat"] = kValid;
  files["/data/ibtmp1"] = "";
  files["/data/skep-ahead"] = "44 42\n";
  for (const auto& launched : after_every_kill<Launch>()) EXPECT_EQ(launched.position, kPosition);
}

TEST_F(StartPlannerTest, RefusesDataOfANewerSeries) {
  files["/data/skep-series"] = "11.8\n";
  for (const auto& end : after_every_kill<Refuse>()) EXPECT_EQ(end.exit, StartExit::WrongSeries);
}

}  // namespace start_test
}  // namespace skep::agent::datadir
