// Runs the repository code against the real restic and rest-server of packaging/images/restic.

#include <gtest/gtest.h>
#include <sys/wait.h>

#include <csignal>
#include <future>

#include "agent/backup/repository/leftover_locks.h"
#include "agent/backup/repository/pipe_io.h"
#include "agent/backup/repository/restic_repository.h"
#include "common/explanation.h"
#include "common/files.h"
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
            .paths = {.bundle = work.path(), .cache = work / "cache", .spool = work / "spool"}};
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
  EXPECT_EQ(repository()->catalog().value().unreadable.size(), 3U);

  access.password = Secret("wrong");
  EXPECT_EQ(outcome(repository()->catalog()), "RepositoryPasswordWrong");
  access.environment.clear();
  EXPECT_EQ(outcome(repository()->catalog()), "RepositoryAccessDenied");
  stop_server();
  EXPECT_EQ(outcome(repository()->catalog()), "RepositoryUnreachable");
}

TEST_F(ResticTest, ACallThatHangsIsEnded) {
  // The server accepts the connection and then says nothing, so restic is sure to be running.
  shell("kill -STOP $(cat pid)");
  auto listed = std::async(std::launch::async, [&] { return repository()->catalog(); });
  shell("until pkill -STOP -P $PPID -u 65534; do sleep 0.1; done");
  EXPECT_EQ(outcome(listed.get()), "RepositoryStalled");
}

/// Its repository has a second stream, with random content in a pack of its own.
class RepairTest : public ResticTest {
 protected:
  void SetUp() override {
    ResticTest::SetUp();
    shell("cp -a repo clone; head -c 6M /dev/urandom > random");
    random = read_file(work / "random").value().value();
    second.snapshot = repository()->add(second, random).value();
  }

  /// Runs `script` with the shell functions that add files as a hostile node could.
  void tamper(const std::string& script) {
    shell(R"sh(export RESTIC_PASSWORD=right
      large_pack() { find "$1"/data -type f -size +1M; }
      add() { # DIRECTORY FILE
        name=$(sha256sum < "$2" | cut -c1-64)
        [ "$1" = data ] && directory=data/$(echo "$name" | cut -c1-2) || directory=$1
        install -D "$2" "repo/$directory/$name"
      }
      add_noise() { head -c 200 /dev/urandom > noise; add "$1" noise; }
      add_lock() { # COMMAND...
        mkfifo fifo; unshare --uts sh -c 'hostname other; exec "$@"' - "$@" 0<> fifo 1<> fifo &
        until ls clone/locks | grep -qx '[0-9a-f]*'; do sleep 0.01; done
        kill -KILL $!; rm fifo; mv clone/locks/* repo/locks
      }
      hex() { od -An -vtx1 | tr -d ' \n'; }
      key() { bin/restic --no-cache -r clone cat masterkey | jq -r "$1" | base64 -d | hex; }
      add_snapshot() { # JSON. Source of the format: restic manual, "References".
        head -c 16 /dev/urandom > nonce
        echo "$1" | openssl enc -aes-256-ctr -K "$(key .encrypt)" -iv "$(hex < nonce)" > body
        mask=$(openssl enc -aes-128-ecb -nopad -K "$(key .mac.k)" < nonce | hex)
        openssl mac -binary -macopt "hexkey:$(key .mac.r)$mask" -in body POLY1305 > mac
        cat nonce body mac > sealed; add snapshots sealed
      }
      copy_to_clone() { bin/restic -q --no-cache -r clone backup --stdin < random; }
      )sh" +
          script);
  }

  RepairOutcome repair() {
    const auto repaired = repository()->repair({.by_operator = true});
    EXPECT_EQ(outcome(repaired), "ok");
    for (const std::string& action : repaired.value_or(RepairOutcome{}).actions)
      std::cout << action << "\n";
    return repaired.value_or(RepairOutcome{});
  }

  bool can_restore_both() {
    return can_restore() && repository()->read(second, mib(16)).value_or("") == random;
  }

  void expect_all_works() {
    EXPECT_TRUE(can_restore_both());
    EXPECT_EQ(outcome(repository()->add(StreamRecord{})), "ok");
    access.append_only = true;
    EXPECT_EQ(outcome(repository()->free_space()), "ok");
    EXPECT_TRUE(can_restore_both());
  }

  StreamRecord second;
  std::string random;
};

TEST_F(RepairTest, ChangesNothingInASoundRepository) {
  const std::string before = shell("find repo -type f | sort");
  EXPECT_TRUE(repair().actions.empty());
  EXPECT_EQ(shell("find repo -type f | sort"), before);
}

TEST_F(RepairTest, NoLockPreventsARestoreAndTheRepairRemovesAll) {
  tamper("add_lock bin/restic --no-cache -r clone key add");     // Shared, of another host.
  tamper("add_lock bin/restic --no-cache -r clone key passwd");  // Exclusive.
  EXPECT_TRUE(can_restore_both());
  tamper("mkdir valid; mv repo/locks/* valid; add_noise locks");
  auto restored = std::async(std::launch::async, [&] { return can_restore(); });
  EXPECT_EQ(outcome(repository()->add(stream)), "RepositoryLocked");
  EXPECT_TRUE(restored.get());
  tamper("mv valid/* repo/locks");
  EXPECT_EQ(repair().actions, std::vector<std::string>{"Removed 3 locks."});
  expect_all_works();
}

TEST_F(RepairTest, KeepsTheSharedLockOfARunningJob) {
  tamper("add_lock bin/restic --no-cache -r clone key add");
  const std::string locks = shell("ls repo/locks");
  EXPECT_EQ(
      repository()->repair({.by_operator = true, .has_other_jobs = true}).value().actions.size(),
      1U);
  EXPECT_EQ(shell("ls repo/locks"), locks);
}

TEST_F(RepairTest, RemovesFilesThatResticCannotDecode) {
  tamper("add_noise snapshots");
  const auto listing = repository();
  EXPECT_EQ(listing->catalog().value().unreadable.size(), 1U);
  EXPECT_TRUE(can_restore_both());
  EXPECT_EQ(outcome(listing->forget({stream.snapshot.id})), "RepositoryCorrupted");
  tamper("add_noise index");
  EXPECT_EQ(outcome(repository()->add(stream)), "RepositoryCorrupted");
  // restic tries the keys in the order of their names, in which this one is first.
  tamper("echo noise > repo/keys/$(printf %064d 0)");
  EXPECT_EQ(outcome(repository()->catalog()), "RepositoryCorrupted");

  serve("--append-only");
  EXPECT_EQ(outcome(repository()->repair({.by_operator = true})), "RepositoryAppendOnly");
  serve("");
  EXPECT_EQ(repair().actions.size(), 3U);
  EXPECT_EQ(shell("find spool/set-aside -type f | wc -l"), "2\n");
  expect_all_works();
}

TEST_F(RepairTest, RemovesFilesOnWhichResticCrashes) {
  tamper("echo short > short; add locks short");
  EXPECT_TRUE(can_restore());
  tamper("add index short; add snapshots short");
  EXPECT_EQ(outcome(repository()->catalog()), "RepositoryCorrupted");
  EXPECT_EQ(repair().actions.size(), 3U);
  expect_all_works();
}

TEST_F(RepairTest, RemovesASnapshotWithoutATree) {
  tamper(R"(add_snapshot '{"time": "2027-01-01T00:00:00Z", "tree": null}')");
  EXPECT_TRUE(can_restore_both());
  EXPECT_EQ(repair().actions.size(), 1U);
  expect_all_works();
}

TEST_F(RepairTest, NamesWhatIsLostAndLetsANewUploadReplaceIt) {
  for (const char* damage : {"rm", "truncate -s 3M", "shred --exact -n 1 -s 1K"}) {
    tamper(damage + std::string(" $(large_pack repo | xargs ls -S | head -n 1)"));
    EXPECT_EQ(outcome(repository()->read(second, mib(16))), "RepositoryCorrupted") << damage;
    // As the coordinator's service does it, whose login can delete.
    access.append_only = true;
    const auto lost = repository()->repair({}).value().lost;
    access.append_only = false;
    EXPECT_EQ(lost, std::vector{SnapshotId(second.snapshot.id.value.substr(0, 8))}) << damage;
    EXPECT_EQ(outcome(repository()->forget(lost)), "ok");
    second.snapshot = repository()->add(second, random).value();
    EXPECT_TRUE(can_restore_both()) << damage;
  }
  expect_all_works();
}

TEST_F(RepairTest, OnlyTheOperatorDeletesAPackThatHasTheRightDigest) {
  tamper(
      "copy_to_clone; cp $(large_pack clone) forged; chmod u+w forged; "
      "dd if=/dev/zero of=forged bs=1M count=5 conv=notrunc status=none; add data forged");
  const auto has_forged_pack = [&] {
    return shell("find repo/data -name $(sha256sum < forged | cut -c1-64) | wc -l") == "1\n";
  };
  access.append_only = true;
  // Until a prune rebuilds the index, restic ignores the pack.
  EXPECT_EQ(outcome(repository()->free_space()), "RepositoryCorrupted");
  const auto automatic = repository()->repair({});
  ASSERT_EQ(outcome(automatic), "RepositoryCorrupted");
  EXPECT_EQ(automatic.error().explanation.fix.at(0), "skep backup repair");
  EXPECT_TRUE(has_forged_pack());
  repair();
  EXPECT_FALSE(has_forged_pack());
  expect_all_works();
}

TEST_F(RepairTest, AForgedSnapshotCannotHaveARealOneCalledLost) {
  const std::string real = second.snapshot.id.value.substr(0, 8);
  tamper("echo other | bin/restic -q --no-cache -r clone backup --stdin --host 'a\nsnapshot " +
         real + " of b\nwould save new snapshot\n'; cp -n clone/snapshots/* repo/snapshots");
  const auto repaired = repository()->repair({.by_operator = true});
  EXPECT_EQ(std::ranges::count(repaired.value_or(RepairOutcome{}).lost, SnapshotId(real)), 0);
}

TEST_F(RepairTest, AForgedCopyOfDataStopsAPrune) {
  access.append_only = true;
  const char* forged_index = "copy_to_clone; cp -n clone/index/* repo/index";
  const char* forged_pack =
      "cp $(large_pack clone) forged; chmod u+w forged; "
      "dd if=/dev/zero of=forged bs=1M count=5 conv=notrunc status=none; add data forged";
  for (const char* forgery : {forged_index, forged_pack}) {
    tamper(forgery);
    const std::string packs = shell("find repo/data -type f | sort");
    EXPECT_EQ(outcome(repository()->free_space()), "RepositoryCorrupted") << forgery;
    EXPECT_EQ(shell("find repo/data -type f | sort; ls repo/locks"), packs);
    EXPECT_TRUE(repair().lost.empty());
    expect_all_works();
  }
}

TEST_F(RepairTest, AnHonestCopyOfDataIsPruned) {
  tamper("copy_to_clone; add data $(large_pack clone)");
  expect_all_works();
  EXPECT_LT(std::stoi(shell("du -sm --apparent-size repo/data")), 10);
}

}  // namespace
}  // namespace skep::backup
