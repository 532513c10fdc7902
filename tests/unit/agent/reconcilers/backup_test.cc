#include "common/reasons/backup.h"

#include "agent/health/backup_probe.h"
#include "agent/reconcilers/backup/reconciler.h"
#include "agent/tasks/backup_job.h"
#include "tests/support/host_fixture.h"

namespace skep::agent::backup_service {
namespace backup_test {

class BackupServiceTest : public support::HostFixture {
 protected:
  BackupServiceTest() {
    context.spec.backup.repository = {.location = "s3:host/bucket",
                                      .password = Secret("password"),
                                      .environment = {{"AWS_ACCESS_KEY_ID", Secret("key")}}};
  }
};

TEST_F(BackupServiceTest, AMemberWhoseRowsDifferStandsByUnlessAllDo) {
  std::vector<NodeId>& differing = context.spec.endpoint.differing;
  differing = {context.spec.node};
  EXPECT_TRUE(settings_of(context.spec).standby);
  differing.clear();
  for (const protocol::Peer& peer : context.spec.peers) differing.push_back(peer.node);
  EXPECT_FALSE(settings_of(context.spec).standby);
}

TEST_F(BackupServiceTest, AMemberWithACorruptTableStandsByUnlessAllHaveOne) {
  std::vector<NodeId>& corrupt = context.spec.endpoint.corrupt;
  corrupt = {context.spec.node};
  EXPECT_TRUE(settings_of(context.spec).standby);
  corrupt.clear();
  for (const protocol::Peer& peer : context.spec.peers) corrupt.push_back(peer.node);
  EXPECT_FALSE(settings_of(context.spec).standby);
}

TEST_F(BackupServiceTest, ChangesSettingsWithoutARestart) {
  ASSERT_TRUE(run<BackupReconciler>());
  const UnitStatus started = host->units.at(kUnit);
  EXPECT_EQ(started.active, "active");
  context.spec.paused = true;
  ASSERT_TRUE(run<BackupReconciler>());
  const auto written =
      protocol::decode_backup_settings(*host->files.text(protocol::kBackupSettingsPath)).value();
  EXPECT_TRUE(written.standby);
  EXPECT_TRUE(written == settings_of(context.spec));
  EXPECT_EQ(host->units.at(kUnit).invocation, started.invocation);
}

TEST_F(BackupServiceTest, PassesOnTheSitesAndTheRepositoryOfASeed) {
  protocol::SiteSpec& site = context.spec.site.emplace();
  site.number = 2;
  site.paired.emplace_back().number = 1;
  context.spec.backup.seed_repository = context.spec.backup.repository;
  context.spec.backup.seed_repository->password = Secret("of the primary");
  const Secret text = protocol::encode_backup_settings(settings_of(context.spec));
  const auto written = protocol::decode_backup_settings(text.reveal()).value();
  EXPECT_EQ(written.domain(), 704U);
  EXPECT_EQ(written.paired_sites, std::vector<protocol::SiteNumber>{1});
  EXPECT_TRUE(written.backup == context.spec.backup);
}

TEST_F(BackupServiceTest, ConvergesAfterAnyPowerCut) {
  EXPECT_GT(support::check_power_cuts<BackupReconciler>(context), 5);
}

TEST_F(BackupServiceTest, TeardownLeavesNoSecrets) {
  ASSERT_TRUE(run<BackupReconciler>());
  context.spec.down = true;
  ASSERT_TRUE(run<BackupReconciler>());
  EXPECT_EQ(host->units.at(kUnit).active, "inactive");
  EXPECT_FALSE(host->files.text(protocol::kBackupSettingsPath));
  EXPECT_FALSE(host->files.text(kUnitPath));
}

TEST_F(BackupServiceTest, AnArbitratorHasNone) {
  context.spec.peers[0].arbitrator = true;
  ASSERT_TRUE(run<BackupReconciler>());
  EXPECT_THAT(host->changes(), testing::IsEmpty());
}

TEST_F(BackupServiceTest, TheProbeAllowsForARestartAndThenReportsTheService) {
  HealthState state{.context = context, .stage = protocol::Stage::Serving};
  const EffectResult file = FileContents{R"({"written_ms": 0, "status": {"alive": true}})"};
  Tick now{};
  const auto probe_until = [&](Duration time) {
    while (now < Tick(time)) now += BackupProbe().on_result(file, state, now);
    return state.backup;
  };
  EXPECT_TRUE(probe_until(5s).value().alive);
  EXPECT_FALSE(probe_until(20s));
  EXPECT_EQ(probe_until(40s).value().problems.at(0).reason, Reason::BackupServiceDown);
}

TEST_F(BackupServiceTest, TheTaskWaitsForTheSettingsAndReturnsTheResult) {
  context.spec.task = {.id = 7, .kind = protocol::TaskKind::BackupJob};
  tasks::BackupJobTask task(context.spec);
  const auto next = [&](const EffectResult& result) {
    return task.next({context, result}).value();
  };
  const auto read_settings = [&] {
    return next(host->execute(std::get<tasks::Execute>(next(Done{})).effect));
  };
  EXPECT_TRUE(std::holds_alternative<tasks::Sleep>(read_settings()));
  ASSERT_TRUE(run<BackupReconciler>());
  const auto submit = std::get<RunTool>(std::get<tasks::Execute>(read_settings()).effect);
  EXPECT_THAT(submit.input, testing::HasSubstr("task-00c0ffee00c0ffee-7"));
  EXPECT_EQ(std::get<RunTool>(task.cleanup().at(0)).argv.at(1), "cancel");
  const auto last = next(ToolResult{.out = R"({"result": {"backup": "3f9c01ab"}})"});
  EXPECT_EQ(std::get<tasks::Succeeded>(last).job.value().backup, "3f9c01ab");
}

}  // namespace backup_test
}  // namespace skep::agent::backup_service
