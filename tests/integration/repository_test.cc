// Runs the repository code against the real restic and rest-server of packaging/images/restic.

#include <gtest/gtest.h>
#include <sys/wait.h>

#include <csignal>

#include "agent/backup/repository/leftover_locks.h"
#include "agent/backup/repository/pipe_io.h"
#include "agent/backup/repository/restic_repository.h"
#include "common/explanation.h"
#include "common/processes.h"
#include "common/reasons/agent.h"
#include "tests/support/temp_directory.h"

namespace skep::backup {
namespace {

std::string_view outcome(const auto& result) {
  if (!result) std::cout << one_line(result.error()) << "\n";
  return result ? "ok" : to_string(result.error().reason);
}

class ResticTest : public testing::Test {
 protected:
  void SetUp() override {
    std::signal(SIGPIPE, SIG_IGN);
    shell(R"sh(chmod 755 . && mkdir bin lib && cp /lib64/ld-linux-x86-64.so.2 lib
             cp "${XDG_CACHE_HOME:-$HOME/.cache}"/skep/restic/restic* bin
             echo "skep:{SHA}$(printf 'p@ss:/#' | openssl sha1 -binary | base64)" > htpasswd)sh");
    serve("");
    access = {.location = "rest:http://127.62.0.1:18062/",
              .password = Secret("right"),
              .environment = {{"RESTIC_REST_USERNAME", Secret("skep")},
                              {"RESTIC_REST_PASSWORD", Secret("p@ss:/#")}}};
    ASSERT_EQ(outcome(repository()->claim({"vega", ClusterId("a")})), "ok");
    stream.snapshot = repository()->add(stream, content).value();
  }
  void TearDown() override { stop_server(); }

  std::string shell(const std::string& script) {
    return run({.argv = {"sh", "-c", "cd " + work.path() + " || exit\n" + script},
                .inherit_environment = true})
        .value()
        .out;
  }
  void stop_server() { shell("kill -KILL $(cat pid); rm pid; flock htpasswd true"); }
  void serve(const std::string& options) {
    stop_server();
    shell(": > log; setsid flock --no-fork htpasswd bin/restic-rest-server --path repo " + options +
          " --listen 127.62.0.1:18062 --htpasswd-file htpasswd > log 2>&1 & echo $! > pid\n"
          "until grep -q 'start server' log; do sleep 0.05; done");
  }
  protocol::BackupSettings settings() {
    return {.backup = {.repository = access},
            .node = NodeId("sw1"),
            .user = 65534,
            .paths = {.bundle = work.path(), .cache = work / "cache"}};
  }
  std::unique_ptr<Repository> repository() { return open_repository(settings()).value(); }
  bool can_restore() { return repository()->read(stream, mib(16)).value_or("") == content; }

  test::TempDirectory work;
  protocol::RepositoryAccess access;
  StreamRecord stream;
  std::string content = std::string(mib(8).count, 'x');
};

TEST_F(ResticTest, AnUnfinishedStreamLeavesNoSnapshotAndNoLastingLock) {
  const Error failure{Code::Internal, "the producer failed", Reason::ChangeFailed};
  const auto upload_and = [&](const std::function<void()>& action) {
    return repository()->upload(stream, [&](int pipe) -> Result<void> {
      EXPECT_TRUE(write_fully(pipe, content));
      action();
      while (write_fully(pipe, content)) {
      }
      return failure;
    });
  };
  EXPECT_EQ(outcome(repository()->upload(
                stream, [&](int pipe) { return write_fully(pipe, content) ? failure : Error{}; })),
            "ChangeFailed");
  EXPECT_EQ(outcome(repository()->download(stream, [&](int) { return failure; })), "ChangeFailed");
  EXPECT_EXIT((void)upload_and([] { std::raise(SIGKILL); }), testing::KilledBySignal(SIGKILL), "");
  shell("while ls repo/locks | grep -q .; do sleep 0.1; done");

  EXPECT_EQ(outcome(upload_and([&] { shell("pkill -KILL -P $PPID -u 65534"); })),
            "RepositoryFailed");
  EXPECT_NE(shell("ls repo/locks"), "");
  shell("cp -a repo/locks stale");
  remove_leftover_locks(make_restic_setup(settings()));
  EXPECT_EQ(shell("ls repo/locks; ls cache | grep marker"), "");
  shell("cp stale/* repo/locks");
  EXPECT_EQ(outcome(repository()->compact_index()), "ok");
  EXPECT_EQ(outcome(repository()->free_space()), "ok");
  EXPECT_EQ(repository()->catalog().value().incomplete, std::vector{stream.snapshot});
  EXPECT_TRUE(can_restore());
  EXPECT_EQ(outcome(repository()->forget({stream.snapshot.id})), "ok");
  EXPECT_EQ(repository()->read(stream, mib(16)).error().code, Code::NotFound);
}

TEST_F(ResticTest, ABackupKeepsItsStreamWhateverResticDerivesFromIt) {
  const BackupRecord backup{.stream = stream.snapshot,
                            .position = {std::string(protocol::kZeroUuid)}};
  ASSERT_EQ(outcome(repository()->add(backup)), "ok");
  const auto restores_after = [&](const std::string& commands) {
    const std::string output = shell(
        "export PATH=$PWD/bin:$PATH RESTIC_CACHE_DIR=own-cache RESTIC_REPOSITORY=repo "
        "RESTIC_PASSWORD=right RESTIC_FROM_PASSWORD=right\n" +
        commands + " && echo succeeded");
    const Catalog catalog = repository()->catalog().value();
    return output.ends_with("succeeded\n") && catalog.backups.size() == 1 &&
           repository()->read(StreamRecord{catalog.backups[0].stream}, mib(16)) == content;
  };
  EXPECT_TRUE(restores_after("restic rewrite --tag skep-stream --exclude backup.mbstream"));
  EXPECT_EQ(repository()->catalog().value().rewritten.size(), 1U);
  EXPECT_TRUE(restores_after("restic forget --tag rewrite --unsafe-allow-remove-all"));
  EXPECT_TRUE(restores_after("restic repair snapshots && restic tag --add checked"));
  EXPECT_TRUE(restores_after("mv repo old && restic init && restic copy --from-repo old"));
  EXPECT_TRUE(restores_after("restic rewrite --exclude backup.mbstream"));
}

TEST_F(ResticTest, EachFaultHasItsReason) {
  serve("--append-only");
  EXPECT_EQ(outcome(repository()->add(stream)), "ok");
  EXPECT_EQ(outcome(repository()->forget({stream.snapshot.id})), "RepositoryAppendOnly");

  serve("--max-size $(($(du -sb repo | cut -f1) + 100000))");
  const std::string random = shell("head -c 500000 /dev/urandom");
  EXPECT_EQ(outcome(repository()->add(stream, random)), "RepositoryFull");
  serve("--max-size 1");
  EXPECT_EQ(outcome(repository()->add(stream)), "RepositoryFull");
  EXPECT_TRUE(can_restore());

  serve("");
  shell("truncate -s 10 repo/data/*/*");
  EXPECT_EQ(outcome(repository()->read(stream, mib(16))), "RepositoryCorrupted");
  shell("truncate -s 100 repo/snapshots/*; rm -r cache");
  EXPECT_EQ(outcome(repository()->catalog()), "RepositoryCorrupted");

  access.password = Secret("wrong");
  EXPECT_EQ(outcome(repository()->catalog()), "RepositoryPasswordWrong");
  access.environment.clear();
  EXPECT_EQ(outcome(repository()->catalog()), "RepositoryAccessDenied");
  stop_server();
  EXPECT_EQ(outcome(repository()->catalog()), "RepositoryUnreachable");
}

}  // namespace
}  // namespace skep::backup
