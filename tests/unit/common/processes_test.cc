// Tests with real child processes, including misbehaving ones.

#include "common/processes.h"

#include <gmock/gmock.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <thread>

#include "common/files.h"
#include "tests/support/temp_directory.h"

namespace skep {
namespace processes_test {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::SizeIs;

Command shell(const std::string& script) {
  return {{"sh", "-c", script}};
}

/// A zombie does not count as alive.
bool is_alive(pid_t process) {
  const auto stat = read_file("/proc/" + std::to_string(process) + "/stat");
  return stat && *stat && (**stat).find(") Z ") == std::string::npos;
}

/// Returns true if a child is still running or has not been reaped.
bool has_children() {
  return ::waitpid(-1, nullptr, WNOHANG) >= 0 || errno != ECHILD;
}

TEST(ProcessesTest, ReturnsStatusAndBothStreams) {
  const auto result = run(shell("echo out; echo err >&2; exit 3"));

  ASSERT_TRUE(result) << result.error().message;
  EXPECT_EQ(result->status, 3);
  EXPECT_EQ(result->out, "out\n");
  EXPECT_EQ(result->err, "err\n");
  EXPECT_FALSE(has_children());
}

TEST(ProcessesTest, WritesInputAndToleratesAClosedStdin) {
  Command cat{{"cat"}};
  cat.input = std::string(300'000, 'x');
  cat.max_output = mib(2);
  EXPECT_EQ(run(cat)->out, cat.input);

  Command closes_stdin = shell("exec <&-; sleep 0.05; exit 0");
  closes_stdin.input = cat.input;
  EXPECT_EQ(run(closes_stdin)->status, 0);
}

TEST(ProcessesTest, NeverGoesThroughAShell) {
  const auto result = run({{"echo", "$HOME", ";", "a  b"}});

  EXPECT_EQ(result->out, "$HOME ; a  b\n");
}

TEST(ProcessesTest, GivesTheChildACleanEnvironment) {
  ::setenv("SKEP_TEST_LEAK", "1", 1);
  Command command{{"env"}};
  command.environment = {{"DEBIAN_FRONTEND", "noninteractive"}};

  const auto result = run(command);

  EXPECT_THAT(result->out, HasSubstr("DEBIAN_FRONTEND=noninteractive"));
  EXPECT_THAT(result->out, HasSubstr("LC_ALL=C\n"));
  EXPECT_THAT(result->out, testing::Not(HasSubstr("SKEP_TEST_LEAK")));
}

TEST(ProcessesTest, ReportsAMissingProgram) {
  const auto result = run({{"mkfs.nonesuch", "/dev/null"}});

  ASSERT_FALSE(result);
  EXPECT_EQ(result.error().code, Code::NotFound);
  EXPECT_THAT(result.error().message, HasSubstr("mkfs.nonesuch: no such program"));
  EXPECT_EQ(run({{"/nonesuch/tool"}}).error().code, Code::NotFound);
}

TEST(ProcessesTest, TerminatesTheProcessGroupOnTimeout) {
  const test::TempDirectory directory;
  Command command = shell("sleep 1000 & echo $! > " + directory / "pid" + "; echo waiting; wait");
  command.timeout = Duration{300};

  const auto result = run(command);

  ASSERT_FALSE(result);
  EXPECT_EQ(result.error().code, Code::TimedOut);
  EXPECT_EQ(result.error().message, "sh: timed out after 0:00; last output: waiting");
  const pid_t grandchild = std::stoi(**read_file(directory / "pid"));
  for (int i = 0; i < 1000 && is_alive(grandchild); ++i) ::usleep(1000);
  EXPECT_FALSE(is_alive(grandchild));
  EXPECT_FALSE(has_children());
}

TEST(ProcessesTest, KillsAChildThatIgnoresSigterm) {
  Command command = shell("trap '' TERM; echo deaf; while :; do sleep 0.05; done");
  command.timeout = Duration{200};
  command.kill_grace_period = Duration{200};

  const auto result = run(command);

  ASSERT_FALSE(result);
  EXPECT_EQ(result.error().code, Code::TimedOut);
  EXPECT_FALSE(has_children());
}

TEST(ProcessesTest, TerminatesAChildWithoutOutput) {
  Command command = shell("echo begun; sleep 1000");
  command.idle_timeout = Duration{200};

  const auto result = run(command);

  ASSERT_FALSE(result);
  EXPECT_EQ(result.error().message, "sh: no output for 0:00; last output: begun");
}

TEST(ProcessesTest, OutputResetsTheIdleTimeout) {
  // The timeout is ten times the pause, to allow for a busy machine.
  Command command = shell("for i in 1 2 3 4 5 6 7 8 9 10 11 12; do echo $i; sleep 0.2; done");
  command.idle_timeout = Duration{2'000};

  const auto result = run(command);

  ASSERT_TRUE(result) << result.error().message;
  EXPECT_EQ(result->status, 0);
}

TEST(ProcessesTest, TerminatesWhenCancelled) {
  const std::atomic<bool> cancel{true};
  Command command{{"sleep", "1000"}};
  command.cancel = &cancel;

  const auto result = run(command);

  ASSERT_FALSE(result);
  EXPECT_EQ(result.error().message, "sleep: cancelled");
}

TEST(ProcessesTest, DoesNotWaitForADaemonThatHoldsThePipes) {
  const auto result = run(shell("sleep 5 & echo $!"));

  ASSERT_TRUE(result) << result.error().message;
  const pid_t daemon = std::stoi(result->out);
  EXPECT_TRUE(is_alive(daemon));
  ::kill(daemon, SIGKILL);
}

TEST(ProcessesTest, KeepsHeadAndTailOfLongOutput) {
  Command command = shell("i=0; while [ $i -lt 20000 ]; do echo line $i; i=$((i+1)); done");
  command.max_output = kib(4);

  const auto result = run(command);

  EXPECT_THAT(result->out, testing::StartsWith("line 0\nline 1\n"));
  EXPECT_THAT(result->out, testing::EndsWith("line 19998\nline 19999\n"));
  EXPECT_THAT(result->out, HasSubstr(" bytes cut ...]"));
  EXPECT_LT(result->out.size(), 5'000U);
}

TEST(ProcessesTest, StreamsLinesToTheCallback) {
  std::vector<std::string> lines;
  Command command = shell("echo one; printf 'two\\r\\nthree'");
  command.on_line = [&lines](std::string_view line) { lines.emplace_back(line); };

  ASSERT_TRUE(run(command));

  EXPECT_THAT(lines, ElementsAre("one", "two", "three"));
}

TEST(ProcessesTest, ReportsASignalAs128PlusItsNumber) {
  EXPECT_EQ(run(shell("kill -9 $$"))->status, 128 + SIGKILL);
}

TEST(ProcessesTest, StartsANewSessionOnRequest) {
  Command command = shell("[ $(cut -d' ' -f6 /proc/$$/stat) = $$ ]");
  EXPECT_EQ(run(command)->status, 1);
  command.new_session = true;
  EXPECT_EQ(run(command)->status, 0);
}

TEST(ProcessesTest, ChildDoesNotInheritBlockedSignals) {
  sigset_t term;
  sigemptyset(&term);
  sigaddset(&term, SIGTERM);
  pthread_sigmask(SIG_BLOCK, &term, nullptr);

  const auto result = run(shell("kill -TERM $$; exit 0"));

  pthread_sigmask(SIG_UNBLOCK, &term, nullptr);
  EXPECT_EQ(result->status, 128 + SIGTERM);
}

TEST(ProcessesTest, TwoThreadsRunToolsAtOnce) {
  const auto work = [] {
    for (int i = 0; i < 20; ++i) EXPECT_EQ(run(shell("echo x; exit 7"))->status, 7);
  };
  std::thread other(work);
  work();
  other.join();
}

TEST(ProcessesTest, DetachedProgramWritesToItsLog) {
  const test::TempDirectory directory;

  const auto process = start_detached({"sh", "-c", "echo detached"}, directory / "log");

  ASSERT_TRUE(process);
  ::waitpid(*process, nullptr, 0);
  EXPECT_EQ(**read_file(directory / "log"), "detached\n");
  EXPECT_EQ(start_detached({"nonesuch"}, directory / "log").error().code, Code::NotFound);
}

}  // namespace processes_test
}  // namespace skep
