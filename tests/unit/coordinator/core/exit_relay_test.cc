#include "coordinator/core/exit_relay.h"

#include <gtest/gtest.h>

#include "tests/fakes/coordinator/bring_up.h"

namespace skep::coordinator {
namespace exit_relay_test {

struct Cluster {
  explicit Cluster(Request request = WatchRequest{}, Config config = three_nodes())
      : run(std::move(config), std::move(request), {}, {}) {
    for (NodeState& member : run.fleet().nodes) {
      member.phase = Phase::Online;
      member.health = protocol::Health{.galera = {.cluster_status = "Primary", .size = 3}};
    }
  }

  std::vector<Action> report(int sender) {
    run.take_effects();
    relay.on_report(*run.fleet().find(node(sender)), {NodeId("forged"), "a", {7, "f", 3}});
    return run.take_effects();
  }

  RunState run;
  ExitRelay relay{run};
};

TEST(ExitRelay, NamesTheSenderAndSendsBeforeItLogs) {
  const auto actions = Cluster().report(2);
  ASSERT_EQ(actions.size(), 3U);
  EXPECT_EQ(std::get<Send>(actions[0]).node, node(1));
  EXPECT_EQ(std::get<Send>(actions[1]).node, node(3));
  EXPECT_EQ(std::get<protocol::MemberExited>(std::get<Send>(actions[0]).message).node, node(2));
  EXPECT_EQ(std::get<LogEvent>(actions[2]).event.kind, EventKind::FastFailover);
}

TEST(ExitRelay, RelaysOneReportForEachView) {
  Cluster cluster;
  cluster.report(2);
  EXPECT_TRUE(cluster.report(2).empty());
  EXPECT_TRUE(cluster.report(3).empty());
}

TEST(ExitRelay, NeedsEverySurvivor) {
  Cluster lost;
  lost.run.fleet().find(node(3))->phase = Phase::Lost;
  EXPECT_TRUE(lost.report(2).empty());
  Cluster down;
  down.run.fleet().find(node(3))->health->galera = {};
  EXPECT_TRUE(down.report(2).empty());
  Cluster arbitrated;
  arbitrated.run.fleet().find(node(3))->arbitrator = true;
  EXPECT_TRUE(arbitrated.report(2).empty());
  Cluster paused;
  paused.run.save(Put{{{fact::kPausedSince.of(node(3)), Utc{} + Duration(1)}}});
  EXPECT_TRUE(paused.report(2).empty());
}

TEST(ExitRelay, DoesNothingIfReadOnlyOrDisabled) {
  EXPECT_TRUE(Cluster(ObserveRequest{}).report(2).empty());
  Config config = three_nodes();
  config.galera.fast_failover = false;
  EXPECT_TRUE(Cluster(WatchRequest{}, config).report(2).empty());
}

}  // namespace exit_relay_test
}  // namespace skep::coordinator
