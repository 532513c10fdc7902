#include "agent/reconcile/runner.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "agent/effects/results.h"
#include "common/reasons/agent.h"
#include "common/reasons/docker.h"
#include "common/reasons/galera.h"

namespace skep::agent {
namespace runner_test {

using testing::ElementsAre;
using testing::IsEmpty;

/// Creates missing files in order, and verifies them by listing the directory.
class FilesReconciler : public Reconciler {
 public:
  std::vector<std::string> paths{"/a", "/b"};
  bool disruptive = false;
  bool reprobe = false;
  bool skip_verification = false;
  Duration timeout{0};  // For waits. Zero means no timeout.

  std::string_view name() const override { return "files"; }
  protocol::Stage stage() const override { return protocol::Stage::Prepared; }
  std::vector<Effect> probes() const override {
    std::vector<Effect> all;
    for (const auto& path : paths) all.emplace_back(ReadFile{.path = path});
    return all;
  }
  Result<Decision> decide(std::span<const EffectResult> results) const override {
    for (std::size_t i = 0; i < paths.size(); ++i) {
      const auto text = file_text(results[i]);
      if (!text) return text.error();
      if (*text == "wait") {
        Wait wait{.reason = Reason::AwaitingDocker,
                  .message = "waiting for " + paths[i],
                  .progress = {paths[i]}};
        if (timeout > Duration(0)) {
          wait.on_timeout =
              TimeoutAction{timeout, {"make " + paths[i], RunTool{.argv = {"touch", paths[i]}}}};
        }
        return Decision(wait);
      }
      if (*text) continue;
      return Decision(Change{.description = "write " + paths[i],
                             .effect = RunTool{.argv = {"touch", paths[i]}},
                             .disruptive = disruptive,
                             .reprobe_on_failure = reprobe,
                             .retry_key = paths[i],
                             .failure_explanation = {.fix = {"free some space"}}});
    }
    return Decision(Satisfied{});
  }
  std::vector<Effect> verification_probes() const override {
    return skip_verification ? std::vector<Effect>{}
                             : std::vector<Effect>{ListDirectory{.path = "/"}};
  }
  Result<void> verify(std::span<const EffectResult> results) const override {
    const auto listed = as<DirectoryListing>(results[0]);
    if (listed && listed->names && listed->names->size() == paths.size()) return {};
    return Error{Code::Corrupt, "not in the directory"};
  }
  Findings findings(std::span<const EffectResult> results) const override {
    return {.consul = {.voters = results.size()}};
  }
};

class RunnerTest : public testing::Test {
 protected:
  FilesReconciler reconciler;
  std::map<std::string, std::string> files;
  int failing = 0;
  bool changes_persist = true;

  EffectResult execute(const Effect& effect) {
    if (const auto* probe = std::get_if<ReadFile>(&effect)) {
      const auto found = files.find(probe->path);
      return EffectResult(
          FileContents{found == files.end() ? std::nullopt : std::optional(found->second)});
    }
    if (std::holds_alternative<ListDirectory>(effect)) {
      std::vector<std::string> names;
      for (const auto& [name, text] : files) names.push_back(name);
      return EffectResult(DirectoryListing{names});
    }
    if (failing-- > 0) return EffectResult(ToolResult{.status = 2, .err = "disk full\n"});
    if (changes_persist) files[std::get<RunTool>(effect).argv[1]] = "text";
    return EffectResult(ToolResult{});
  }

  Result<Runner::Outcome> run(Runner& runner) {
    while (auto effect = runner.next()) runner.on_result(execute(*effect));
    return *runner.outcome();
  }
  static bool is_ready(const Result<Runner::Outcome>& outcome) {
    return outcome && std::holds_alternative<Runner::Ready>(*outcome);
  }
};

TEST_F(RunnerTest, MakesOneChangeAtATimeAndObservesAfterEach) {
  Runner runner(reconciler);
  EXPECT_TRUE(is_ready(run(runner)));
  EXPECT_THAT(runner.changes(), ElementsAre("write /a", "write /b"));
  EXPECT_EQ(runner.observations(), 3U);
  EXPECT_EQ(runner.findings().consul.voters, 2U);
}

TEST_F(RunnerTest, BatchesProbesBySourceAndKeepsTheResultOrder) {
  class MixedReconciler : public Reconciler {
   public:
    std::string_view name() const override { return "mixed"; }
    protocol::Stage stage() const override { return protocol::Stage::Prepared; }
    std::vector<Effect> probes() const override {
      return {ReadFile{"/a"}, CallDocker{"GET", "/info", ""}, ReadFile{"/b"},
              RunTool{{"df", "/c"}}};
    }
    Result<Decision> decide(std::span<const EffectResult> results) const override {
      std::string kinds;
      for (const EffectResult& result : results) kinds += std::to_string(result->index());
      return Wait{.reason = Reason::AwaitingDocker, .message = kinds};
    }
    std::vector<Effect> verification_probes() const override { return {}; }
    Result<void> verify(std::span<const EffectResult>) const override { return {}; }
  };
  const MixedReconciler mixed;
  Runner runner(mixed);
  std::vector<std::size_t> sizes;
  for (auto batch = runner.next_batch(); !batch.empty(); batch = runner.next_batch()) {
    sizes.push_back(batch.size());
    for (const Effect& entry : batch) {
      if (std::holds_alternative<CallDocker>(entry)) {
        runner.on_result(HttpResult{});
      } else {
        runner.on_result(execute(entry));
      }
    }
  }
  EXPECT_THAT(sizes, ElementsAre(1U, 1U, 2U)) << "the tool, Docker, both files";
  const std::string file = std::to_string(EffectResult(FileContents{})->index());
  const std::string http = std::to_string(EffectResult(HttpResult{})->index());
  const std::string tool = std::to_string(EffectResult(ToolResult{})->index());
  EXPECT_EQ(std::get<Wait>(**runner.outcome()).message, file + http + file + tool);
}

TEST_F(RunnerTest, ChangesNothingIfAlreadySatisfied) {
  files = {{"/a", "x"}, {"/b", "x"}};
  Runner runner(reconciler);
  EXPECT_TRUE(is_ready(run(runner)));
  EXPECT_THAT(runner.changes(), IsEmpty());
}

TEST_F(RunnerTest, FailsIfVerificationFails) {
  files = {{"/a", "x"}, {"/b", "x"}, {"/c", "x"}};
  Runner runner(reconciler);
  const auto outcome = run(runner);
  ASSERT_FALSE(outcome);
  EXPECT_EQ(outcome.error().code, Code::Corrupt);
  EXPECT_EQ(outcome.error().reason, Reason::VerificationFailed);
  EXPECT_EQ(outcome.error().message, "not in the directory");
}

TEST_F(RunnerTest, IsReadyWithoutVerificationProbes) {
  reconciler.skip_verification = true;
  Runner runner(reconciler);
  EXPECT_TRUE(is_ready(run(runner)));
}

TEST_F(RunnerTest, NamesTheChangeThatFailed) {
  failing = 1;
  Runner runner(reconciler);
  const auto outcome = run(runner);
  ASSERT_FALSE(outcome);
  EXPECT_EQ(outcome.error().reason, Reason::ChangeFailed);
  EXPECT_EQ(outcome.error().message, "write /a: exit status 2: disk full");
  EXPECT_THAT(outcome.error().explanation.fix, ElementsAre("free some space"));
}

TEST_F(RunnerTest, FailedObservationGetsAGenericReasonUnlessItHasOne) {
  const auto reason_after = [this](const Error& error) {
    Runner runner(reconciler);
    while (runner.next()) runner.on_result(error);
    return runner.outcome()->error().reason;
  };
  EXPECT_EQ(reason_after({Code::TimedOut, "timeout"}), Reason::ObservationFailed);
  EXPECT_EQ(reason_after(sql_error(1045, "Access denied")), Reason::SqlAccessDenied);
  EXPECT_EQ(reason_after(sql_error(1064, "near '1045 '")), Reason::ObservationFailed);
}

TEST_F(RunnerTest, FailuresOfTwoDifferentChangesAreNotARepeatedFailure) {
  reconciler.reprobe = true;
  Runner runner(reconciler);
  while (auto effect = runner.next()) {
    // Each change takes effect but reports a failure, as if another node had made it first.
    const EffectResult result = execute(*effect);
    runner.on_result(runner.is_changing() ? EffectResult(ToolResult{.status = 1}) : result);
  }
  EXPECT_TRUE(is_ready(*runner.outcome()));
}

TEST_F(RunnerTest, ReprobesAfterAToleratedFailure) {
  failing = 1;
  reconciler.reprobe = true;
  Runner runner(reconciler);
  EXPECT_TRUE(is_ready(run(runner)));
  EXPECT_THAT(runner.changes(),
              ElementsAre("write /a (exit status 2: disk full)", "write /a", "write /b"));
}

TEST_F(RunnerTest, FailsIfAToleratedFailureRepeats) {
  failing = 3;
  reconciler.reprobe = true;
  Runner runner(reconciler);
  const auto outcome = run(runner);
  ASSERT_FALSE(outcome);
  EXPECT_EQ(outcome.error().message, "write /a: exit status 2: disk full");
  EXPECT_THAT(runner.changes(), ElementsAre("write /a (exit status 2: disk full)"));
}

TEST_F(RunnerTest, FailsAfterTooManyChanges) {
  changes_persist = false;
  Runner runner(reconciler);
  const auto outcome = run(runner);
  ASSERT_FALSE(outcome);
  EXPECT_EQ(outcome.error().code, Code::Internal);
  EXPECT_EQ(outcome.error().reason, Reason::TooManyChanges);
  EXPECT_THAT(outcome.error().message, testing::HasSubstr("write /a"));
  EXPECT_EQ(runner.changes().size(), 32U);
}

TEST_F(RunnerTest, ReturnsTheWaitWithItsMessage) {
  files = {{"/a", "wait"}};
  Runner runner(reconciler);
  const auto outcome = run(runner);
  ASSERT_TRUE(outcome);
  EXPECT_EQ(std::get<Wait>(*outcome).message, "waiting for /a");
}

TEST_F(RunnerTest, TakesTheTimeoutActionOnlyIfTheSameWaitTimesOut) {
  constexpr Duration kTimeout{60'000};
  files = {{"/a", "wait"}};
  reconciler.timeout = kTimeout;
  for (const WaitHistory& history :
       {WaitHistory{}, WaitHistory{Reason::AwaitingDocker, {"/a"}, kTimeout - Duration(1)},
        WaitHistory{Reason::AwaitingDocker, {"/b"}, 2 * kTimeout},
        WaitHistory{Reason::AwaitingConsul, {"/a"}, 2 * kTimeout}}) {
    Runner early(reconciler, history);
    const auto outcome = run(early);
    EXPECT_TRUE(outcome && std::holds_alternative<Wait>(*outcome)) << to_string(history.reason);
  }
  Runner late(reconciler, {Reason::AwaitingDocker, {"/a"}, kTimeout});
  EXPECT_TRUE(is_ready(run(late)));
  EXPECT_THAT(late.changes(), ElementsAre("make /a", "write /b"));
}

TEST_F(RunnerTest, CanWithholdADisruptiveChange) {
  reconciler.disruptive = true;
  Runner runner(reconciler);
  while (!runner.is_disruptive()) runner.on_result(execute(*runner.next()));
  runner.withhold(Reason::PermitRequired, "needs a permit: " + runner.describe(), Duration(5'000));
  EXPECT_FALSE(runner.next());
  EXPECT_EQ(std::get<Wait>(**runner.outcome()).reason, Reason::PermitRequired);
  EXPECT_EQ(std::get<Wait>(**runner.outcome()).message, "needs a permit: write /a");
  EXPECT_THAT(files, IsEmpty());
}

TEST_F(RunnerTest, ConvergesAfterAnInterruptionAtAnyEffect) {
  for (int cut = 0; cut < 12; ++cut) {
    files.clear();
    Runner first(reconciler);
    for (int i = 0; i < cut && first.next(); ++i) first.on_result(execute(*first.next()));
    Runner second(reconciler);
    EXPECT_TRUE(is_ready(run(second))) << "cut after effect " << cut;
    EXPECT_EQ(files.size(), 2U);
  }
}

}  // namespace runner_test
}  // namespace skep::agent
