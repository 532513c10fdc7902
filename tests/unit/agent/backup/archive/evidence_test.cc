// What Skep calls restorable after reads and replays, compared with what really restores.

#include "agent/backup/catalog/evidence.h"

#include <gmock/gmock.h>

#include <random>

#include "agent/backup/archive/events.h"
#include "agent/backup/archive/findings.h"
#include "agent/backup/archive/read_back.h"
#include "agent/backup/catalog/listing.h"
#include "agent/backup/catalog/summary.h"
#include "agent/backup/retention/retention.h"
#include "agent/backup/schedule/trials.h"
#include "agent/backup/service/backup_node.h"
#include "common/reasons/backup.h"
#include "tests/unit/agent/backup/archive/archive_fixture.h"

namespace skep::backup::binlog::sample {
namespace evidence_test {

using namespace std::chrono_literals;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

std::string cluster_gtid(std::uint64_t sequence) {
  return "700-7000-" + std::to_string(sequence);
}

class Evidence : public Archive, public Clock {
 protected:
  Evidence() {
    settings.backup.replays = true;
    EXPECT_TRUE(repository.claim(claimant_of(settings)));
  }

  Now now() const override { return Archive::now; }
  void wait(Duration time) {
    Archive::now = {now().tick + time, now().utc + time};
    repository.now = now().utc;
  }

  /// Archives each transaction up to `last` in an upload of its own.
  void commit_until(std::uint64_t last) {
    while (committed < last) ASSERT_EQ(archive(rows({++committed})), Reason::None);
  }
  std::string back_up_now() {
    wait(1s);
    return back_up(static_cast<int>(now().utc.time_since_epoch() / 1s));
  }
  BackupRecord backup(const std::string& id) { return *catalog().find_backup(id); }

  /// Damages every segment that contains the transaction.
  void lose(std::uint64_t sequence) {
    for (const SegmentRecord& segment : catalog().segments) {
      if (segment.first <= sequence && sequence <= segment.last)
        repository.corrupted.insert(segment.snapshot.id);
    }
  }

  /// Does what one scheduled job does, and returns whether more is left.
  bool read_part() {
    wait(1s);
    Catalog current = catalog();
    const bool starts_over = starts_new_pass(current, settings, now().utc);
    ArchiveReadBack read_back(repository, current, now().utc, [](Bytes) {});
    if (starts_over) read_back.start_pass();
    EXPECT_TRUE(read_back.recheck_damage());
    EXPECT_TRUE(read_back.continue_pass(Utc{}));
    EXPECT_TRUE(read_back.record());
    return catalog().readings.back().has_more;
  }

  void fail_replay(const std::string& id, std::uint64_t applied) {
    wait(1s);
    findings.replay_failed(backup(id), applied, UINT64_MAX, {.reason = Reason::ReplayFailed});
  }
  void pass_replay(const std::string& id) {
    wait(1s);
    const auto target = trial_target(catalog(), backup(id));
    const auto plan = findings.resolve(catalog(), target);
    ASSERT_TRUE(plan);
    ASSERT_TRUE(findings.replay_passed(catalog(), *plan, sequence_of(target.to_gtid)));
  }
  void pass_verification(const std::string& id) {
    wait(1s);
    ASSERT_TRUE(findings.verification_passed(catalog(), {.backup = id}));
  }

  /// Returns the claimed ranges, such as "1-4 9-12".
  std::string ranges() {
    std::string text;
    for (const protocol::ListedRange& range : restorable_ranges(catalog())) {
      text += fmt::format("{}{}-{}", text.empty() ? "" : " ", sequence_of(range.from_gtid),
                          sequence_of(range.to_gtid));
    }
    return text;
  }
  std::vector<ReasonCode> failures() {
    std::vector<ReasonCode> reasons;
    for (const auto& failure : open_failures(catalog())) reasons.push_back(failure.reason);
    return reasons;
  }
  protocol::RepositorySummary summary() {
    return summarize_repository(list_backups(catalog()), settings, now().utc);
  }
  std::string due_replay() {
    const auto next = next_replay(catalog(), settings, now().utc);
    return next && next->time <= now().utc ? next->backup : "";
  }

  protocol::BackupSettings settings{
      .cluster_name = "vega", .cluster = ClusterId("0123456789abcdef"), .state_uuid = timeline};
  Findings findings{repository, settings, *this, [](Bytes) {}};
  std::uint64_t committed = 1;
};

TEST_F(Evidence, AFailedRestoreEndsTheRangeAtTheDamage) {
  commit_until(6);
  lose(5);
  EXPECT_EQ(ranges(), "1-6");
  EXPECT_EQ(restore(), "RepositoryCorrupted");

  const Error error =
      findings.replay_failed(backup(first_backup), 1, 6, {.reason = Reason::RepositoryCorrupted});
  EXPECT_THAT(error.explanation.fix.at(0), HasSubstr("up to GTID 700-7000-4"));
  EXPECT_EQ(ranges(), "1-4");
  EXPECT_EQ(restore(), "2 3 4");
  EXPECT_THAT(failures(), ElementsAre(Reason::BinlogArchiveDamaged));
  EXPECT_TRUE(describe_plan(catalog(), *resolve_target(repository, catalog(), {})).is_cut_short);
}

TEST_F(Evidence, ATargetThatCannotBeResolvedIsRecordedToo) {
  commit_until(10);  // The target is within a merged segment, which therefore has to be read.
  lose(4);
  EXPECT_FALSE(findings.resolve(catalog(), {.to_gtid = cluster_gtid(4)}));
  EXPECT_EQ(ranges(), "1-3");
}

TEST_F(Evidence, TheBackupNodeDoesNotExtendARangeThatIsCutShort) {
  commit_until(6);
  std::filesystem::create_directory_symlink(".", directory / "data");
  settings.paths.volume = directory.path();
  const auto restorable_until = [&] {
    Problems problems;
    BackupNode node(settings, repository, problems, *this);
    node.archive({});
    return node.summary().value().range.value().to;
  };
  EXPECT_EQ(restorable_until(), now().utc);
  lose(5);
  read_part();
  EXPECT_EQ(restorable_until(), second(4));
}

TEST_F(Evidence, DamageCallsForABackupAndStaysOpenUntilThatIsVerified) {
  commit_until(6);
  pass_verification(first_backup);
  EXPECT_GT(summary().next_backup, now().utc);
  lose(3);
  read_part();
  EXPECT_LE(summary().next_backup, now().utc);
  EXPECT_EQ(summary().last_gap, (protocol::ArchiveGap{.from = second(2)}));
  pass_verification(first_backup);
  EXPECT_THAT(failures(), ElementsAre(Reason::BinlogArchiveDamaged));

  const std::string later = back_up_now();
  commit_until(7);
  EXPECT_EQ(ranges(), "1-2 6-7");
  EXPECT_GT(summary().next_backup, now().utc);
  EXPECT_LE(summary().next_verification.value(), now().utc + 15min);
  EXPECT_THAT(failures(), ElementsAre(Reason::BinlogArchiveDamaged));
  pass_verification(later);
  EXPECT_THAT(failures(), IsEmpty());
  EXPECT_EQ(ranges(), "1-2 6-7");
}

TEST_F(Evidence, ASearchSkipsTheDamageAndOffersNoPointBehindIt) {
  commit_until(6);
  lose(4);
  lose(6);
  EXPECT_FALSE(find_events(repository, catalog(), {}));
  read_part();
  const auto found = find_events(repository, catalog(), {});
  ASSERT_TRUE(found);
  EXPECT_TRUE(found->has_damage);
  ASSERT_EQ(found->events.size(), 3U);
  EXPECT_TRUE(found->events[1].before);
  EXPECT_FALSE(found->events[2].before);
}

TEST_F(Evidence, ARepairedSegmentIsRestorableAgain) {
  commit_until(6);
  lose(3);
  read_part();
  repository.corrupted.clear();
  read_part();
  EXPECT_EQ(ranges(), "1-6");
  EXPECT_THAT(failures(), IsEmpty());
}

TEST_F(Evidence, NoRecordKeepsTheOperatorFromTryingAPoint) {
  commit_until(6);
  lose(3);
  read_part();
  repository.corrupted.clear();
  fail_replay(first_backup, 1);
  const auto plan = resolve_target(repository, catalog(), {.to_gtid = cluster_gtid(5)});
  EXPECT_EQ(replay(plan), "2 3 4 5");
  EXPECT_TRUE(describe_plan(catalog(), plan.value()).has_failed_before);
}

TEST_F(Evidence, AnUnreachableRepositoryIsNoDamage) {
  commit_until(3);
  Catalog current = catalog();
  ArchiveReadBack read_back(repository, current, now().utc, [](Bytes) {});
  repository.failure = repository_error(Reason::RepositoryUnreachable, {});
  EXPECT_FALSE(read_back.continue_pass(Utc{}));
  EXPECT_THAT(current.readings.back().damaged, IsEmpty());
}

TEST_F(Evidence, ABackupIsBlamedOnlyForItsOwnFaults) {
  commit_until(3);
  for (const ReasonCode reason : {Reason::RepositoryUnreachable, Reason::BackupToolFailed}) {
    findings.backup_failed(backup(first_backup), {.reason = reason});
    findings.replay_failed(backup(first_backup), 1, 3, {.reason = reason});
  }
  // The segments can be read by now.
  findings.replay_failed(backup(first_backup), 1, 3, {.reason = Reason::RepositoryCorrupted});
  EXPECT_THAT(failures(), IsEmpty());
  findings.backup_failed(backup(first_backup), {.reason = Reason::RepositoryCorrupted});
  EXPECT_THAT(failures(), ElementsAre(Reason::RepositoryCorrupted));
  EXPECT_EQ(ranges(), "");
}

TEST_F(Evidence, AnotherClusterRecordsNothing) {
  commit_until(3);
  settings.cluster = ClusterId("fedcba9876543210");
  fail_replay(first_backup, 1);
  findings.backup_failed(backup(first_backup), {.reason = Reason::BackupDamaged});
  EXPECT_THAT(failures(), IsEmpty());
}

TEST_F(Evidence, LaterDamageIsFoundByTheNextPass) {
  commit_until(6);
  read_part();
  EXPECT_EQ(next_read_time(catalog(), settings, now().utc), now().utc + 1h);
  lose(3);
  commit_until(7);
  lose(7);
  read_part();
  EXPECT_EQ(ranges(), "1-6");
  wait(settings.backup.schedule.verify_interval);
  read_part();
  EXPECT_EQ(ranges(), "1-2");
}

TEST_F(Evidence, ALongArchiveIsReadInParts) {
  for (int i = 0; i < 230; ++i) {
    archiver.reset();  // So that nothing is merged.
    commit_until(committed + 1);
  }
  lose(220);
  EXPECT_TRUE(read_part());
  EXPECT_EQ(list_backups(catalog()).read_time, std::nullopt);
  EXPECT_EQ(next_read_time(catalog(), settings, now().utc), now().utc);
  EXPECT_FALSE(read_part());
  EXPECT_EQ(ranges(), "1-219");
}

class RandomDamage : public Evidence, public testing::WithParamInterface<unsigned> {};

TEST_P(RandomDamage, APointIsClaimedExactlyIfItRestoresAlsoAfterAPrune) {
  std::mt19937 random(GetParam());
  std::set<std::uint64_t> backups{1};
  while (committed < 40) {
    commit_until(committed + 1);
    if (random() % 12 == 0 && backups.insert(committed).second) back_up_now();
  }
  // The truth: the points to which sound segments lead from some backup.
  std::set<std::uint64_t> reachable = backups;
  const auto segments = catalog().segments;
  for (const SegmentRecord& segment : segments) {
    if (random() % 6 == 0) repository.corrupted.insert(segment.snapshot.id);
  }
  for (std::uint64_t point = 2; point <= 40; ++point) {
    const bool is_covered = std::ranges::any_of(segments, [&](const SegmentRecord& segment) {
      return segment.first <= point && point <= segment.last &&
             !repository.corrupted.contains(segment.snapshot.id);
    });
    if (is_covered && reachable.contains(point - 1)) reachable.insert(point);
  }

  EXPECT_FALSE(read_part());
  settings.backup.keep = {.last = 1, .daily = 0, .weekly = 0, .monthly = 0};
  ASSERT_TRUE(repository.forget(plan_retention(catalog(), settings, now().utc).snapshots));
  for (std::uint64_t point = 1; point <= 40; ++point) {
    const bool is_claimed =
        std::ranges::any_of(restorable_ranges(catalog()), [&](const auto& range) {
          return sequence_of(range.from_gtid) <= point && point <= sequence_of(range.to_gtid);
        });
    // A backup that leads nowhere is kept only by the rules of `keep`.
    if (!backups.contains(point)) {
      EXPECT_EQ(is_claimed, reachable.contains(point)) << point;
    }
    if (!is_claimed) continue;
    const std::string numbers = restore({.to_gtid = cluster_gtid(point)});
    EXPECT_TRUE(numbers.empty() || numbers.ends_with(std::to_string(point))) << numbers;
  }
}

TEST_P(RandomDamage, ASearchFindsEachTransactionThatHasASoundSegmentOnce) {
  std::mt19937 random(GetParam());
  while (committed < 40) {
    commit_until(committed + 1);
    if (random() % 12 == 0) back_up_now();
    if (random() % 6 == 0) archiver.reset();
  }
  std::set<std::uint64_t> covered;
  for (const SegmentRecord& segment : catalog().segments) {
    if (random() % 4 == 0) {
      repository.corrupted.insert(segment.snapshot.id);
      continue;
    }
    for (std::uint64_t each = segment.first; each <= segment.last; ++each) covered.insert(each);
  }

  EXPECT_FALSE(read_part());
  const auto found = find_events(repository, catalog(), {.limit = 100});
  ASSERT_TRUE(found) << found.error().message;
  std::vector<std::uint64_t> sequences;
  for (const auto& event : found->events) sequences.push_back(sequence_of(event.gtid));
  EXPECT_THAT(sequences, testing::ElementsAreArray(covered));
}

INSTANTIATE_TEST_SUITE_P(Seeds, RandomDamage, testing::Range(1U, 21U));

TEST_F(Evidence, EachBackupIsReplayedSoonAndThenToTheNextOne) {
  commit_until(3);
  EXPECT_EQ(due_replay(), first_backup);
  pass_replay(first_backup);
  commit_until(5);
  wait(1h);
  EXPECT_EQ(due_replay(), "");

  const std::string later = back_up_now();
  commit_until(6);
  EXPECT_EQ(due_replay(), "");
  wait(2min);
  EXPECT_EQ(due_replay(), later);
  pass_replay(later);
  EXPECT_EQ(due_replay(), first_backup);
  EXPECT_EQ(trial_target(catalog(), backup(first_backup)).to_gtid, cluster_gtid(5));
  pass_replay(first_backup);
  EXPECT_EQ(due_replay(), "");
  EXPECT_EQ(superseded_evidence(catalog()).size(), 1U);

  commit_until(7);
  wait(settings.backup.schedule.verify_interval);
  settings.backup.keep.binlogs = 30 * 24h;
  EXPECT_EQ(due_replay(), later);
  settings.backup.replays = false;
  EXPECT_EQ(due_replay(), "");
}

TEST_F(Evidence, ABackupFromTheFutureIsReplayedNow) {
  commit_until(3);
  const std::string ahead = back_up(1'000'000);
  commit_until(4);
  EXPECT_EQ(due_replay(), ahead);
}

TEST_F(Evidence, AnEarlierBackupIsTriedWhereALaterOneFails) {
  commit_until(3);
  const std::string broken = back_up_now();
  commit_until(6);
  fail_replay(broken, 3);
  EXPECT_EQ(ranges(), "1-3");
  EXPECT_FALSE(list_backups(catalog()).backups.back().verification.value().passed);
  EXPECT_LE(summary().next_backup, now().utc);

  EXPECT_EQ(due_replay(), first_backup);
  pass_replay(first_backup);
  EXPECT_EQ(ranges(), "1-6");
  EXPECT_EQ(restore(), "2 3 4 5 6");
  EXPECT_THAT(failures(), ElementsAre(Reason::ReplayFailed));
}

TEST_F(Evidence, ATransactionThatFailsTwiceIsNotTriedFromOlderBackups) {
  commit_until(2);
  const std::string middle = back_up_now();
  commit_until(3);
  const std::string last = back_up_now();
  commit_until(6);
  pass_replay(first_backup);
  fail_replay(last, 4);
  fail_replay(middle, 4);
  wait(1h);
  EXPECT_EQ(due_replay(), "");
  EXPECT_EQ(ranges(), "1-4");
}

TEST_F(Evidence, AFailedReplayEndsTheRangeAtTheTimeOfTheLastTransaction) {
  commit_until(6);
  fail_replay(first_backup, 4);
  EXPECT_EQ(restorable_ranges(catalog()).at(0).to, second(4));
  EXPECT_EQ(restore(), "2 3 4");
  pass_replay(first_backup);
  EXPECT_EQ(ranges(), "1-6");
  EXPECT_THAT(failures(), IsEmpty());
}

TEST_F(Evidence, BackupsThatKeepFailingAreTakenLessAndLessOften) {
  settings.backup.schedule = {.interval = 1000h, .offset = 0h};
  std::vector<Duration> delays;
  for (std::string id = first_backup; delays.size() < 4; id = back_up_now()) {
    findings.backup_failed(backup(id), {.reason = Reason::BackupDamaged});
    delays.push_back(summary().next_backup.value() - repository.now);
  }
  EXPECT_THAT(delays, ElementsAre(0min, 2min, 4min, 8min));
}

TEST_F(Evidence, WhatAWrongClockHasDatedAheadHidesNoLaterFailure) {
  Findings recorder(repository, settings, *this, [](Bytes) {});
  wait(std::chrono::days(9));
  const std::string ahead = back_up_now();
  ASSERT_TRUE(recorder.verification_passed(catalog(), {.backup = ahead}));
  wait(-std::chrono::days(9));
  const std::string later = back_up_now();

  recorder.backup_failed(backup(later), {Code::Corrupt, "damaged", Reason::BackupDamaged});
  ASSERT_EQ(open_failures(catalog()).size(), 1U);
  EXPECT_FALSE(open_failures(catalog()).front().has_new_backup);
  recorder.backup_failed(backup(ahead), {Code::Corrupt, "damaged", Reason::BackupDamaged});
  EXPECT_TRUE(catalog().failed_verification(backup(ahead)));
}

}  // namespace evidence_test
}  // namespace skep::backup::binlog::sample
