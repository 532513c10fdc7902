// Drives a keeper and its follower with scripted members, and checks the SQL that they send.

#include "agent/site/keeper.h"

#include <gmock/gmock.h>

#include "agent/effects/results.h"
#include "agent/site/following.h"
#include "common/sql.h"
#include "common/strings.h"

namespace skep::agent::site {
namespace keeper_test {

using protocol::FollowState;
using protocol::SiteRole;
using testing::AllOf;
using testing::HasSubstr;
using testing::Not;

constexpr const char* kOpens = "read_only = OFF";
constexpr const char* kCloses = "GLOBAL read_only = ON";
constexpr const char* kResumes = "START SLAVE 'skep_import' SQL_THREAD";

/// What a member answers.
struct Member {
  std::string history;
  std::string logged;
  SiteMark mark{GateState::Closed};
  std::string series = "11.8";
  Record record{.version = 5, .leadership = {1, 0}, .highest_number = 1, .history = "uuid-a 61"};

  Rows variables() const {
    const std::string closed = mark.gate == GateState::Closed ? "1" : "0";
    return {{{to_init_slave(mark), closed, closed, "", history, series + ".3-MariaDB", logged,
              "10.0.0.1:3306", "90000"}}};
  }
  Rows record_row() const {
    return {
        {{std::to_string(record.version), std::to_string(record.leadership.epoch),
          std::to_string(record.leadership.primary), std::string(protocol::to_string(record.phase)),
          std::to_string(record.request), std::to_string(record.highest_number), record.history,
          record.former_history, record.inherited.text(), "0",
          std::to_string(record.heartbeat.time_since_epoch().count())}}};
  }
};

class KeeperTest : public testing::Test {
 protected:
  void become_site(SiteNumber number) {
    spec.node = NodeId("sw1");
    spec.peers = {{.node = spec.node, .private_address = "10.0.1.1"}};
    spec.endpoint.monitor.authorities = "the client CA";
    spec.site = protocol::SiteSpec{
        .number = number,
        .paired = {{.number = 1 - number, .promotable = true, .addresses = {"10.0.0.1:3306"}}},
        .known = {1, 0}};
    if (number == 1) {
      std::swap(own, other);
      spec.site->seed = {"uuid-b", "700-7000-40"};
    }
  }

  /// Gives the replica a follower's row that names its member.
  void hold_follower_row() {
    const std::string id = std::to_string(follower_id(*spec.site));
    follower_row = Rows{{{id, "4", id, "0", "sw1", "", "1", "1", "700-7000-40", "", "7001",
                          "700-7000-42,702-7001-9", "700-7000-42", "0"}}};
  }

  void set_replica(const char* receiving, const char* error_number, const char* state = "") {
    std::vector<std::string> status(60, "0");
    status[0] = "skep_import";
    status[1] = state;
    status[3] = "10.0.0.1";
    status[5] = "3306";
    status[12] = receiving;
    status[13] = "Yes";
    status[36] = error_number;
    status[37] = status[39] = "";
    replicas = Rows{{status}};
  }

  /// As a comparison of the sites does.
  void hold_replica(const char* applying, const char* until) {
    set_replica("Yes", "0");
    replicas.rows[0][13] = applying;
    replicas.rows[0][25] = until;
  }

  EffectResult answer(const Effect& effect) {
    if (const auto* remote = std::get_if<RunRemoteSql>(&effect)) {
      if (!is_linked) return Error{Code::TimedOut, "no answer"};
      if (remote->statements.back().starts_with("UPDATE")) sent += remote->statements.back();
      return RemoteRows{.completed = {{}, other.variables(), other.record_row()}};
    }
    const auto* sql = std::get_if<RunSql>(&effect);
    if (sql == nullptr) return Done{};
    const std::string& last = sql->statements.back();
    if (contains(last, "SELECT @@global.init_slave")) return own.variables();
    if (last.starts_with("SELECT version")) return own.record_row();
    if (last.starts_with("SELECT epoch")) return Rows{};
    if (last == "SHOW ALL SLAVES STATUS") return replicas;
    if (last.starts_with("SHOW GLOBAL STATUS")) return Rows{{{"wsrep_ready", "ON"}}};
    if (contains(last, "SELECT id, @version")) return follower_row;
    sent += join(sql->statements, ";\n") + "\n";
    return Rows{};
  }

  std::vector<EffectResult> answer_all(const std::vector<Effect>& effects) {
    std::vector<EffectResult> results;
    results.reserve(effects.size());
    for (const Effect& effect : effects) results.push_back(answer(effect));
    return results;
  }

  /// Returns the statements that would have changed something. None of them does.
  std::string run(Duration time) {
    follower.set_spec(spec);
    follower.set_member(true);
    keeper.set_spec(spec);
    for (const Tick end = now + time; now < end; now += 50ms) {
      for (const Batch& batch : keeper.advance({true, is_writer, is_connected}, now))
        keeper.on_results(batch.activity, answer_all(batch.effects), now);
      if (const auto due = follower.due(); due && *due <= now)
        follower.on_results(answer_all(follower.next(now)), true, now);
    }
    return std::exchange(sent, "");
  }

  protocol::SiteStatus status() const { return keeper.status(now).value(); }

  protocol::NodeSpec spec;
  live_import::Follower follower;
  Keeper keeper{follower};
  Tick now = Tick{} + 1h;
  Member own{"uuid-a 61", "700-7000-50,701-7000-3"};
  Member other{"uuid-b 62", "700-7000-42,702-7001-9"};
  Rows replicas;
  Rows follower_row;
  bool is_writer = true;
  bool is_linked = true;
  bool is_connected = true;
  std::string sent;
};

TEST_F(KeeperTest, APrimaryStaysClosedAfterAnOutageUntilItsPartnerAnswers) {
  become_site(0);
  is_linked = false;
  EXPECT_THAT(run(1min), Not(HasSubstr(kOpens)));
  EXPECT_EQ(status().role, SiteRole::Unconfirmed);
  EXPECT_TRUE(keeper.is_closed());
  is_linked = true;
  EXPECT_THAT(run(5s), HasSubstr(kOpens));
}

TEST_F(KeeperTest, ItAlsoStaysClosedWhileItsPartnerIsPromotedByForce) {
  become_site(0);
  other.mark.closed_for = 1;
  EXPECT_THAT(run(1min), Not(HasSubstr(kOpens)));
  other.mark.closed_for = 0;  // The operator has aborted it.
  EXPECT_THAT(run(5s), HasSubstr(kOpens));
}

TEST_F(KeeperTest, WithoutAPartnerItOpensAtOnce) {
  become_site(0);
  spec.site->paired[0].promotable = false;
  is_linked = false;
  EXPECT_THAT(run(1s), HasSubstr(kOpens));
}

TEST_F(KeeperTest, AConfirmationCountsOnlyOnceAndOnlyFromAConnectedCoordinator) {
  become_site(0);
  is_linked = is_connected = false;
  spec.site->request = {3, protocol::SiteAction::Confirm, 1};
  EXPECT_THAT(run(5s), Not(HasSubstr(kOpens)));
  is_connected = true;
  own.record.request = 3;
  EXPECT_THAT(run(5s), Not(HasSubstr(kOpens)));
  own.record.request = 2;
  EXPECT_THAT(run(5s), AllOf(HasSubstr("request = 3"), HasSubstr(kOpens)));
}

TEST_F(KeeperTest, ARunningPrimaryNeedsNoReplicaButClosesAtFirstContactWithASuccessor) {
  become_site(0);
  own.mark = {GateState::Open, 1};
  is_linked = false;
  EXPECT_THAT(run(10min), AllOf(HasSubstr("heartbeat = "), Not(HasSubstr(kCloses))));
  other.record.leadership = {2, 1};
  other.record.inherited = *GtidPosition::parse("700-7000-42");
  is_linked = true;
  // The scripted member does not close, which must not keep the others from learning of it.
  EXPECT_THAT(run(5s), AllOf(HasSubstr(kCloses), HasSubstr("phase = 'superseded'"),
                             HasSubstr("inherited = '700-7000-42'")));
  EXPECT_EQ(status().role, SiteRole::Superseded);
  EXPECT_EQ(status().inherited, "");
}

TEST_F(KeeperTest, AMemberThatCannotBeMadeReadOnlyIsReportedAsWritable) {
  become_site(1);
  own.mark = {GateState::Closing};
  run(1s);
  EXPECT_TRUE(status().writable);
  own.mark = {GateState::Closed};
  run(2s);
  EXPECT_FALSE(status().writable);
}

TEST_F(KeeperTest, ASwitchThatCannotFinishIsGivenUp) {
  become_site(0);
  own.record.phase = Phase::Closed;
  own.record.request = 3;
  own.mark = {GateState::Closed, 1, 3};
  is_linked = is_connected = false;
  EXPECT_THAT(run(25s), Not(HasSubstr("phase = ")));
  EXPECT_THAT(run(10s), AllOf(HasSubstr("phase = 'serving'"), Not(HasSubstr("'handed_over',"))));
}

TEST_F(KeeperTest, AReplicaStartsFromItsSeedAndFromNoOtherData) {
  become_site(1);
  own.logged = "702-7001-9";
  EXPECT_THAT(run(2s), HasSubstr("VALUES ('uuid-b', '700-7000-40', '', TRUE)"));
  own.history = "uuid-restored 62";
  run(1s);
  EXPECT_THAT(run(2s), Not(HasSubstr("INSERT")));
  EXPECT_EQ(status().progress->state, FollowState::PositionUnknown);
}

TEST_F(KeeperTest, TheFollowerAsksForTheSourcesPositionInDomainsThatItDoesNotFollow) {
  become_site(1);
  hold_follower_row();
  EXPECT_THAT(run(3s), AllOf(HasSubstr("gtid_slave_pos = '700-7000-42,701-7000-3'"),
                             HasSubstr("MASTER_HOST = '10.0.0.1'"),
                             HasSubstr("MASTER_SSL_VERIFY_SERVER_CERT = 1"),
                             HasSubstr("IGNORE_DOMAIN_IDS = (701)")));
}

TEST_F(KeeperTest, EachMemberOfAReplicaPreparesForSequencesBeforeItFollows) {
  constexpr std::size_t kIsSelf = 6, kOnDisk = 13;
  become_site(1);
  hold_follower_row();
  follower_row.rows[0][kOnDisk] = "1";
  for (const char* is_holder : {"0", "1"}) {
    follower_row.rows[0][kIsSelf] = is_holder;
    EXPECT_THAT(run(3s), AllOf(HasSubstr("ENGINE = BLACKHOLE"), Not(HasSubstr("START SLAVE"))));
  }
  follower_row.rows[0][kOnDisk] = "0";
  EXPECT_THAT(run(5s), AllOf(HasSubstr("START SLAVE"), Not(HasSubstr("BLACKHOLE"))));
}

TEST_F(KeeperTest, NothingIsFollowedAfterTheSourcesHistoryHasChanged) {
  become_site(1);
  hold_follower_row();
  other.history = other.record.history = "uuid-a 612E37";
  EXPECT_THAT(run(10s), Not(HasSubstr("START SLAVE")));
  EXPECT_EQ(status().progress->state, FollowState::HistoryChanged);
}

TEST_F(KeeperTest, NorIsASourceOfANewerSeries) {
  become_site(1);
  hold_follower_row();
  own.series = "10.11";
  EXPECT_THAT(run(10s), Not(HasSubstr("START SLAVE")));
  EXPECT_EQ(status().progress->state, FollowState::Blocked);
  EXPECT_EQ(status().source_series, "11.8");
}

TEST_F(KeeperTest, SaysWhenNoMemberOfTheSourceHasTheBinlogs) {
  become_site(1);
  hold_follower_row();
  set_replica("No", "1236");
  run(5s);
  EXPECT_EQ(status().progress->state, FollowState::BinlogsMissing);
}

TEST_F(KeeperTest, TheRelayLogIsKeptWhileTheSourceIsAwayAndTheLagGrows) {
  become_site(1);
  hold_follower_row();
  set_replica("Yes", "0");
  other.record.heartbeat = own.record.heartbeat + 3s;
  EXPECT_THAT(run(5s), HasSubstr("state = 'following', position = '700-7000-42'"));
  is_linked = false;
  run(10s);
  set_replica("Connecting", "2003");
  EXPECT_THAT(run(50s), Not(HasSubstr("STOP SLAVE")));
  EXPECT_EQ(status().progress->state, FollowState::SourceUnreachable);
  EXPECT_GT(status().progress->lag, 1min);
}

TEST_F(KeeperTest, TheLagGrowsBehindASourceThatWasSuperseded) {
  become_site(1);
  spec.site->paired[0].promotable = false;
  hold_follower_row();
  set_replica("Yes", "0");
  run(5s);
  EXPECT_LT(status().progress->lag, 5s);
  other.record.leadership = own.record.leadership = {2, 2};
  other.record.phase = own.record.phase = Phase::Superseded;
  run(5s);
  EXPECT_GT(status().progress->lag, 1min);
}

TEST_F(KeeperTest, AReplicaTellsItsSourceThatItDiffers) {
  become_site(1);
  hold_follower_row();
  set_replica("Yes", "0");
  EXPECT_THAT(run(5s), HasSubstr("differs = FALSE"));
  spec.site->differs = true;
  EXPECT_THAT(run(5s), HasSubstr("differs = TRUE"));
}

TEST_F(KeeperTest, AForcedPromotionFirstAppliesAllThatWasReceived) {
  become_site(1);
  hold_follower_row();
  is_linked = false;
  spec.site->request = {1, protocol::SiteAction::Promote, 1};
  set_replica("Connecting", "2003");
  const SiteMark promoting{.closed_for = 1};
  EXPECT_THAT(run(1s),
              AllOf(HasSubstr("IO_THREAD"), HasSubstr(quote_string(to_init_slave(promoting)))));
  own.mark = promoting;
  set_replica("No", "2003", "Updating");
  run(200ms);
  EXPECT_EQ(run(5s), "");
  set_replica("No", "2003", "Slave has read all relay log; waiting for more updates");
  EXPECT_THAT(run(1s), AllOf(HasSubstr("STOP SLAVE"), Not(HasSubstr("epoch = 2"))));
  replicas = {};
  EXPECT_THAT(run(1s), HasSubstr("exact = TRUE, position = '700-7000-42'"));
  follower_row.rows[0][3] = "1";
  follower_row.rows[0][8] = "700-7000-42";
  EXPECT_THAT(run(1s), AllOf(HasSubstr("epoch = 2, primary_site = 1"),
                             HasSubstr("inherited = '700-7000-42,702-7001-9'"),
                             HasSubstr("SET cluster = 'uuid-b' WHERE cluster = 'uuid-a'")));
}

TEST_F(KeeperTest, AHeldReplicaStillFollowsAndIsLetGoIfThatLasts) {
  become_site(1);
  hold_follower_row();
  hold_replica("No", "None");
  EXPECT_THAT(run(12s), Not(HasSubstr("SLAVE")));
  EXPECT_EQ(status().progress->state, FollowState::Following);
  EXPECT_THAT(run(6s), AllOf(HasSubstr(kResumes), Not(HasSubstr("RESET SLAVE"))));
}

TEST_F(KeeperTest, AHoldYieldsToASwitch) {
  become_site(1);
  hold_follower_row();
  hold_replica("No", "Master");
  EXPECT_THAT(run(3s), Not(HasSubstr(kResumes)));
  other.record.phase = Phase::Closing;
  EXPECT_THAT(run(3s), HasSubstr(kResumes));
}

TEST_F(KeeperTest, APromotionEndsAHoldBeforeItStopsReceiving) {
  become_site(1);
  hold_follower_row();
  spec.site->request = {1, protocol::SiteAction::Promote, 1};
  for (const char* applying : {"Yes", "No"}) {
    hold_replica(applying, "Master");
    EXPECT_THAT(run(1s), AllOf(HasSubstr(kResumes), Not(HasSubstr("IO_THREAD"))));
  }
  hold_replica("Yes", "None");
  EXPECT_THAT(run(1s), HasSubstr("END IF;\nSTOP SLAVE 'skep_import' IO_THREAD"));
}

TEST_F(KeeperTest, AnExistingPairingGetsTheAccountsForComparisons) {
  become_site(0);
  EXPECT_THAT(join(check_pairings(*spec.site).statements, ";"),
              AllOf(HasSubstr("'skep_site_1_reader'"), HasSubstr("'skep_site_1_lister'")));
  spec.site->unpaired = {2};
  EXPECT_THAT(join(repair_pairings(*spec.site).statements, ";"),
              AllOf(HasSubstr("GRANT SELECT, BINLOG ADMIN ON *.* TO skep_site_1_reader; END IF"),
                    HasSubstr("NEVER'); GRANT REFERENCES ON *.* TO skep_site_1_lister; END IF"),
                    HasSubstr("DROP USER IF EXISTS skep_site_2_reader")));
}

TEST_F(KeeperTest, AReplicaThatHasLostItsRowDoesNotTakeTheSeedForItsPosition) {
  become_site(1);
  own.logged = "700-7000-45";
  EXPECT_THAT(run(2s), HasSubstr("VALUES ('uuid-b', '700-7000-40', '', FALSE)"));
}

TEST_F(KeeperTest, AFormerPrimaryFollowsFromWhereItsSuccessorTookOver) {
  become_site(0);
  own.record = {.version = 9,
                .leadership = {2, 1},
                .phase = Phase::HandedOver,
                .former_history = own.history};
  other.record = own.record;
  EXPECT_THAT(run(5s), Not(HasSubstr("INSERT")));
  EXPECT_EQ(status().role, SiteRole::Replica);
  other.record.phase = Phase::Serving;
  other.record.history = other.history;
  other.record.inherited = *GtidPosition::parse("700-7000-50,702-7001-9");
  EXPECT_THAT(run(5s), HasSubstr("VALUES ('uuid-a', '702-7001-9', '', TRUE)"));
}

TEST_F(KeeperTest, ADelayedReplicaRunsWithoutItsDelayUpToAStop) {
  become_site(1);
  spec.site->delay = 1h;
  hold_follower_row();
  EXPECT_THAT(run(3s), HasSubstr("MASTER_DELAY = 3600"));
  spec.site->stop_before = "700-7000-45";
  hold_follower_row();
  EXPECT_THAT(run(3s), AllOf(HasSubstr("MASTER_DELAY = 0"),
                             HasSubstr("UNTIL master_gtid_pos = '700-7000-44'")));
}

TEST_F(KeeperTest, EveryMemberDisconnectsASiteThatWasRemoved) {
  become_site(0);
  is_writer = false;
  own.mark = {GateState::Unmarked};
  spec.site->paired.clear();
  spec.site->unpaired = {1};
  EXPECT_THAT(run(5s), AllOf(HasSubstr("KILL USER skep_site_1;"),
                             HasSubstr("KILL USER skep_site_1_reader;")));
  EXPECT_EQ(keeper.due(), std::nullopt);
}

TEST_F(KeeperTest, TheLastUnpairingOpensTheMemberAndRemovesItsMark) {
  become_site(0);
  spec.site->paired.clear();
  EXPECT_THAT(run(1s), AllOf(HasSubstr(kOpens), HasSubstr("init_slave = ''")));
  own.mark = {GateState::Unmarked};
  run(1s);
  EXPECT_EQ(keeper.due(), std::nullopt);
  EXPECT_FALSE(keeper.is_closed());
}

}  // namespace keeper_test
}  // namespace skep::agent::site
