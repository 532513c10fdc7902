// What the agent records about the experience of clients and peers.

#include <gmock/gmock.h>

#include "agent/clients/probe_container.h"
#include "agent/health/monitor.h"
#include "agent/health/outcome_probes.h"
#include "agent/workload/episodes.h"
#include "agent/workload/latency.h"

namespace skep::agent {
namespace outcomes_test {

using protocol::Episode;
using testing::ElementsAre;
using testing::IsEmpty;

TEST(EpisodeLogTest, AnEpisodeContinuesUntilItIsEnded) {
  workload::EpisodeLog episodes;
  episodes.add(Tick(10s), Tick(12s));
  episodes.add(Tick(13s), Tick(15s));
  episodes.end();
  episodes.add(Tick(16s), Tick(18s));
  EXPECT_THAT(episodes.report(Tick(20s)), ElementsAre(Episode{5s, 5s}, Episode{2s, 2s}));
}

TEST(EpisodeLogTest, AnEpisodeDoesNotSpanATimeWithoutObservations) {
  workload::EpisodeLog episodes;
  episodes.add(Tick(10s), Tick(12s));
  episodes.add(Tick(40s), Tick(41s));
  EXPECT_THAT(episodes.report(Tick(41s)), ElementsAre(Episode{29s, 2s}, Episode{0s, 1s}));
}

TEST(EpisodeLogTest, AnEpisodeThatIsNoticedLateAbsorbsThoseThatItOverlaps) {
  workload::EpisodeLog episodes;
  for (const Tick start : {Tick(1s), Tick(10s), Tick(20s)}) {
    episodes.add(start, start + 2s);
    episodes.end();
  }
  episodes.add(Tick(11s), Tick(21s));
  EXPECT_THAT(episodes.report(Tick(22s)), ElementsAre(Episode{19s, 2s}, Episode{0s, 12s}));
}

TEST(EpisodeLogTest, KeepsOnlyTheLatestEpisodesAndOnlyForMinutes) {
  workload::EpisodeLog episodes;
  Tick now{1h};
  for (std::size_t i = 0; i < 2 * protocol::kMaxEpisodes; ++i) {
    now += 2s;
    episodes.add(now - 1s, now);
    episodes.end();
  }
  ASSERT_EQ(episodes.report(now).size(), protocol::kMaxEpisodes);
  EXPECT_EQ(episodes.report(now).back().age, 0s);
  EXPECT_EQ(episodes.report(now + protocol::kEpisodeMemory).size(), 1U);
  EXPECT_THAT(episodes.report(now + protocol::kEpisodeMemory + 1s), IsEmpty());
}

TEST(LatencyHistoryTest, TheRecentLatencyIgnoresOutliersAndTheUsualOneChangesSlowly) {
  workload::LatencyHistory history;
  const auto probe = [&history](int times, Duration latency) {
    for (int i = 0; i < times; ++i) history.add(latency);
    return history.summary();
  };
  EXPECT_EQ(probe(10, 4ms), protocol::CommitLatency{}) << "too few probes";
  EXPECT_EQ(probe(600, 4ms), (protocol::CommitLatency{4ms, 4ms}));
  EXPECT_EQ(probe(2, 5s), (protocol::CommitLatency{4ms, 4ms}));
  EXPECT_EQ(probe(120, 300ms), (protocol::CommitLatency{300ms, 4ms}));
  EXPECT_EQ(probe(1'200, 300ms), (protocol::CommitLatency{300ms, 300ms}));
}

class CommitProbeTest : public testing::Test {
 protected:
  CommitProbeTest() {
    Context context;
    context.spec.node = NodeId("sw1");
    context.spec.peers.emplace_back().node = context.spec.node;
    context.spec.galera.run = true;
    context.spec.target_stage = protocol::Stage::Serving;
    context.persistent_state.state_uuid = "uuid";
    monitor.set_context(context);
    const Rows status{{{"wsrep_local_state_comment", "Synced"},
                       {"wsrep_cluster_status", "Primary"},
                       {"wsrep_cluster_state_uuid", "uuid"},
                       {"wsrep_ready", "ON"}}};
    monitor.on_result(ProbeId::Member, EffectResult(status), now);
    monitor.start_probes(now);
  }

  /// Lets time pass while the agent is running.
  void stay_awake(Duration time) {
    for (const Tick end = now + time; now < end;) monitor.start_probes(now += 500ms);
  }
  protocol::Episodes finish_causal_read() {
    monitor.on_result(ProbeId::Commit, EffectResult(Rows{}), now);
    return monitor.sample(now).outcomes.commit_pauses;
  }

  HealthMonitor monitor{"socket"};
  Tick now{1h};
};

TEST_F(CommitProbeTest, AReadOfUnderASecondIsNoPause) {
  stay_awake(500ms);
  EXPECT_THAT(finish_causal_read(), IsEmpty());
}

TEST_F(CommitProbeTest, RecordsASlowReadAsAPause) {
  stay_awake(6s);
  EXPECT_THAT(finish_causal_read(), ElementsAre(Episode{0s, 6s}));
}

TEST_F(CommitProbeTest, RecordsNoPauseIfTheAgentItselfWasFrozen) {
  now += 6s;
  EXPECT_THAT(finish_causal_read(), IsEmpty());
}

TEST(ServerErrorProbeTest, RecordsFailuresOfAtLeastOneStatementInAHundred) {
  HealthState state;
  Tick now{1h};
  const auto see_failures = [&](const char* failed) {
    Rows rows;
    rows.rows.push_back({"1000", failed, "1114", "The table 't' is full", "DO f('secret')"});
    ServerErrorProbe().on_result(EffectResult(rows), state, now += 4s);
    return report_outcomes(state, now);
  };
  EXPECT_EQ(see_failures("9"), protocol::Outcomes{});
  see_failures("10");
  const protocol::Outcomes outcomes = see_failures("500");
  EXPECT_THAT(outcomes.server_errors, ElementsAre(Episode{0s, 8s}));
  EXPECT_EQ(outcomes.last_error, (protocol::ServerError{1114, "The table 't' is full", "DO f(?)"}));

  ServerErrorProbe().on_result(Error{Code::TimedOut, "timed out"}, state, now += 4s);
  EXPECT_EQ(see_failures("500").server_errors.size(), 1U) << "a failed probe ends no episode";

  ServerErrorProbe().on_result(EffectResult(Rows{}), state, now += 4s);
  EXPECT_EQ(see_failures("500").server_errors.size(), 2U);
  EXPECT_EQ(report_outcomes(state, now + 11min), protocol::Outcomes{});
}

TEST(ConnectionHolderProbeTest, ReportsOnlyWhileLoginsAreRefused) {
  HealthState state;
  state.member.answered = state.member.ready = true;
  state.run.workload.add({}, Tick(0s));
  EXPECT_FALSE(ConnectionHolderProbe().enabled(state));

  state.run.workload.add({.failed_connections = 9}, Tick(2s));
  ASSERT_TRUE(ConnectionHolderProbe().enabled(state));
  Rows rows;
  rows.rows.push_back({"app", "10.0.0.5", "480", "470"});
  ConnectionHolderProbe().on_result(EffectResult(rows), state, Tick(2s));
  EXPECT_EQ(report_outcomes(state, Tick(2s)).connection_holder,
            (protocol::ConnectionHolder{"app", "10.0.0.5", 480, 470}));

  state.run.workload.add({.failed_connections = 9}, Tick(13s));
  EXPECT_FALSE(report_outcomes(state, Tick(13s)).connection_holder);
}

class LinkProbeTest : public testing::Test {
 protected:
  LinkProbeTest() {
    protocol::NodeSpec& spec = state.context.spec;
    spec.node = NodeId("sw1");
    for (const std::string number : {"1", "2", "3"}) {
      spec.peers.push_back(
          {.node = NodeId("sw" + number), .overlay_address = "10.78.0.1" + number});
    }
    state.stage = protocol::Stage::Networked;
  }

  /// Runs the next probe, which takes a second, and returns the time until the one after it.
  Duration probe(const EffectResult& result) {
    state.started[static_cast<std::size_t>(ProbeId::Link)] = now;
    LinkProbe().on_start(state, now);
    dialed.push_back(std::get<Dial>(LinkProbe().request(state)));
    return LinkProbe().on_result(result, state, now += 1s);
  }

  const EffectResult answered{DialResult{.outcome = DialOutcome::Refused}};
  const EffectResult lost{DialResult{.outcome = DialOutcome::NoResponse}};
  HealthState state;
  Tick now{1h};
  std::vector<Dial> dialed;
};

TEST_F(LinkProbeTest, ProbesThePeersInTurnAndFasterAfterALoss) {
  const Duration usual = probe(answered);
  EXPECT_LT(probe(lost), usual);
  for (const EffectResult& result : {answered, answered, answered, lost}) probe(result);
  EXPECT_EQ(dialed.at(0).address, network::probe_address("10.78.0.12"));
  EXPECT_EQ(dialed.at(1).address, network::probe_address("10.78.0.13"));
  EXPECT_FALSE(dialed.at(1).pings);
  EXPECT_TRUE(dialed.at(3).pings) << "each peer gets packets of both sizes";

  const protocol::Outcomes outcomes = report_outcomes(state, now);
  ASSERT_EQ(outcomes.peers.size(), 1U);
  EXPECT_EQ(outcomes.peers[0].node, NodeId("sw3"));
  EXPECT_THAT(outcomes.peers[0].packet_loss, ElementsAre(Episode{4s, 1s}, Episode{0s, 1s}));

  now += 11min;
  EXPECT_EQ(probe(answered), usual);
  EXPECT_THAT(report_outcomes(state, now).peers, IsEmpty());
}

TEST_F(LinkProbeTest, APacketThatCouldNotBeSentIsNotLost) {
  probe(Error{Code::NotFound, "no such container"});
  EXPECT_THAT(report_outcomes(state, now).peers, IsEmpty());
}

TEST_F(LinkProbeTest, WaitsForTheFirstJoinAndGoesOnWhileTheMemberIsEjected) {
  EXPECT_FALSE(LinkProbe().enabled(state));
  state.context.spec.galera.stopped = true;
  EXPECT_TRUE(LinkProbe().enabled(state));
}

}  // namespace outcomes_test
}  // namespace skep::agent
