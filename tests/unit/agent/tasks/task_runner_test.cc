#include "agent/tasks/task_runner.h"

#include <gtest/gtest.h>

#include "common/reasons/operations.h"
#include "tests/fakes/fake_host.h"

namespace skep::agent::tasks {
namespace task_runner_test {

using protocol::TaskKind;
using protocol::TaskState;

class TaskRunnerTest : public testing::Test {
 protected:
  TaskRunnerTest() {
    context.assigned = true;
    context.host.os_id = "debian";
    context.spec.cluster = ClusterId("c1");
    context.spec.galera.stopped = true;
    host.more_tools = [this](const RunTool& tool) -> std::optional<EffectResult> {
      if (tool.argv.back() != "reboot") return std::nullopt;
      ++reboots;
      return ToolResult{};
    };
  }

  void send_spec() { runner.set_context(context, "boot-" + std::to_string(boot)); }
  void assign(TaskKind kind, std::uint64_t id = 7) {
    context.spec.task = {.id = id, .kind = kind};
    send_spec();
  }
  void restart_agent() {
    runner = TaskRunner();
    send_spec();
  }
  /// Executes up to `limit` effects without advancing the time.
  void run(int limit = 100) {
    for (; limit > 0; --limit) {
      const auto effect = runner.next(activity, now);
      if (!effect) return;
      runner.on_result(host.execute(*effect), now);
    }
  }
  protocol::TaskStatus status() const { return runner.status().value(); }

  fakes::FakeHost host;
  Context context;
  TaskRunner runner;
  NodeActivity activity;
  Tick now{};
  int reboots = 0;
  int boot = 0;
};

TEST_F(TaskRunnerTest, RebootsOnceWhereverTheAgentCrashes) {
  for (int effects = 0; effects < 5; ++effects) {
    assign(TaskKind::Reboot, static_cast<std::uint64_t>(effects) + 1);
    for (const int limit : {effects, effects, 100, 100}) {
      boot = reboots;
      restart_agent();
      run(limit);
    }
    EXPECT_EQ(status().state, TaskState::Succeeded);
    EXPECT_EQ(reboots, effects + 1);
  }
}

TEST_F(TaskRunnerTest, FailsIfTheMachineDoesNotReboot) {
  assign(TaskKind::Reboot);
  run();
  EXPECT_TRUE(runner.blocks_reconcilers());
  now = runner.due().value();
  run();
  EXPECT_EQ(status().reason, Reason::RebootFailed);
  EXPECT_FALSE(runner.blocks_reconcilers());
}

TEST_F(TaskRunnerTest, DoesNotStartUntilItsRecordIsStored) {
  assign(TaskKind::Reboot);
  run(1);
  ASSERT_TRUE(std::holds_alternative<ReplaceFile>(runner.next(activity, now).value()));
  runner.on_result(Error{Code::Unavailable, "no space left on device"}, now);
  run();
  EXPECT_EQ(reboots, 0);
  now = runner.due().value();
  run();
  EXPECT_EQ(reboots, 1);
}

TEST_F(TaskRunnerTest, WaitsForTheCoordinatorAndForResume) {
  context.assigned = false;
  assign(TaskKind::Reboot);
  run();
  context.assigned = context.spec.paused = true;
  send_spec();
  run();
  EXPECT_EQ(reboots, 0);
  context.spec.paused = false;
  send_spec();
  run();
  EXPECT_EQ(reboots, 1);
}

TEST_F(TaskRunnerTest, ExclusiveTaskWaitsForTheMemberAndTheCurrentPass) {
  assign(TaskKind::Reboot);
  activity = {.member_running = true};
  run();
  EXPECT_FALSE(runner.blocks_reconcilers()) << "a reconciler has to stop the member";
  activity = {.reconciling = true};
  run();
  EXPECT_TRUE(runner.blocks_reconcilers());
  EXPECT_EQ(reboots, 0);
}

TEST_F(TaskRunnerTest, KeepsAFailureAcrossRestartsUntilThereIsANewId) {
  host.packages.repository_down = true;
  assign(TaskKind::UpdatePackages);
  run();
  const auto failure = status();
  EXPECT_EQ(failure.reason, Reason::PackageUpdateFailed);
  host.packages.repository_down = false;
  restart_agent();
  run();
  EXPECT_EQ(status(), failure);
  assign(TaskKind::UpdatePackages, 8);
  run();
  EXPECT_EQ(status().state, TaskState::Succeeded);
  EXPECT_EQ(host.packages.upgrades, 1);
}

TEST_F(TaskRunnerTest, UpdatesEnterpriseLinux) {
  host.packages.rpm = true;
  context.host.os_id = "centos";
  for (const std::uint64_t version : {7U, 9U}) {
    context.host.os_version = std::to_string(version);
    assign(TaskKind::UpdatePackages, version);
    run();
  }
  EXPECT_EQ(host.packages.upgrades, 2);
}

TEST_F(TaskRunnerTest, AnUpdateWaitsForThePackageManagersLock) {
  host.packages.rpm = true;
  host.packages.install_error = "RPMDB already locked by 412\n";
  context.host.os_id = "rocky";
  assign(TaskKind::UpdatePackages);
  run();
  EXPECT_EQ(status().state, TaskState::Running);
  host.packages.install_error = "";
  now = now + 5s;
  run();
  EXPECT_EQ(host.packages.upgrades, 1);
}

TEST_F(TaskRunnerTest, RefusesAnOlderIdOfTheSameCluster) {
  assign(TaskKind::UpdatePackages, 8);
  run();
  assign(TaskKind::Reboot, 7);
  run();
  EXPECT_EQ(status().state, TaskState::Failed);
  context.spec.cluster = ClusterId("c2");
  restart_agent();
  run();
  EXPECT_EQ(reboots, 1);
}

class EndlessTask : public Task {
  Result<Step> next(const TaskInput& /*input*/) override {
    return Execute{"writing", ReplaceFile{.path = "/tmp/scratch"}};
  }
  std::vector<Effect> cleanup() const override { return {RemoveFile{.path = "/tmp/scratch"}}; }
  bool is_exclusive() const override { return true; }
};

TEST_F(TaskRunnerTest, WithdrawnTaskFinishesItsEffectAndCleansUp) {
  runner = TaskRunner([](const Context&) { return std::make_unique<EndlessTask>(); });
  assign(TaskKind::Drain);
  run(2);
  const Effect effect = runner.next(activity, now).value();
  context.spec.task.reset();
  send_spec();
  EXPECT_FALSE(runner.next(activity, now));
  EXPECT_TRUE(runner.blocks_reconcilers());
  runner.on_result(host.execute(effect), now);
  ASSERT_TRUE(host.files.text("/tmp/scratch"));
  run();
  EXPECT_FALSE(host.files.text("/tmp/scratch"));
  EXPECT_FALSE(runner.blocks_reconcilers());
  EXPECT_FALSE(runner.status());
}

}  // namespace task_runner_test
}  // namespace skep::agent::tasks
