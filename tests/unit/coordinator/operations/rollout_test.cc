// Tests the reconfigure and upgrade operations through the core.

#include <gmock/gmock.h>

#include "common/reasons/operations.h"
#include "coordinator/policy/maintenance/permit.h"
#include "tests/fakes/coordinator/bring_up.h"

namespace skep::coordinator {
namespace rollout_test {

using namespace std::chrono_literals;
using enum protocol::TaskKind;
using protocol::GaleraSpec;
using testing::Each;
using testing::ElementsAre;
using testing::IsEmpty;

class RolloutTest : public testing::Test {
 protected:
  RolloutTest() {
    harness.cluster.reports_roles = true;
    galera.image.clear();
    galera.series = "10.11";
    harness.up();
  }

  ReasonCode run(const Request& request) {
    const View view = harness.run(request);
    return view.error ? view.error->reason : Reason::None;
  }
  ReasonCode up() { return run(UpRequest{}); }
  ReasonCode upgrade() {
    galera.series = "11.8";
    return run(UpRequest{.backup_confirmed = true});
  }
  template <typename T>
  std::vector<T> specs(T GaleraSpec::*field) {
    std::vector<T> values;
    for (const int number : {1, 2, 3})
      values.push_back(harness.agent(number).spec()->galera.*field);
    return values;
  }

  BringUp harness;
  GaleraSpec& galera = harness.config().galera;
};

TEST_F(RolloutTest, AppliesADynamicVariableWithoutRestart) {
  galera.settings = {"max_connections=400"};
  EXPECT_EQ(up(), Reason::None);
  EXPECT_THAT(harness.agent(1).tasks_run, ElementsAre(ValidateSettings, ApplySettings));
  EXPECT_THAT(harness.agent(3).tasks_run, ElementsAre(ApplySettings));
  EXPECT_THAT(specs(&GaleraSpec::settings), Each(galera.settings));
}

TEST_F(RolloutTest, RejectedSettingReachesNoMemberEvenThroughTheService) {
  galera.settings = {"bad=1"};
  harness.agent(1).failing_tasks = {ValidateSettings};
  EXPECT_NE(up(), Reason::None);
  const View view = harness.run(WatchRequest{}, 1min);
  EXPECT_THAT(specs(&GaleraSpec::settings), Each(IsEmpty()));
  EXPECT_THAT(view.server_settings->settings, IsEmpty());
}

TEST_F(RolloutTest, RollsBackEveryMemberIfOneDoesNotStart) {
  galera.settings = {"bad=1"};
  harness.agent(2).fails_to_start = [](const GaleraSpec& spec) { return !spec.settings.empty(); };
  EXPECT_EQ(up(), Reason::SettingsRolledBack);
  EXPECT_THAT(specs(&GaleraSpec::settings), Each(IsEmpty()));
  EXPECT_THAT(harness.agent(3).tasks_run, IsEmpty());
  for (const int number : {1, 2, 3}) EXPECT_TRUE(harness.agent(number).database.primary);
}

TEST_F(RolloutTest, RepairsAMemberThatCannotStartAfterItsPermit) {
  fakes::FakeAgent& holder = harness.agent(2);
  holder.uses_permits = true;
  bool has_asked = false;
  // The node asks for a permit just as the rollout reaches it, and then fails to restart.
  harness.on_step = [&](Duration) {
    if (harness.ledger().has(fact::kMaintenance.of(node(2))) && !std::exchange(has_asked, true))
      holder.request_permit("galera");
    if (holder.fails_to_start || !permit_for(read_cluster_state(harness.ledger()), node(2))) return;
    holder.fails_to_start = [](const GaleraSpec& spec) { return spec.settings.empty(); };
    holder.database.running = holder.database.primary = false;
  };
  galera.settings = {"performance_schema=ON"};
  EXPECT_EQ(up(), Reason::None);
  EXPECT_TRUE(holder.fails_to_start);
  EXPECT_TRUE(holder.database.primary);
}

TEST_F(RolloutTest, WaitsUntilAllAgentsAreUpgraded) {
  galera.settings = {"performance_schema=ON"};
  harness.agent(3).version = "0";
  harness.installer.fail(node(3), 2);
  std::string version_at_restart;
  harness.agent(2).fails_to_start = [&](const GaleraSpec& spec) {
    if (!spec.settings.empty() && version_at_restart.empty())
      version_at_restart = harness.agent(3).version;
    return false;
  };
  EXPECT_EQ(up(), Reason::None);
  EXPECT_EQ(version_at_restart, "1");
}

TEST_F(RolloutTest, StoppedClusterTakesSettingsDirectlyButKeepsItsSeries) {
  harness.down();
  galera.series.clear();
  galera.settings = {"performance_schema=ON"};
  EXPECT_THAT(harness.up().operations, IsEmpty());
  EXPECT_THAT(specs(&GaleraSpec::settings), Each(galera.settings));
  EXPECT_THAT(specs(&GaleraSpec::series), Each("10.11"));
  harness.run(DownRequest{.wipe_data = true});
  harness.run(UpRequest{}, 1min);
  EXPECT_THAT(specs(&GaleraSpec::series), Each("11.8"));
}

TEST_F(RolloutTest, UpgradeNeedsABackupAndCannotBeReversed) {
  galera.series = "11.8";
  galera.settings = {"max_connections=400"};
  EXPECT_EQ(up(), Reason::BackupNotConfirmed);
  EXPECT_EQ(upgrade(), Reason::None);
  EXPECT_THAT(harness.agent(3).tasks_run,
              ElementsAre(ApplySettings, ValidateSettings, CheckUpgrade, Drain, UpgradeTables));
  EXPECT_THAT(specs(&GaleraSpec::image), Each(testing::EndsWith("skep/mariadb:11.8")));
  galera.series = "10.11";
  EXPECT_EQ(up(), Reason::DowngradeRefused);
  harness.down();
  EXPECT_EQ(up(), Reason::DowngradeRefused);
}

TEST_F(RolloutTest, UpgradeTakesABackupFirstAndStopsIfThatFails) {
  harness.config().backup.enabled = true;
  galera.series = "11.8";
  harness.agent(1).failing_tasks = {BackupJob};
  EXPECT_NE(up(), Reason::None);
  EXPECT_THAT(specs(&GaleraSpec::series), Each("10.11"));

  harness.agent(1).failing_tasks = {};
  harness.agent(1).tasks_run = {};
  EXPECT_EQ(up(), Reason::None);
  EXPECT_THAT(harness.agent(1).tasks_run,
              ElementsAre(ValidateSettings, CheckUpgrade, BackupJob, Drain, UpgradeTables));
}

TEST_F(RolloutTest, ResumingOnAStoppedClusterAsksForUp) {
  harness.config().backup.enabled = true;
  galera.series = "11.8";
  harness.agent(1).endless_tasks = {BackupJob};
  harness.run(UpRequest{}, 1min);
  harness.down();
  EXPECT_EQ(run(OperateRequest{.token = "resume"}), Reason::ClusterStopped);
  harness.agent(1).endless_tasks = {};
  EXPECT_EQ(upgrade(), Reason::None);
  EXPECT_THAT(specs(&GaleraSpec::series), Each("11.8"));
}

TEST_F(RolloutTest, UncleanShutdownStopsTheUpgrade) {
  harness.agent(1).stops_cleanly = false;
  EXPECT_EQ(upgrade(), Reason::UncleanShutdown);
  EXPECT_THAT(specs(&GaleraSpec::series), Each("10.11"));
}

TEST_F(RolloutTest, MixedClusterOnlyGoesForward) {
  harness.agent(2).failing_tasks = {UpgradeTables};
  EXPECT_NE(upgrade(), Reason::None);
  EXPECT_THAT(specs(&GaleraSpec::series), ElementsAre("11.8", "11.8", "10.11"));
  EXPECT_THAT(harness.agent(1).spec()->galera.donors, ElementsAre(node(2)));
  EXPECT_EQ(run(OperateRequest{.abort_operation = 1}), Reason::OperationIrreversible);

  harness.agent(3).fails_to_start = [](const GaleraSpec& spec) { return spec.series == "10.11"; };
  harness.power_off(3);
  harness.start(3);
  harness.run(WatchRequest{}, 3min);
  EXPECT_TRUE(harness.agent(3).database.primary);
  harness.agent(2).failing_tasks.clear();
  EXPECT_EQ(up(), Reason::None);
}

TEST_F(RolloutTest, FirstMemberReturnsToTheOldSeriesOnlyWithoutItsData) {
  harness.agent(1).fails_to_start = [](const GaleraSpec& spec) { return spec.series == "11.8"; };
  EXPECT_EQ(upgrade(), Reason::NoDonorOfSeries);
  EXPECT_THAT(specs(&GaleraSpec::series), ElementsAre("11.8", "10.11", "10.11"));
  harness.agent(1).database = {};
  const View view = harness.run(WatchRequest{}, 3min);
  EXPECT_EQ(view.operations.at(0).state, OperationState::Failed);
  EXPECT_THAT(specs(&GaleraSpec::series), Each("10.11"));
}

}  // namespace rollout_test
}  // namespace skep::coordinator
