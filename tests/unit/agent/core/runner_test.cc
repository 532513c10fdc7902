#include "agent/reconcile/runner.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "agent/effects/answers.h"

namespace skep::agent {
namespace runner_test {

using testing::ElementsAre;
using testing::IsEmpty;

/// Wants files to exist, in order; proves each by a look of its own.
class FilesRoom : public Room {
 public:
  std::vector<std::string> paths{"/a", "/b"};
  bool disruptive = false;
  bool look_again = false;
  bool no_proof = false;
  Duration patience{0};  // with a wait; 0: it waits for ever

  std::string_view name() const override { return "files"; }
  protocol::Stage stage() const override { return protocol::Stage::Prepared; }
  std::vector<Effect> looks() const override {
    std::vector<Effect> all;
    for (const auto& path : paths) all.emplace_back(ReadFile{.path = path});
    return all;
  }
  Result<Decision> decide(std::span<const Answer> seen) const override {
    for (std::size_t i = 0; i < paths.size(); ++i) {
      const auto text = text_of(seen[i]);
      if (!text) return text.error();
      if (*text == "wait") {
        Wait wait{.reason = Reason::AwaitingDocker,
                  .words = "waits for " + paths[i],
                  .progress = {paths[i]}};
        if (patience > Duration(0)) {
          wait.in_vain =
              InVain{patience, {"make " + paths[i], RunTool{.argv = {"touch", paths[i]}}}};
        }
        return Decision(wait);
      }
      if (*text) continue;
      return Decision(Change{.words = "write " + paths[i],
                             .effect = RunTool{.argv = {"touch", paths[i]}},
                             .disruptive = disruptive,
                             .look_again_on_failure = look_again,
                             .retry_key = paths[i],
                             .failure_explanation = {.fix = {"free some space"}}});
    }
    return Decision(Satisfied{});
  }
  std::vector<Effect> proof() const override {
    return no_proof ? std::vector<Effect>{} : std::vector<Effect>{ListFolder{.path = "/"}};
  }
  Result<void> proved(std::span<const Answer> seen) const override {
    const auto listed = as<FolderListed>(seen[0]);
    if (listed && listed->names && listed->names->size() == paths.size()) return {};
    return Error{Code::Corrupt, "not in the folder"};
  }
  Findings found(std::span<const Answer> seen) const override {
    return {.consul = {.voters = seen.size()}};
  }
};

class RunnerTest : public testing::Test {
 protected:
  FilesRoom room;
  std::map<std::string, std::string> files;
  int failing = 0;
  bool lasting = true;

  Answer carry_out(const Effect& effect) {
    if (const auto* look = std::get_if<ReadFile>(&effect)) {
      const auto found = files.find(look->path);
      return Answer(FileRead{found == files.end() ? std::nullopt : std::optional(found->second)});
    }
    if (std::holds_alternative<ListFolder>(effect)) {
      std::vector<std::string> names;
      for (const auto& [name, text] : files) names.push_back(name);
      return Answer(FolderListed{names});
    }
    if (failing-- > 0) return Answer(ToolEnded{.status = 2, .err = "disk full\n"});
    if (lasting) files[std::get<RunTool>(effect).argv[1]] = "text";
    return Answer(ToolEnded{});
  }

  Result<Runner::End> run(Runner& runner) {
    while (auto effect = runner.next()) runner.answered(carry_out(*effect));
    return *runner.ended();
  }
  static bool proved(const Result<Runner::End>& end) {
    return end && std::holds_alternative<Runner::Proved>(*end);
  }
};

TEST_F(RunnerTest, ChangesOneThingAtATimeAndLooksAfterEach) {
  Runner runner(room);
  EXPECT_TRUE(proved(run(runner)));
  EXPECT_THAT(runner.changes(), ElementsAre("write /a", "write /b"));
  EXPECT_EQ(runner.looks(), 3U);
  EXPECT_EQ(runner.found().consul.voters, 2U);
}

TEST_F(RunnerTest, AsksOneSourceInOneGoAndGivesEachAnswerItsPlace) {
  class MixedRoom : public Room {
   public:
    std::string_view name() const override { return "mixed"; }
    protocol::Stage stage() const override { return protocol::Stage::Prepared; }
    std::vector<Effect> looks() const override {
      return {ReadFile{"/a"}, CallDocker{"GET", "/info", ""}, ReadFile{"/b"},
              RunTool{{"df", "/c"}}};
    }
    Result<Decision> decide(std::span<const Answer> seen) const override {
      std::string kinds;
      for (const Answer& answer : seen) kinds += std::to_string(answer->index());
      return Wait{.reason = Reason::AwaitingDocker, .words = kinds};
    }
    std::vector<Effect> proof() const override { return {}; }
    Result<void> proved(std::span<const Answer>) const override { return {}; }
  };
  const MixedRoom mixed;
  Runner runner(mixed);
  std::vector<std::size_t> sizes;
  for (auto few = runner.next_few(); !few.empty(); few = runner.next_few()) {
    sizes.push_back(few.size());
    for (const Effect& one : few) {
      if (std::holds_alternative<CallDocker>(one)) {
        runner.answered(HttpEnded{});
      } else {
        runner.answered(carry_out(one));
      }
    }
  }
  EXPECT_THAT(sizes, ElementsAre(1U, 1U, 2U)) << "the tool, the engine, both files";
  const std::string file = std::to_string(Answer(FileRead{})->index());
  const std::string http = std::to_string(Answer(HttpEnded{})->index());
  const std::string tool = std::to_string(Answer(ToolEnded{})->index());
  EXPECT_EQ(std::get<Wait>(**runner.ended()).words, file + http + file + tool);
}

TEST_F(RunnerTest, ChangesNothingThatStands) {
  files = {{"/a", "x"}, {"/b", "x"}};
  Runner runner(room);
  EXPECT_TRUE(proved(run(runner)));
  EXPECT_THAT(runner.changes(), IsEmpty());
}

TEST_F(RunnerTest, DoesNotTakeAnExitCodeForAProof) {
  files = {{"/a", "x"}, {"/b", "x"}, {"/c", "x"}};
  Runner runner(room);
  const auto end = run(runner);
  ASSERT_FALSE(end);
  EXPECT_EQ(end.error().code, Code::Corrupt);
  EXPECT_EQ(end.error().reason, Reason::VerificationFailed);
  EXPECT_EQ(end.error().message, "not in the folder");
}

TEST_F(RunnerTest, IsDoneWithoutAProofWhereTheLookWasOne) {
  room.no_proof = true;
  Runner runner(room);
  EXPECT_TRUE(proved(run(runner)));
}

TEST_F(RunnerTest, SaysWhatItWasDoingWhenAChangeFails) {
  failing = 1;
  Runner runner(room);
  const auto end = run(runner);
  ASSERT_FALSE(end);
  EXPECT_EQ(end.error().reason, Reason::ChangeFailed);
  EXPECT_EQ(end.error().message, "write /a: exit status 2: disk full");
  EXPECT_THAT(end.error().explanation.fix, ElementsAre("free some space"));
}

TEST_F(RunnerTest, FailedObservationGetsAGenericReasonUnlessItHasOne) {
  const auto reason_after = [this](const Error& error) {
    Runner runner(room);
    while (runner.next()) runner.answered(error);
    return runner.ended()->error().reason;
  };
  EXPECT_EQ(reason_after({Code::TimedOut, "timeout"}), Reason::ObservationFailed);
  EXPECT_EQ(reason_after(sql_error(1045, "Access denied")), Reason::SqlAccessDenied);
  EXPECT_EQ(reason_after(sql_error(1064, "near '1045 '")), Reason::ObservationFailed);
}

TEST_F(RunnerTest, FailuresOfTwoDifferentChangesAreNotARepeatedFailure) {
  room.look_again = true;
  Runner runner(room);
  while (auto effect = runner.next()) {
    // Each change takes effect but reports a failure, as if another node had made it first.
    const Answer answer = carry_out(*effect);
    runner.answered(runner.changing() ? Answer(ToolEnded{.status = 1}) : answer);
  }
  EXPECT_TRUE(proved(*runner.ended()));
}

TEST_F(RunnerTest, LooksAgainWhereTheChangeSaysThatAFailureMayBeNone) {
  failing = 1;
  room.look_again = true;
  Runner runner(room);
  EXPECT_TRUE(proved(run(runner)));
  EXPECT_THAT(runner.changes(),
              ElementsAre("write /a (exit status 2: disk full)", "write /a", "write /b"));
}

TEST_F(RunnerTest, TellsWhyAChangeFailsThatIsStillWantedAfterTheSecondLook) {
  failing = 3;
  room.look_again = true;
  Runner runner(room);
  const auto end = run(runner);
  ASSERT_FALSE(end);
  EXPECT_EQ(end.error().message, "write /a: exit status 2: disk full");
  EXPECT_THAT(runner.changes(), ElementsAre("write /a (exit status 2: disk full)"));
}

TEST_F(RunnerTest, GivesUpOnARoomThatGetsNowhere) {
  lasting = false;
  Runner runner(room);
  const auto end = run(runner);
  ASSERT_FALSE(end);
  EXPECT_EQ(end.error().code, Code::Internal);
  EXPECT_EQ(end.error().reason, Reason::TooManyChanges);
  EXPECT_THAT(end.error().message, testing::HasSubstr("write /a"));
  EXPECT_EQ(runner.changes().size(), 32U);
}

TEST_F(RunnerTest, EndsInAWaitWithItsWords) {
  files = {{"/a", "wait"}};
  Runner runner(room);
  const auto end = run(runner);
  ASSERT_TRUE(end);
  EXPECT_EQ(std::get<Wait>(*end).words, "waits for /a");
}

TEST_F(RunnerTest, MakesTheChangeOfAWaitThatHasLastedTooLong) {
  constexpr Duration kPatience{60'000};
  files = {{"/a", "wait"}};
  room.patience = kPatience;
  for (const Waited& waited :
       {Waited{}, Waited{Reason::AwaitingDocker, {"/a"}, kPatience - Duration(1)},
        Waited{Reason::AwaitingDocker, {"/b"}, 2 * kPatience},
        Waited{Reason::AwaitingConsul, {"/a"}, 2 * kPatience}}) {
    Runner early(room, waited);
    const auto end = run(early);
    EXPECT_TRUE(end && std::holds_alternative<Wait>(*end)) << to_string(waited.reason);
  }
  Runner late(room, {Reason::AwaitingDocker, {"/a"}, kPatience});
  EXPECT_TRUE(proved(run(late)));
  EXPECT_THAT(late.changes(), ElementsAre("make /a", "write /b"));
}

TEST_F(RunnerTest, CanBeKeptFromADisruptiveChangeBeforeItBegins) {
  room.disruptive = true;
  Runner runner(room);
  while (!runner.about_to_disrupt()) runner.answered(carry_out(*runner.next()));
  runner.withhold(Reason::PermitRequired, "needs a permit: " + runner.words(), Duration(5'000));
  EXPECT_FALSE(runner.next());
  EXPECT_EQ(std::get<Wait>(**runner.ended()).reason, Reason::PermitRequired);
  EXPECT_EQ(std::get<Wait>(**runner.ended()).words, "needs a permit: write /a");
  EXPECT_THAT(files, IsEmpty());
}

// Whatever the last effect before a cut was, a new runner ends the same.
TEST_F(RunnerTest, EndsTheSameWhereverItIsCut) {
  for (int cut = 0; cut < 12; ++cut) {
    files.clear();
    Runner first(room);
    for (int i = 0; i < cut && first.next(); ++i) first.answered(carry_out(*first.next()));
    Runner second(room);
    EXPECT_TRUE(proved(run(second))) << "cut after effect " << cut;
    EXPECT_EQ(files.size(), 2U);
  }
}

}  // namespace runner_test
}  // namespace skep::agent
