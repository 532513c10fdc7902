// The commands and the output for operations.

#include "coordinator/render/changes/operation.h"

#include <fcntl.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <stdlib.h>
#include <unistd.h>

#include <thread>

#include "common/descriptor.h"
#include "common/files.h"
#include "common/reasons/operations.h"
#include "common/strings.h"
#include "coordinator/cli/change.h"
#include "coordinator/cli/parser/command_line.h"
#include "coordinator/cluster/applied_config.h"
#include "coordinator/cluster/state_directory.h"
#include "coordinator/model/nodes/roster.h"
#include "coordinator/render/changes/operation_result.h"
#include "coordinator/render/changes/progress.h"
#include "coordinator/render/changes/summary.h"
#include "coordinator/render/status/status.h"
#include "coordinator/service/request_tracker.h"
#include "tests/support/golden.h"
#include "tests/support/sample_cluster.h"
#include "tests/support/temp_directory.h"

namespace skep::coordinator {
namespace operation_test {

using std::chrono::seconds;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

TEST(OperationOutputTest, MatchesTheGoldenFiles) {
  const View view = sample::restarting();
  golden::expect("operation_show.txt", operation_text(view, view.operations[0], {}));
  golden::expect("operation_list.txt", operations_text(view, {}));
  golden::expect("status_maintenance.txt", status_text(view, {}));
}

TEST(OperationOutputTest, LogsEachStepOnceAndALongStepEveryMinute) {
  ProgressTracker progress(RunKind::Operate, /*verbose=*/false);
  View view = sample::restarting();
  EXPECT_THAT(progress.update(view),
              ElementsAre("Restart sw2 (operation 14)", HasSubstr("done     Check"),
                          "[0:23] sw2  done     Drain client connections (0:05)",
                          HasSubstr("done     Stop"), HasSubstr("started  Start"),
                          HasSubstr("412.0 MiB / 671.0 MiB, 52.0 MiB/s, 5s left")));
  EXPECT_THAT(progress.update(view), IsEmpty());
  view.elapsed += seconds(60);
  EXPECT_THAT(progress.update(view), ElementsAre(HasSubstr("running  Start")));
  view.operations[0].steps.back().state = StepState::Failed;
  EXPECT_THAT(progress.update(view), ElementsAre(HasSubstr("failed   Start")));
}

TEST(OperationOutputTest, UpDrawsTheCurrentStepOfALongOperation) {
  View view = sample::restarting();
  std::vector<Step>& steps = view.operations[0].steps;
  steps.insert(steps.begin(), 30, {StepKind::Reboot, NodeId("sw1"), StepState::Done});
  steps.insert(steps.end(), 30, {StepKind::Reboot, NodeId("sw3")});
  ProgressTracker progress(RunKind::Up, /*verbose=*/false);
  progress.update(view);
  const auto lines = progress.screen(view, {});
  EXPECT_LT(lines.size(), 24U);
  EXPECT_THAT(join(lines, "\n"), HasSubstr("running  sw2  Start"));
}

TEST(OperationOutputTest, SaysWhatHappensAfterAnInterrupt) {
  View view = sample::restarting();
  view.interrupted = true;
  EXPECT_THAT(operation_result_text({}, view, true, {}), HasSubstr("continues in the service"));
  EXPECT_THAT(operation_result_text({}, view, false, {}), HasSubstr("is suspended"));
  view.followed_operation = 0;
  EXPECT_THAT(operation_result_text({}, view, true, {}), HasSubstr("Nothing was changed"));
}

TEST(OperationOutputTest, UpDoesNotOfferToResumeAFailedOperation) {
  View view = sample::restarting();
  view.error = view.operations[0].failure = Error{Code::Unavailable, "sw2 did not start"};
  EXPECT_THAT(up_summary_text(view, {}), testing::Not(HasSubstr("resume")));
}

TEST(OperationOutputTest, ListsOnlyTheAddressesThatChanged) {
  View before = sample::healthy();
  before.nodes[1].address = "10.77.0.12";
  before.nodes[2].address = "10.77.0.13";
  View view = sample::restarting();
  view.operations[0].params = ReplaceParams{.nodes = {NodeId("sw2"), NodeId("sw3")}};
  view.error = Error{Code::Unavailable, "sw1 is unreachable"};
  view.nodes[1].name = NodeId("sw2-gen2");
  view.nodes[1].address = "10.77.0.14";
  view.nodes[2].address = "10.77.0.13";
  EXPECT_THAT(operation_result_text(before, view, true, {}),
              testing::EndsWith(":\n  sw2  10.77.0.12 -> 10.77.0.14\n"));
}

TEST(OperationOutputTest, AsksForANewBackupAfterAResync) {
  View view = sample::restarting();
  view.operations[0].params = ResyncParams{};
  view.operations[0].state = OperationState::Succeeded;
  for (const bool has_backups : {false, true}) {
    view.backups.configured = has_backups;
    const std::string text = operation_result_text({}, view, true, {});
    EXPECT_EQ(text.find("skep backup create") != std::string::npos, has_backups) << text;
  }
}

class OperationCommandTest : public testing::Test {
 protected:
  OperationCommandTest() { write_config("sw1, sw2, sw3"); }

  ClusterContext write_config(const std::string& nodes) {
    EXPECT_TRUE(replace_file(directory / "skep.yaml", "cluster: vega\nnodes: [" + nodes + "]\n"));
    return load_context(directory / "skep.yaml").value();
  }

  int run(std::vector<std::string> arguments) {
    arguments.insert(arguments.begin(), {"-c", directory / "skep.yaml"});
    testing::internal::CaptureStdout();
    testing::internal::CaptureStderr();
    const int status = run_command_line(parse_command_line(arguments));
    output = testing::internal::GetCapturedStderr() + testing::internal::GetCapturedStdout();
    return status;
  }

  /// Runs a command against a service that reports `view` and finishes every request at once.
  int run_with_service(View view, const std::vector<std::string>& arguments) {
    view.followed_operation = 0;
    EXPECT_TRUE(make_directory(directory / ".skep"));
    auto lock = CoordinatorLock::acquire_for_service(directory / ".skep", {}, {});
    lock->publish(view);
    RequestTracker tracker{Facts{}};
    lock->set_request_handler([&](const ControlRequest& request, const Peer&) -> Json {
      const auto* change = std::get_if<ChangeRequest>(&request);
      if (change == nullptr) return tracker.progress(1);
      submitted.push_back(change->request);
      tracker.commit(tracker.prepare(*change, {}).has_value());
      tracker.finish({.view = view});
      return {{"number", 1}};
    });
    const std::jthread service([&](const std::stop_token& stop) {
      for (; !stop.stop_requested(); std::this_thread::yield())
        lock->pump(SystemClock().now().tick);
    });
    return run(arguments);
  }

  test::TempDirectory directory;
  std::vector<Request> submitted;
  std::string output;
};

class ResumeCommandTest : public OperationCommandTest {
 protected:
  ResumeCommandTest() {
    const ClusterContext applied = write_config("sw1, sw2, sw3");
    EXPECT_TRUE(open_ledger(applied));
    EXPECT_TRUE(save_applied_config(applied));
  }
  void edit(const std::string& lines) {
    EXPECT_TRUE(replace_file(directory / "skep.yaml", "cluster: vega\n" + lines));
  }
  /// Runs `skep resume sw2`. Its input is a terminal on which `typed` waits, or else no terminal.
  int resume(const std::string& typed = "", std::vector<std::string> arguments = {}) {
    const Descriptor keyboard(::posix_openpt(O_RDWR | O_NOCTTY));
    EXPECT_EQ(::unlockpt(keyboard.get()), 0);
    const char* path = typed.empty() ? "/dev/null" : ::ptsname(keyboard.get());
    const Descriptor input(::open(path, O_RDWR | O_NOCTTY));
    const Descriptor original(::dup(STDIN_FILENO));
    ::dup2(input.get(), STDIN_FILENO);
    EXPECT_EQ(::write(keyboard.get(), typed.data(), typed.size()), std::ssize(typed));
    arguments.insert(arguments.end(), {"resume", "sw2"});
    const int status = run_with_service(sample::healthy(), arguments);
    ::dup2(original.get(), STDIN_FILENO);
    return status;
  }
  bool has_applied_edits() const { return submitted.back().applies_edits(); }
};

TEST_F(ResumeCommandTest, SaysNothingAboutAnUneditedFile) {
  EXPECT_EQ(resume(), 0);
  EXPECT_THAT(output, testing::Not(HasSubstr("applied")));
  EXPECT_FALSE(has_applied_edits());
}

TEST_F(ResumeCommandTest, WithoutATerminalWarnsAndKeepsTheAppliedSettings) {
  edit("nodes: [sw1, sw2, sw4]\ngalera: {settings: {max_connections: 9}}\n");
  EXPECT_EQ(resume(), 0);
  EXPECT_THAT(output, testing::AllOf(HasSubstr("+ galera.settings.max_connections"),
                                     HasSubstr("+ sw4"), HasSubstr("- sw3"),
                                     HasSubstr("continuing with the applied settings")));
  EXPECT_FALSE(has_applied_edits());
}

TEST_F(ResumeCommandTest, AppliesEditsOnlyIfTheOperatorSaysSo) {
  edit("nodes: [sw1, sw2, sw3]\nconsole: {listen: off}\n");
  EXPECT_EQ(resume("\n"), 0);
  EXPECT_THAT(output, HasSubstr("Apply them now?"));
  EXPECT_FALSE(has_applied_edits());
  EXPECT_EQ(resume("y\n", {"--yes"}), 0);
  EXPECT_FALSE(has_applied_edits());
  EXPECT_EQ(resume("y\n"), 0);
  EXPECT_TRUE(has_applied_edits());
}

TEST_F(ResumeCommandTest, WorksWhileTheFileIsHalfEdited) {
  edit("nodes: [sw1, ");
  EXPECT_EQ(resume(), 0);
  EXPECT_THAT(output, HasSubstr("skep.yaml is invalid"));
  EXPECT_FALSE(has_applied_edits());
}

TEST_F(ResumeCommandTest, DownTakesOnlyTheNodesFromAnEditedFile) {
  edit("nodes: [sw1, sw2, sw3, sw4]\ndisks: {data_path: /srv/elsewhere}\n");
  const Config config = teardown_config(load_context(directory / "skep.yaml").value());
  EXPECT_EQ(config.nodes.size(), 4U);
  EXPECT_THAT(config.disk.mysql_path, testing::Not(HasSubstr("elsewhere")));
}

TEST_F(OperationCommandTest, ReplaceSubmitsNothingWithoutThePhrase) {
  EXPECT_EQ(run_with_service(sample::healthy(), {"replace", "--all", "--yes", "--confirm", "y"}),
            3);
  EXPECT_THAT(output, HasSubstr("--confirm \"replace all of vega\""));
  EXPECT_THAT(submitted, IsEmpty());
  EXPECT_EQ(
      run_with_service(sample::healthy(), {"replace", "--all", "--confirm", "replace all of vega"}),
      0);
  ASSERT_EQ(submitted.size(), 1U);
  EXPECT_EQ(std::get<ReplaceParams>(submitted[0].options<OperateRequest>().operation.value())
                .nodes.size(),
            3U);
  EXPECT_NE(submitted[0].token(), "");
}

TEST_F(OperationCommandTest, RepeatingReplaceOnlyResumes) {
  View view = sample::restarting();
  view.operations[0].params =
      ReplaceParams{.nodes = {NodeId("sw1-gen2"), NodeId("sw2"), NodeId("sw3")}};
  EXPECT_EQ(run_with_service(view, {"replace", "--all"}), 0) << output;
  ASSERT_EQ(submitted.size(), 1U);
  EXPECT_FALSE(submitted[0].options<OperateRequest>().operation);
}

TEST_F(OperationCommandTest, AbortSubmitsOnlyWhatCanBeAborted) {
  View view = sample::restarting();
  EXPECT_EQ(run_with_service(view, {"operation", "abort", "13"}), 3);
  EXPECT_EQ(run_with_service(view, {"operation", "abort"}), 0) << output;
  view.operations[0].abort_refusal =
      Error{Code::Refused, "too late", Reason::OperationIrreversible};
  EXPECT_EQ(run_with_service(view, {"operation", "abort"}), 3);
  ASSERT_EQ(submitted.size(), 1U);
  EXPECT_EQ(submitted[0].options<OperateRequest>().abort_operation, 14U);
}

TEST_F(OperationCommandTest, ReplaceRefusesBeforeTheFirstUp) {
  EXPECT_EQ(run({"replace", "sw1", "--confirm", "no"}), 3);
  EXPECT_THAT(output, HasSubstr("sw1 has no machine to replace"));
}

TEST_F(OperationCommandTest, PlanRefusesAChangedRole) {
  const ClusterContext context = write_config("sw1, sw2, sw3");
  ASSERT_TRUE((*open_ledger(context))->put({roster_update(context.config.nodes[2])}));
  write_config("sw1, sw2, {name: sw3, role: arbitrator}");
  EXPECT_EQ(run({"plan"}), 3);
  EXPECT_THAT(output, HasSubstr("cannot change the role of sw3"));
}

TEST_F(OperationCommandTest, RestartWarnsOfDowntime) {
  write_config("sw1");
  EXPECT_EQ(run_with_service(sample::healthy(), {"restart", "--yes"}), 0);
  EXPECT_THAT(output, HasSubstr("means downtime"));
}

TEST_F(OperationCommandTest, AnUnconfirmedRemovalDoesNotChangeTheAppliedConfig) {
  const ClusterContext applied = write_config("sw1, sw2, sw3");
  const auto ledger = open_ledger(applied);
  ASSERT_TRUE(ledger && save_applied_config(applied));
  for (const NodeConfig& node : applied.config.nodes)
    ASSERT_TRUE((*ledger)->put({roster_update(node)}));
  write_config("sw1");
  EXPECT_EQ(run({"up", "--yes", "--confirm", "remove sw2 from vega"}), 3);
  EXPECT_THAT(output, HasSubstr("--confirm \"remove sw2 sw3 from vega\""));
  EXPECT_TRUE(is_applied(applied));
}

TEST_F(OperationCommandTest, MachineSettingsApplyNoOtherEdit) {
  const ClusterContext applied = write_config("sw1, sw2, sw3");
  ASSERT_TRUE(save_applied_config(applied));
  const ClusterContext edited = write_config("sw1");
  ASSERT_TRUE(save_machine_settings(edited));
  EXPECT_EQ(operating_config(edited).nodes.size(), 3U);
  ASSERT_TRUE(save_applied_config(applied));
  EXPECT_FALSE(read_file(directory / ".skep/machines.yaml")->has_value());
}

}  // namespace operation_test

}  // namespace skep::coordinator
