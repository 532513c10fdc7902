// Tests the tasks that roll out settings and upgrades.

#include <gmock/gmock.h>

#include <deque>

#include "agent/clients/database.h"
#include "agent/effects/results.h"
#include "agent/reconcilers/docker/engine/reconciler.h"
#include "agent/reconcilers/docker/images/reconciler.h"
#include "agent/tasks/task.h"
#include "common/reasons/docker.h"
#include "common/reasons/operations.h"
#include "tests/fakes/cluster_host.h"
#include "tests/fakes/fake_archives.h"
#include "tests/fakes/fake_server_tools.h"
#include "tests/support/power_cuts.h"

namespace skep::agent::tasks {
namespace settings_test {

using protocol::TaskKind;
using testing::ElementsAre;
using testing::HasSubstr;

class SettingsTaskTest : public testing::Test {
 protected:
  SettingsTaskTest() { host.power_on(); }

  /// Returns the task's error, which has Reason::None if it has succeeded.
  Error run(TaskKind kind) {
    Context context = support::context_of(0);
    context.spec.task = {.id = 1, .kind = kind, .server = server, .previous = previous};
    context.spec.image_sources.archives = {archive};
    const auto task = make_task(context);
    EffectResult result = Done{};
    auto step = task->next({context, result});
    for (; step && !std::holds_alternative<Succeeded>(*step);
         step = task->next({context, result})) {
      const auto* action = std::get_if<Execute>(&*step);
      if (action == nullptr) host.files[archive.path()] = fakes::archive_text(archive.image);
      result = action == nullptr ? Done{} : execute(action->effect);
    }
    for (const Effect& effect : task->cleanup()) (void)execute(effect);
    EXPECT_TRUE(step || step.error().reason != Reason::None);
    return step ? Error{} : step.error();
  }

  EffectResult execute(const Effect& effect) {
    const auto* sql = std::get_if<RunSql>(&effect);
    if (const auto* tool = std::get_if<RunTool>(&effect)) tools.push_back(*tool);
    if (sql == nullptr) return host.execute(effect);
    statements.push_back(sql->statements.back());
    if (answers.empty()) return fakes::answer_preflight(statements.back()).value_or(Rows{});
    EffectResult answer = answers.front();
    answers.pop_front();
    return answer;
  }

  static Rows row(std::vector<std::string> cells) { return {.rows = {std::move(cells)}}; }

  support::FakeCluster cluster;
  support::ClusterHost& host = *cluster.hosts[0];
  protocol::ServerSettings server{.image = "mariadb:11.8", .series = "11.8"};
  protocol::ServerSettings previous = server;
  /// Delivered when the task first sleeps.
  protocol::ImageArchive archive = fakes::archive_of("skep/mariadb:11.8");
  std::deque<EffectResult> answers;
  std::vector<std::string> statements;
  std::vector<RunTool> tools;
};

TEST_F(SettingsTaskTest, ValidationPullsTheImageAndLeavesTheMemberAlone) {
  EXPECT_EQ(run(TaskKind::ValidateSettings).reason, Reason::None);
  EXPECT_TRUE(host.docker.images.contains(server.image));
  EXPECT_FALSE(host.has(std::string(docker::kTaskPullMarkerPath)));
  EXPECT_FALSE(host.has(std::string(database::kConfigPath)));
}

/// Tries every point of a reconciler's pull at which a task can pull another image.
TEST_F(SettingsTaskTest, ValidationLeavesAReconcilersPullProtected) {
  Context context = support::context_of(0);
  host.engine_at_boot = false;
  for (int moment = 0; moment < 40; ++moment) {
    const std::string image = "busybox:" + std::to_string(moment);
    server.image = "mariadb:11.8." + std::to_string(moment);
    context.spec.engine.images = {image};
    const images::ImagesReconciler reconciler(context);
    Runner runner(reconciler);
    for (int step = 0; !host.docker.images.contains(image); ++step) {
      if (step == moment) {
        EXPECT_EQ(run(TaskKind::ValidateSettings).reason, Reason::None);
      }
      runner.on_result(host.execute(runner.next().value()));
    }
    host.power_cut();
    ASSERT_TRUE(support::run_pass(engine::EngineReconciler(context), host));
    ASSERT_TRUE(support::run_pass(reconciler, host));
    const auto created =
        host.execute(docker::create_container("c" + std::to_string(moment), {.image = image}));
    EXPECT_EQ(std::get<HttpResult>(created.value()).status, 201) << moment;
  }
}

TEST_F(SettingsTaskTest, ValidationWaitsForTheArchiveOfABundledImage) {
  server.image = archive.image;
  EXPECT_EQ(run(TaskKind::ValidateSettings).reason, Reason::None);
  EXPECT_TRUE(host.docker.images.contains(server.image));
  server.image = "skep/mariadb:11.4";
  EXPECT_EQ(run(TaskKind::ValidateSettings).reason, Reason::ImageArchiveMissing);
}

TEST_F(SettingsTaskTest, ValidationShowsTheServersError) {
  server.settings = {fakes::kInvalidOption};
  EXPECT_THAT(run(TaskKind::ValidateSettings).message, HasSubstr("unknown variable"));
  server.settings = {"default_time_zone=Mars/Olympus"};
  answers = {sql_error(1298, "Unknown or incorrect time zone")};
  EXPECT_THAT(run(TaskKind::ValidateSettings).message, HasSubstr("incorrect time zone"));
}

TEST_F(SettingsTaskTest, ValidationChecksTheImage) {
  host.docker.broken_halfway = {server.image};
  EXPECT_EQ(run(TaskKind::ValidateSettings).reason, Reason::ImagePullFailed);
  EXPECT_TRUE(host.has(std::string(docker::kTaskPullMarkerPath)));
  server.image = "mariadb:10.11";
  EXPECT_EQ(run(TaskKind::ValidateSettings).reason, Reason::WrongImageSeries);
}

TEST_F(SettingsTaskTest, RemovedOptionReturnsToTheValueThatARestartWouldGive) {
  previous.settings = {"max_connections=9", "wait_timeout=9", "log_warnings=3"};
  server.settings = {"log_warnings=3", "tmp-table-size=1M"};
  EXPECT_EQ(run(TaskKind::ApplySettings).reason, Reason::None);
  EXPECT_THAT(statements, ElementsAre("SET GLOBAL max_connections=500, GLOBAL "
                                      "tmp_table_size=1048576, GLOBAL wait_timeout=DEFAULT"));
  answers = {sql_error(1231, "wrong value")};
  EXPECT_EQ(run(TaskKind::ApplySettings).reason, Reason::SettingsRejected);
}

TEST_F(SettingsTaskTest, PreflightRefusesAnUnsafeMember) {
  EXPECT_EQ(run(TaskKind::CheckUpgrade).reason, Reason::None);
  answers = {row({"xid"})};
  EXPECT_THAT(run(TaskKind::CheckUpgrade).message, HasSubstr("XA"));
  answers = {Rows{}, row({"1", "0"})};
  EXPECT_THAT(run(TaskKind::CheckUpgrade).message, HasSubstr("shut down"));
  answers = {Rows{}, row({"0", "0"}), row({"0", "9000000"})};
  EXPECT_THAT(run(TaskKind::CheckUpgrade).message, HasSubstr("gcache"));
}

TEST_F(SettingsTaskTest, TableUpgradeNeedsARunningMember) {
  EXPECT_EQ(run(TaskKind::UpgradeTables).reason, Reason::TableUpgradeFailed);
  host.docker.containers["db-sw1"].status = "running";
  EXPECT_EQ(run(TaskKind::UpgradeTables).reason, Reason::None);
}

TEST_F(SettingsTaskTest, AJobAccountUpgradesTheTablesOfApplications) {
  host.docker.containers["db-sw1"].status = "running";
  EXPECT_EQ(run(TaskKind::UpgradeTables).reason, Reason::None);
  ASSERT_EQ(tools.size(), 2U);
  EXPECT_THAT(tools[0].argv, testing::Contains("--upgrade-system-tables"));
  EXPECT_THAT(tools[1].argv, testing::Contains("--check-upgrade"));
  EXPECT_THAT(tools[1].input, HasSubstr("GRANT SELECT"));
  EXPECT_THAT(tools[1].input, testing::Not(HasSubstr("EXECUTE,")));
}

}  // namespace settings_test
}  // namespace skep::agent::tasks
