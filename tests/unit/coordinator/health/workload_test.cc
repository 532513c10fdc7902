// What the coordinator concludes from the members' workloads: their figures, and who is slow.

#include <gmock/gmock.h>

#include "coordinator/health/database.h"
#include "coordinator/health/flow_control.h"
#include "tests/fakes/coordinator/bring_up.h"

namespace skep::coordinator {
namespace workload_test {

using namespace std::chrono_literals;

class WorkloadTest : public testing::Test {
 protected:
  WorkloadTest() {
    for (NodeState& member : fleet.nodes) {
      member.phase = Phase::Online;
      member.history.samples = 1;
      member.health = protocol::Health{.galera = {.state = "Synced"}, .good_samples = 100};
      member.health->workload.emplace().recent.period = 10s;
    }
    workload(1).recent.queries = 6'000;
    workload(1).recent.commits = 1'000;
  }

  protocol::Health& health(std::size_t number) { return *fleet.nodes[number - 1].health; }
  protocol::Workload& workload(std::size_t number) { return *health(number).workload; }

  /// Makes a member request `percent` of the pauses, which take half of the time.
  void request_pauses(std::size_t number, int percent) {
    for (NodeState& member : fleet.nodes) member.health->workload->recent.paused = 5s;
    workload(number).flow_control = {20s, 10s, percent * 100ms, 20s, 28};
  }

  /// Moves sw3 away from the others. A probe of it takes eleven round trips, and `pauses` more.
  void move_away(Duration round_trip, Duration pauses = 0ms) {
    for (NodeState& member : fleet.nodes) {
      member.last_seen = Tick{};
      member.health->routing.members.clear();
      for (const NodeState& target : fleet.nodes) {
        const bool is_far = (member.name == node(3)) != (target.name == node(3));
        const Duration distance = is_far ? round_trip : 0ms;
        const Duration own = target.name == node(3) ? 20ms + pauses : 20ms;
        member.health->routing.members.push_back(
            {.node = target.name, .response_time = own + 11 * distance, .round_trip = distance});
      }
    }
    workload(1).recent.replication_latency = 1ms + round_trip + pauses / 4;
  }

  /// Returns each condition as "NODE:REASON".
  std::string findings() {
    Conditions conditions;
    const Request request = WatchRequest{};
    const ClusterState state;
    const PolicyInput input{config, request, state, fleet, {}};
    check_flow_control(fleet, conditions);
    for (const NodeState& member : fleet.nodes) {
      conditions.set_node(member.name);
      check_slow_member(input, member, conditions);
      check_distant_member(input, member, conditions);
    }
    std::string text;
    for (const Condition& condition : conditions.take()) {
      text += condition.node.value + ":" + std::string(to_string(condition.reason));
      last = condition;
    }
    return text;
  }

  std::optional<DatabaseView> view() { return build_database_view(fleet.nodes[0], {}); }

  Config config = three_nodes();
  Fleet fleet = make_fleet(config, Tick{});
  Condition last;
};

TEST_F(WorkloadTest, BlamesTheRequesterAndNotItsVictims) {
  request_pauses(3, 100);
  EXPECT_EQ(findings(), "sw3:MemberSlow");
  EXPECT_THAT(last.message, testing::HasSubstr("50 % of the time"));
}

TEST_F(WorkloadTest, BlamesALateMemberOnlyIfItDelaysCommitsAndIsNotJustBusy) {
  const auto responses = [this](Duration first, Duration second, Duration third) {
    for (NodeState& member : fleet.nodes) {
      member.last_seen = Tick{};
      member.health->routing.members = {{.node = node(1), .response_time = first},
                                        {.node = node(2), .response_time = second},
                                        {.node = node(3), .response_time = third}};
    }
    return findings();
  };
  EXPECT_EQ(responses(20ms, 20ms, 400ms), "");
  workload(1).recent.replication_latency = 300ms;
  EXPECT_EQ(responses(20ms, 20ms, 400ms), "sw3:MemberSlow");
  EXPECT_EQ(responses(20ms, 300ms, 400ms), "");
  workload(1).cpu_stall_percent = 70;
  EXPECT_EQ(responses(400ms, 20ms, 20ms), "");
  workload(1).cpu_stall_percent = 5;
  EXPECT_EQ(responses(400ms, 20ms, 20ms), "sw1:MemberSlow");
}

TEST_F(WorkloadTest, DistanceIsNotSlownessAndDoesNotHideIt) {
  config.nodes[0].zone = "a";
  config.nodes[1].zone = "b";
  config.nodes[2].zone = "c";
  for (Duration round_trip = 0ms; round_trip <= 150ms; round_trip += 5ms) {
    move_away(round_trip);
    EXPECT_EQ(findings(), "") << round_trip.count();
    EXPECT_FALSE(are_commits_held_back(fleet, Tick{})) << round_trip.count();
    workload(1).recent.replication_latency += 1s;
    EXPECT_EQ(findings(), "") << "commits wait for something else: " << round_trip.count();
    move_away(round_trip, 2s);
    EXPECT_EQ(findings(), "sw3:MemberSlow") << round_trip.count();
    EXPECT_TRUE(are_commits_held_back(fleet, Tick{})) << round_trip.count();
  }
  EXPECT_THAT(last.explanation.fix.at(0), testing::HasSubstr("losing the zone a or b"));
}

TEST_F(WorkloadTest, ReportsADistanceThatNoZoneExplains) {
  move_away(60ms);
  EXPECT_EQ(findings(), "sw3:MemberDistant");
  workload(1).recent.commits = 0;
  EXPECT_EQ(findings(), "");
}

TEST_F(WorkloadTest, IgnoresASinglePause) {
  request_pauses(3, 100);
  workload(3).flow_control.requesting = 6s;
  EXPECT_EQ(findings(), "");
}

TEST_F(WorkloadTest, BlamesNobodyInASaturatedCluster) {
  request_pauses(2, 30);
  request_pauses(3, 70);
  EXPECT_EQ(findings(), ":FlowControlHigh");
  EXPECT_EQ(last.warning_after, 1min);
  // One member always reaches the limit first, but the other is close behind.
  request_pauses(3, 100);
  workload(2).flow_control = {.mean_receive_queue = 5};
  EXPECT_EQ(findings(), ":FlowControlHigh");
}

TEST_F(WorkloadTest, BlamesTheOnlyReplicaOnlyIfItAlmostStopsWrites) {
  request_pauses(2, 100);
  health(3).workload.reset();
  EXPECT_EQ(findings(), ":FlowControlHigh");
  workload(2).recent.paused = 9s;
  EXPECT_EQ(findings(), "sw2:MemberSlow");
}

TEST_F(WorkloadTest, BlamesAStarvedMemberButNotABusyWriter) {
  const auto stalled = [this](std::uint32_t writer, std::uint32_t second, std::uint32_t third) {
    workload(1).cpu_stall_percent = writer;
    workload(2).cpu_stall_percent = second;
    workload(3).cpu_stall_percent = third;
    return findings();
  };
  EXPECT_EQ(stalled(89, 9, 9), "");
  EXPECT_EQ(stalled(60, 55, 70), "");
  EXPECT_EQ(stalled(37, 16, 77), "sw3:MemberSlow");
  workload(1).recent.commits = 2;
  EXPECT_EQ(findings(), "") << "an idle cluster is not held back";
}

TEST_F(WorkloadTest, DerivesRatesAndLeavesUnknownFiguresUnset) {
  workload(1).buffer_pool_pages = 8'000;
  workload(1).free_pages = 2'000;
  workload(1).recent.paused = 11s;
  EXPECT_EQ(view()->queries_per_second, 600);
  EXPECT_EQ(view()->commits_per_second, 100);
  EXPECT_EQ(view()->buffer_pool_used, 0.75);
  EXPECT_EQ(view()->flow_control_paused, 1);
  EXPECT_FALSE(view()->buffer_pool_hit_ratio);
  EXPECT_FALSE(view()->longest_transaction);
  EXPECT_FALSE(view()->ist_window);
  workload(1).recent.period = 0s;
  EXPECT_FALSE(view()->queries_per_second);
}

TEST_F(WorkloadTest, LeavesSkepsOwnProbesOutOfTheLoad) {
  workload(1).connections = 9;
  workload(1).sessions = protocol::SessionSummary{};
  EXPECT_EQ(view()->connections, 9U) << "an older agent does not count the clients";
  workload(1).sessions->clients = 4U;
  workload(1).queries = protocol::QueryStatistics{.recent_calls = 50, .recent_period = 10s};
  EXPECT_EQ(view()->connections, 4U);
  EXPECT_EQ(view()->queries_per_second, 5);
}

TEST_F(WorkloadTest, HidesStaleSamples) {
  health(1).age = 11s;
  EXPECT_FALSE(view());
  health(1).age = 0s;
  fleet.nodes[0].phase = Phase::Lost;
  EXPECT_FALSE(view());
}

TEST_F(WorkloadTest, LimitsStatementsAndTheIstWindow) {
  workload(1).sessions.emplace().statements.assign(99, {.text = std::string(9'999, 'x')});
  ASSERT_EQ(view()->statements.size(), protocol::kMaxRunningStatements);
  EXPECT_EQ(view()->statements[0].text.size(), protocol::kMaxStatementBytes);
  EXPECT_EQ(ist_window({.gcache_size = mib(128), .gcache_rate = Bytes{0}}), kMaxIstWindow);
}

}  // namespace workload_test
}  // namespace skep::coordinator
