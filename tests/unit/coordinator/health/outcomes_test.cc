// What the coordinator concludes from the episodes that the agents report.

#include "coordinator/health/outcomes.h"

#include <gmock/gmock.h>

#include "common/reasons/health.h"
#include "coordinator/health/availability.h"
#include "coordinator/health/flapping.h"
#include "coordinator/model/nodes/episodes.h"
#include "tests/fakes/coordinator/bring_up.h"

namespace skep::coordinator {
namespace outcomes_test {

using namespace std::chrono_literals;
using protocol::Episode;
using protocol::Episodes;
using protocol::Usability;
using testing::HasSubstr;

const Episodes kRecurring{{20s, 3s}, {10s, 3s}, {0s, 3s}};
const Episodes kOneLongEpisode{Episode{0s, 40s}};

TEST(SeriesTest, BeginsAfterTheLastQuietMinute) {
  const Series series = current_series({{100s, 2s}, {20s, 3s}, {10s, 3s}, {0s, 3s}});
  EXPECT_EQ(series.count, 3U);
  EXPECT_EQ(series.time, 9s);
  EXPECT_EQ(series.span, 23s);
}

TEST(SeriesTest, EndsSoonerIfItsEpisodesWereCloseTogether) {
  EXPECT_EQ(current_series({{34s, 1s}, {32s, 1s}, {30s, 1s}}).count, 0U);
  EXPECT_EQ(current_series({{110s, 1s}, {70s, 1s}, {30s, 1s}}).count, 3U);
  EXPECT_EQ(current_series({{141s, 1s}, {101s, 1s}, {61s, 1s}}).count, 0U);
}

TEST(SeriesTest, ASlowOneNeedsFourAccidents) {
  EXPECT_FALSE(current_or_slow_series({{240s, 7s}, {120s, 7s}, {0s, 7s}}).is_recurring());
  EXPECT_EQ(current_or_slow_series({{360s, 7s}, {240s, 7s}, {120s, 7s}, {0s, 7s}}).count, 4U);
  EXPECT_FALSE(
      current_or_slow_series({{360s, 1s}, {240s, 1s}, {120s, 1s}, {0s, 1s}}).is_recurring());
  EXPECT_FALSE(
      current_or_slow_series({{130s, 7s}, {120s, 3s}, {10s, 7s}, {0s, 3s}}).is_recurring());
  EXPECT_EQ(current_or_slow_series({{520s, 7s}, {400s, 7s}, {280s, 7s}, {160s, 7s}}).count, 0U);
}

TEST(SeriesTest, AFaultyAgentCausesNoOverflow) {
  const Series series = current_series(Episodes(100, Episode{Duration::min(), Duration::max()}));
  EXPECT_EQ(series.count, protocol::kMaxEpisodes);
  EXPECT_GT(series.time, 0s);
}

/// Three Synced members, of which sw1 is the writer.
class OutcomesTest : public testing::Test {
 protected:
  OutcomesTest() {
    for (NodeState& member : fleet.nodes) {
      member.phase = Phase::Online;
      member.history.samples = 1;
      member.last_seen = now.tick;
      member.health = protocol::Health{.galera = {.state = "Synced", .cluster_status = "Primary"}};
      member.health->workload.emplace();
      member.health->routing = {.writer = NodeId("sw1"), .version = 1};
      member.health->routing.members.push_back({NodeId("sw1"), Usability::Usable});
    }
  }

  protocol::Outcomes& outcomes(int number) { return fleet.find(node(number))->health->outcomes; }
  PolicyInput input() const { return {config, request, state, fleet, now}; }

  void lose_packets(int observer, int peer, const Episodes& episodes = kRecurring) {
    outcomes(observer).peers.push_back({.node = node(peer), .packet_loss = episodes});
  }
  void see_lapses(int observer, int peer, const Episodes& episodes = kRecurring) {
    outcomes(observer).peers.push_back({.node = node(peer), .lapses = episodes});
  }

  /// Returns each condition as "NODE:REASON".
  std::string findings(const std::optional<Suspect>& suspect = std::nullopt) {
    Conditions conditions;
    check_commits(fleet, now.tick, suspect, conditions);
    for (const NodeState& member : fleet.nodes) {
      conditions.set_node(member.name);
      check_client_outcomes(member, conditions);
      check_flapping(input(), member, conditions);
    }
    std::string text;
    for (const Condition& condition : conditions.take()) {
      text += condition.node.value + ":" + std::string(to_string(condition.reason));
      last = condition;
    }
    return text;
  }

  Config config = three_nodes();
  Request request = WatchRequest{};
  ClusterState state;
  Fleet fleet = make_fleet(config, Tick{});
  Now now{Tick(5h), Utc(24h * 365 * 56)};
  Condition last;
};

TEST_F(OutcomesTest, RecurringPausesAreReportedWithOrWithoutACause) {
  outcomes(1).commit_pauses = kOneLongEpisode;
  EXPECT_EQ(findings(), "");
  outcomes(1).commit_pauses = {{100s, 3s}, {50s, 3s}, {0s, 3s}};
  EXPECT_EQ(findings(), "") << "they take less than a tenth of the time";

  outcomes(1).commit_pauses = kRecurring;
  EXPECT_EQ(findings(), ":CommitsInterrupted");
  EXPECT_EQ(last.message, "commits have paused 3 times, for 9 s of 23 s: the cause is unknown");
  findings(Suspect{"session 7 holds a lock", {.fix = {"KILL 7"}}});
  EXPECT_THAT(last.message, testing::EndsWith(": session 7 holds a lock"));
  EXPECT_THAT(last.explanation.fix, testing::ElementsAre("KILL 7"));
}

TEST_F(OutcomesTest, CommitsAreSlowOnlyIfTheyAreBothUnusuallyAndNoticeablySo) {
  const auto with_latency = [this](Duration recent, Duration usual) {
    outcomes(1).commit_latency = {recent, usual};
    return findings();
  };
  EXPECT_EQ(with_latency(100ms, 1ms), "");
  EXPECT_EQ(with_latency(400ms, 150ms), "");
  EXPECT_EQ(with_latency(400ms, 0ms), "");
  EXPECT_EQ(with_latency(400ms, 3ms), ":CommitsSlow");
  EXPECT_EQ(with_latency(400ms, 60ms), ":CommitsSlow");
}

TEST_F(OutcomesTest, SlowCommitsNameAWriterThatWaitsForTheCpu) {
  outcomes(1).commit_latency = {400ms, 3ms};
  auto& stalled = fleet.find(node(1))->health->workload->cpu_stall_percent;
  stalled = 20;
  findings();
  EXPECT_THAT(last.message, testing::EndsWith("the cause is unknown"));
  stalled = 70;
  findings();
  EXPECT_THAT(last.message, testing::EndsWith("waits for the CPU 70 % of the time"));
  findings(Suspect{"session 7 holds a lock", {}});
  EXPECT_THAT(last.message, testing::EndsWith("session 7 holds a lock"));
}

TEST_F(OutcomesTest, TheWitnessIsTheWriterUnlessAllOthersHaveSeenMore) {
  outcomes(2).commit_pauses = kRecurring;
  EXPECT_EQ(find_commit_witness(fleet, now.tick), fleet.find(node(1)));
  EXPECT_EQ(findings(), "");
  outcomes(3).commit_pauses = kRecurring;
  EXPECT_EQ(find_commit_witness(fleet, now.tick), fleet.find(node(2)));
  EXPECT_EQ(findings(), ":CommitsInterrupted");

  for (NodeState& member : fleet.nodes) member.phase = Phase::Lost;
  EXPECT_EQ(find_commit_witness(fleet, now.tick), nullptr);
}

TEST_F(OutcomesTest, ServerErrorsAreReportedWhileTheyLast) {
  outcomes(2).last_error = protocol::ServerError{1114, "The table is full"};
  outcomes(2).server_errors = {Episode{0s, 8s}};
  EXPECT_EQ(findings(), "");
  outcomes(2).server_errors = kOneLongEpisode;
  EXPECT_EQ(findings(), "sw2:ClientErrors");
  EXPECT_THAT(last.message, HasSubstr("for 40 s, lately with error 1114: The table is full"));
  outcomes(2).server_errors[0].age = 30s;
  EXPECT_EQ(findings(), "");
}

TEST_F(OutcomesTest, ARestartIsOfferedOnlyForAnErrorOfTheMemberItself) {
  outcomes(2).server_errors = kOneLongEpisode;
  const auto first_fix = [this](const protocol::ServerError& error) {
    outcomes(2).last_error = error;
    findings();
    return last.explanation.fix.at(0);
  };
  EXPECT_THAT(first_fix({1030, "Got error 5 from InnoDB"}), HasSubstr("skep restart sw2"));
  EXPECT_THAT(first_fix({1461, "Too many prepared statements"}), HasSubstr("MYSQL_ERRNO = 1461"));
  EXPECT_THAT(first_fix({167, "", "INSERT INTO t VALUES (?)"}), HasSubstr("MYSQL_ERRNO = 167"));
  EXPECT_THAT(last.message, HasSubstr("error 167 in INSERT INTO t VALUES (?)"));
}

TEST_F(OutcomesTest, RefusedLoginsNameTheClientThatHoldsTheConnections) {
  protocol::RecentWork& recent = fleet.find(node(1))->health->workload->recent;
  recent.refused_logins = 4;
  EXPECT_EQ(findings(), "");
  recent.refused_logins = 40;
  EXPECT_EQ(findings(), "sw1:LoginsRefused");

  outcomes(1).connection_holder = {"app", "10.0.0.5", 20, 19};
  findings();
  EXPECT_THAT(last.message,
              HasSubstr("app at 10.0.0.5 holds 20 connections, of which 19 are idle"));
  EXPECT_THAT(last.explanation.fix.at(0), HasSubstr("KILL USER 'app'@'10.0.0.5'"));

  outcomes(1).connection_holder->user = "$(reboot)";
  findings();
  EXPECT_THAT(last.explanation.fix, testing::Each(testing::Not(HasSubstr("reboot"))));
}

TEST_F(OutcomesTest, APileOfSlowStatementsIsNamedByItsCommonestOne) {
  auto& sessions = fleet.find(node(3))->health->workload->sessions.emplace();
  sessions.statements = {{1, "batch", "shop", 900s, "", "CALL report()"},
                         {2, "app", "shop", 30s, "", "SELECT ?"},
                         {3, "app", "shop", 29s, "", "SELECT ?"}};
  sessions.slow_statements = 9;
  EXPECT_EQ(findings(), "");
  sessions.slow_statements = 200;
  EXPECT_EQ(findings(), "sw3:StatementsPilingUp");
  EXPECT_THAT(last.message, testing::EndsWith("this one of app: SELECT ?"));
  EXPECT_THAT(last.explanation.fix.at(0), HasSubstr("KILL QUERY USER 'app'"));
}

TEST_F(OutcomesTest, ABadLinkIsBlamedOnTheEndThatHasMoreOfThem) {
  lose_packets(2, 1);
  lose_packets(3, 1);
  EXPECT_EQ(findings(), "sw1:LinkUnstable");
  EXPECT_THAT(last.message, HasSubstr("its link to sw2, sw3"));
  EXPECT_THAT(last.explanation.fix.at(0), testing::StartsWith("skep eject sw1"));
}

// Regression: sw3 was blamed and ejected, which left a cluster of two with the faulty node in it.
TEST_F(OutcomesTest, ALinkThatIsAboutToBeFoundBadDecidesBetweenTwoEnds) {
  lose_packets(3, 1);
  lose_packets(2, 1, {{12s, 7s}, {0s, 7s}});
  EXPECT_EQ(findings(), "sw1:LinkUnstable");
}

TEST_F(OutcomesTest, TheLinksOfAFaultyNodeDoNotCountAgainstItsPeers) {
  const Episodes outage{{0s, 20s}};
  lose_packets(2, 1, outage);
  EXPECT_TRUE(has_unsteady_link(fleet, *fleet.find(node(2))));
  lose_packets(3, 1, outage);
  EXPECT_TRUE(has_unsteady_link(fleet, *fleet.find(node(1))));
  EXPECT_FALSE(has_unsteady_link(fleet, *fleet.find(node(2))));
}

TEST_F(OutcomesTest, ASingleBadLinkIsNotBlamedOnTheWriter) {
  for (NodeState& member : fleet.nodes) member.health->routing.writer = node(3);
  lose_packets(2, 3);
  lose_packets(3, 2);
  EXPECT_EQ(findings(), "sw2:LinkUnstable");
}

TEST_F(OutcomesTest, ABadLinkIsAWarningAtOnceOnlyIfCommitsSuffer) {
  lose_packets(1, 3);
  EXPECT_EQ(findings(), "sw3:LinkUnstable");
  EXPECT_EQ(last.warning_after, 5min);
  outcomes(1).commit_pauses = kRecurring;
  EXPECT_EQ(findings(), ":CommitsInterruptedsw3:LinkUnstable");
  EXPECT_EQ(last.warning_after, 0s);
}

TEST_F(OutcomesTest, ABadLinkIsAWarningAtOnceInAnOutage) {
  lose_packets(1, 3);
  for (NodeState& member : fleet.nodes) member.health->routing = {};
  EXPECT_EQ(findings(), "sw3:LinkUnstable");
  EXPECT_EQ(last.warning_after, 0s);
  EXPECT_THAT(last.explanation.fix.at(0), testing::StartsWith("skep check"));
}

TEST_F(OutcomesTest, ASingleOutageIsNotFlapping) {
  for (const int observer : {1, 2}) {
    outcomes(observer).peers.push_back({node(3), kOneLongEpisode, kOneLongEpisode});
  }
  EXPECT_EQ(findings(), "");
}

TEST_F(OutcomesTest, AMemberFlapsOnlyIfAllOtherNodesSeeIt) {
  see_lapses(1, 2);
  see_lapses(1, 3);
  EXPECT_EQ(findings(), "");
  see_lapses(2, 3);
  EXPECT_EQ(findings(), "sw3:MemberFlapping");
}

TEST_F(OutcomesTest, LapsesThatOutlastABadLinkAreNotFlapping) {
  const Episodes ended_losses{{60s, 7s}, {48s, 7s}, {36s, 7s}};
  for (const int observer : {1, 2}) {
    outcomes(observer).peers.push_back(
        {.node = node(3), .lapses = kRecurring, .packet_loss = ended_losses});
  }
  EXPECT_EQ(findings(), "");
}

class AvailabilityTest : public OutcomesTest {
 protected:
  AvailabilityTest() { observe(61s); }  // The first call only starts the observation.

  void observe(Duration time, const IncidentCause& cause = {}) {
    for (const Tick end = now.tick + time; now.tick < end;) {
      now.tick += 1s;
      now.utc += 1s;
      for (NodeState& member : fleet.nodes) member.last_seen = now.tick;
      tracker.observe(input(), cause);
    }
  }
  void observe_outage(Duration time, const IncidentCause& cause = {}) {
    set_writer(Usability::Down);
    observe(time, cause);
    set_writer(Usability::Usable);
  }
  void set_writer(Usability usability) {
    for (NodeState& member : fleet.nodes) member.health->routing.members[0].usability = usability;
  }
  AvailabilityView summary() const { return summarize_availability(tracker.history(), now.utc); }

  AvailabilityTracker tracker;
};

TEST_F(AvailabilityTest, OutagesInQuickSuccessionAreOneIncidentWithItsBestCause) {
  const Utc start = now.utc;
  observe_outage(10s, {1, Reason::MemberDown, "vague"});
  observe(20s);
  observe_outage(2s, {3, Reason::LinkUnstable, "a first guess"});
  observe_outage(3s, {3, Reason::LinkUnstable, "precise"});
  observe_outage(5s, {2, Reason::MemberDown, "misleading"});
  observe(20s);
  observe(9s, {4, Reason::MemberSlow, "too late to be the cause"});
  EXPECT_FALSE(tracker.take_ended());
  observe(1s);
  EXPECT_EQ(tracker.take_ended(), (Incident{start, 40s, 20s, Reason::LinkUnstable, "precise"}));
  EXPECT_DOUBLE_EQ(summary().hour.ratio().value(), 110.0 / 130);

  observe_outage(1s);
  EXPECT_FALSE(tracker.take_ended());
  EXPECT_EQ(summary().incidents.size(), 2U);
}

TEST_F(AvailabilityTest, APauseCountsOnceAlthoughEverySampleRepeatsIt) {
  for (const Duration age : {0ms, 900ms, 2'100ms, 2'800ms}) {
    outcomes(1).commit_pauses = {Episode{age, 4s}};
    observe(1s);
  }
  EXPECT_EQ(summary().hour.unavailable, 4s);
}

TEST_F(AvailabilityTest, APauseDuringAnOutageAddsOnlyWhatFollowsIt) {
  observe_outage(10s);
  outcomes(1).commit_pauses = {Episode{0s, 11s}};
  observe(1s);
  EXPECT_EQ(summary().hour.unavailable, 11s);
}

TEST_F(AvailabilityTest, TimeThatWasNotObservedCountsNeitherWay) {
  now.tick += 10min;
  now.utc += 10min;
  observe_outage(15s);  // The agents may have yet to report.
  EXPECT_EQ(summary().hour.observed, 60s);
  EXPECT_EQ(summary().hour.unavailable, 0s);
}

TEST_F(AvailabilityTest, ACommandThatStartsTheClusterSeesNoOutage) {
  request = UpRequest{};
  tracker = AvailabilityTracker();
  observe_outage(5min);
  EXPECT_FALSE(summary().hour.ratio());
}

TEST_F(AvailabilityTest, AnIncidentContinuesAcrossARestartAndEndsOnce) {
  observe_outage(10s);
  tracker = AvailabilityTracker(tracker.history());
  observe_outage(31s);  // The agents get 20 s to report.
  observe(1min);
  const Incident incident = tracker.take_ended().value();
  EXPECT_EQ(incident.length, 41s);
  EXPECT_EQ(incident.unavailable, 20s);
  observe(2min);
  EXPECT_FALSE(tracker.take_ended());
  EXPECT_EQ(summary().incidents.size(), 1U);
}

TEST_F(AvailabilityTest, AWrongClockErasesNothing) {
  observe_outage(10s);
  now.utc += 400 * 24h;
  observe(5s);
  EXPECT_EQ(summary().month.unavailable, 0s);
  now.utc -= 400 * 24h;
  observe(1s);
  EXPECT_EQ(summary().hour.unavailable, 10s);
  EXPECT_EQ(summary().month.unavailable, 10s);
  EXPECT_EQ(summary().incidents.size(), 1U);
}

}  // namespace outcomes_test
}  // namespace skep::coordinator
