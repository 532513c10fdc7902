// An intruder appends records to an append-only repository. A failed property prints its seed.

#include <gmock/gmock.h>
#include <rapidcheck.h>
#include <rapidcheck/gtest.h>

#include "agent/backup/catalog/ranges.h"
#include "agent/backup/jobs/prune.h"
#include "agent/backup/restore/target.h"
#include "agent/backup/retention/retention.h"
#include "agent/backup/retention/suspects.h"
#include "common/explanation.h"
#include "common/sha256.h"
#include "common/strings.h"
#include "tests/fakes/fake_repository.h"
#include "tests/support/temp_directory.h"

namespace skep::backup::forgery_test {

using namespace std::chrono;
using testing::HasSubstr;

constexpr const char* kTimeline = "11111111-1111-1111-1111-111111111111";
constexpr int kHoursPerSegment = 12;

/// Transaction N commits at hour N, and has the fingerprint N.
Utc at_hour(int hour) {
  return sys_days(2027y / January / 20) + hours(hour);
}

/// The records of a cluster that backs up at 02:00 each day, and verifies each seventh backup.
class History {
 public:
  std::vector<Record> records;
  int hour = 2;

  History() { back_up(true); }

  void run_until(int end) {
    while (hour < end) {
      if (++hour % kHoursPerSegment == 2) archive();
      if (hour % 24 == 2) back_up(hour / 24 % 7 == 0 ? std::optional(true) : std::nullopt);
    }
  }

  BackupRecord back_up(std::optional<bool> passed = {}) {
    const BackupRecord backup = add(BackupRecord{.stream = add(StreamRecord{}).snapshot,
                                                 .time = at_hour(hour),
                                                 .position = {kTimeline, hour},
                                                 .gtid = fmt::format("700-1-{}", hour),
                                                 .fingerprint = std::to_string(hour)});
    if (passed) add(VerificationRecord{.backup = backup.id(), .passed = *passed});
    return backup;
  }

  template <typename Kind>
  Kind add(Kind record) {
    record.snapshot = {SnapshotId(sha256(std::to_string(records.size()))), at_hour(hour),
                       NodeId("sw1")};
    records.emplace_back(record);
    return record;
  }

  Catalog catalog() const { return make_catalog(records); }

 private:
  void archive() {
    const int previous = hour - kHoursPerSegment;
    add(SegmentRecord{.timeline = kTimeline,
                      .chain = at_hour(2),
                      .domain = 700,
                      .server_id = 1,
                      .first = static_cast<std::uint64_t>(previous + 1),
                      .last = static_cast<std::uint64_t>(hour),
                      .first_time = at_hour(previous + 1),
                      .last_time = at_hour(hour),
                      .previous_fingerprint = std::to_string(previous),
                      .last_fingerprint = std::to_string(hour)});
  }
};

/// Returns a number from `low` to `high`, both inclusive.
template <typename T>
T any(T low, T high) {
  return *rc::gen::resize(rc::kNominalSize, rc::gen::inRange<T>(low, high + 1));
}

bool one_in(int count) {
  return any(1, count) == count;
}

template <typename T>
T any_of(const std::vector<T>& items) {
  return items[any<std::size_t>(0, items.size() - 1)];
}

/// Appends one forgery: a real record with some fields changed, or an invented one.
void forge(History& history, const Catalog& real) {
  const int now = history.hour;
  const auto any_hour = [&] { return one_in(3) ? any(0, now + 400) : any(now - 1, now); };
  const auto any_sequence = [&] { return any<std::uint64_t>(1, static_cast<unsigned>(now) + 50); };
  history.hour = any_hour();
  switch (any(0, 7)) {
    case 0:
      for (int count = any(1, 10); count > 0; --count) history.back_up(true);
      break;
    case 1: {
      BackupRecord second = any_of(real.backups);
      second.time = at_hour(any_hour());
      second.min_rank = at_hour(any_hour());
      second.position.seqno = any_hour();
      if (one_in(2)) {  // A stream of its own, with the same short ID.
        history.add(StreamRecord{});
        Snapshot& stream = snapshot_of(history.records.back());
        stream.id.value.replace(0, 8, second.id());
        second.stream = stream;
      }
      history.add(second);
      break;
    }
    case 2: {
      const Record original = any_of(history.records);
      std::visit([&](const auto& held) { history.add(held); }, original);
      snapshot_of(history.records.back()).original = snapshot_of(original).id;
      break;
    }
    case 3:
      history.add(VerificationRecord{.backup = any_of(real.backups).id(), .passed = one_in(2)});
      break;
    case 4:
      history.add(
          GapRecord{.timeline = kTimeline, .chain = at_hour(2), .sequence = any_sequence()});
      break;
    case 5: {
      SegmentRecord segment = any_of(real.segments);
      if (one_in(2)) segment.chain = at_hour(any_hour());
      if (one_in(2)) segment.first = std::min(segment.first, any_sequence());
      if (one_in(2)) segment.last = std::max(segment.last, any_sequence());
      if (one_in(2)) segment.previous_fingerprint = "other";
      if (one_in(2)) segment.first_time = at_hour(any_hour());
      if (one_in(2)) segment.last_time = at_hour(any_hour());
      history.add(segment);
      break;
    }
    case 6:
      for (int count = 0; count < 11; ++count)
        history.add(StateRecord{.time = at_hour(any_hour())});
      break;
    default:
      history.add(OwnerRecord{.number = 9, .cluster_name = "lyra"});
  }
  history.hour = now;
}

RC_GTEST_PROP(ForgeryProperty, NothingThatIsAppendedHidesOrExpiresABackup, ()) {
  History history;
  history.add(StateRecord{});
  for (int round = any(1, 6); round > 0; --round) {
    history.run_until(history.hour + any(kHoursPerSegment, 200));
    const bool is_verification_day = (history.hour - 2) / 24 % 7 == 0;
    history.back_up(one_in(3) && !is_verification_day ? std::optional(false) : std::nullopt);
  }
  const KnownSnapshots known = all_known(history.catalog(), at_hour(history.hour));
  history.run_until((history.hour / 24 + any(1, 2)) * 24 + 2);
  const Utc now = at_hour(history.hour);
  const protocol::BackupSettings settings{
      .backup = {.repository = {.append_only = true},
                 .keep = {any(0U, 3U), any(0U, 7U), any(0U, 3U), any(0U, 2U), days(any(0, 7))}},
      .state_uuid = kTimeline};
  const Catalog real = history.catalog();
  RC_ASSERT(find_suspects(real, known, true, now).empty());
  const auto due = plan_retention(real, settings, now).snapshots;
  RC_CLASSIFY(!due.empty(), "something expires");

  for (int count = any(1, 5); count > 0; --count) forge(history, real);
  const Catalog forged = history.catalog();

  for (const BackupRecord& backup : real.backups) {
    const auto listed = std::ranges::find_if(forged.backups, [&](const BackupRecord& each) {
      return each.snapshot == backup.snapshot && each.stream == backup.stream;
    });
    RC_ASSERT(listed != forged.backups.end());
    RC_ASSERT(listed->id().starts_with(backup.id()));
    const auto chosen = choose_backups(forged, {.backup = listed->id()});
    RC_ASSERT(chosen && chosen->front()->position == backup.position);
  }
  // This holds even if the prune did not stop, or the operator has accepted the forgeries.
  const KnownSnapshots genuine = all_known(real, now);
  for (const SnapshotId& id : plan_retention(forged, settings, now).snapshots) {
    RC_ASSERT(!genuine.ids.contains(id) || std::ranges::count(due, id) > 0);
  }
  for (const Suspect& suspect : find_suspects(forged, known, true, now)) {
    RC_ASSERT(suspect.is_disputed || !genuine.ids.contains(suspect.what.snapshot.id));
  }
}

/// Starts after ten days, with a pruner that knows the repository.
class ForgeryTest : public testing::Test {
 protected:
  ForgeryTest() {
    history.run_until(10 * 24 + 2);
    EXPECT_TRUE(run_prune());
    real = repository.catalog().value();
  }

  Result<protocol::PruneReport> run_prune(const protocol::BackupJobRequest& request = {}) {
    for (; uploaded < history.records.size(); ++uploaded) {
      const Record& record = history.records[uploaded];
      repository.entries[snapshot_of(record).id] = {record, ""};
    }
    return prune(repository, settings, at_hour(history.hour), request);
  }

  Snapshot& last_added() { return snapshot_of(history.records.back()); }

  /// Returns the argument of `option` in the fix that a stopped prune prints.
  std::string expect_stop(const std::string& cause, const std::string& option = "--remove ") {
    const auto stopped = run_prune();
    const std::string text = stopped ? "it did not stop" : full_text(stopped.error());
    EXPECT_THAT(text, HasSubstr(cause));
    return text_between(text, option, " ");
  }

  void expect_removable(const std::string& cause) {
    EXPECT_TRUE(run_prune({.remove = {expect_stop(cause)}}));
    EXPECT_TRUE(run_prune());
    const Catalog after = repository.catalog().value();
    EXPECT_EQ(after.backups, real.backups);
    EXPECT_EQ(after.segments, real.segments);
  }

  History history;
  std::size_t uploaded = 0;
  FakeRepository repository;
  test::TempDirectory spool;
  protocol::BackupSettings settings{.backup = {.repository = {.append_only = true}},
                                    .cluster_name = "vega",
                                    .state_uuid = kTimeline,
                                    .paths = {.spool = spool.path()}};
  Catalog real;
};

TEST_F(ForgeryTest, ARewrittenStreamStopsAnyPrune) {
  settings.backup.repository.append_only = false;
  ASSERT_TRUE(run_prune());
  real = repository.catalog().value();
  history.add(StreamRecord{});
  last_added().original = real.backups.front().stream.id;
  EXPECT_NE(history.catalog().find_backup(real.backups.front().id()), nullptr);
  expect_removable("is a rewritten");
}

TEST_F(ForgeryTest, ASecondRecordMakesAnIdAmbiguous) {
  BackupRecord second = real.backups.back();
  second.position.seqno = 1;
  history.add(second);
  const auto refused = choose_backups(history.catalog(), {.backup = second.id()});
  ASSERT_FALSE(refused);
  EXPECT_THAT(full_text(refused.error()),
              HasSubstr("skep restore " + second.id() + unique_id_suffix(real.backups.back())));
  expect_removable("has the ID of another backup");
}

TEST_F(ForgeryTest, NoCommandRemovesBothOfTwoNewRecords) {
  history.add(history.back_up());
  const std::string forged = last_added().short_id();
  EXPECT_THAT(expect_stop("may be the genuine one"), testing::StartsWith("SNAPSHOT"));
  EXPECT_TRUE(run_prune({.remove = {forged}}));
  EXPECT_TRUE(run_prune());
}

TEST_F(ForgeryTest, FalseTimes) {
  history.back_up();
  last_added().time -= hours(3);
  expect_removable("was not there at");
  history.add(StateRecord{});
  last_added().time += days(9);
  expect_removable("is dated in the future");
  history.add(BackupRecord{.stream = history.add(StreamRecord{}).snapshot, .time = at_hour(9)});
  expect_removable("claims data of");
}

TEST_F(ForgeryTest, FalseBinlogs) {
  history.add(real.segments.front());
  expect_removable("repeats binlogs");
  SegmentRecord next = real.segments.back();
  next.first = ++next.last;
  history.add(next);
  expect_removable("has other transactions");
  next.chain = at_hour(50);
  history.add(next);
  expect_removable("starts a new archive");
  history.add(GapRecord{.timeline = kTimeline, .chain = at_hour(2), .sequence = 100});
  expect_removable("hides binlogs");
}

TEST_F(ForgeryTest, AFalseOwnerCanBeRemoved) {
  history.add(OwnerRecord{.number = 9, .cluster_name = "lyra"});
  expect_removable("belongs to cluster lyra");
}

TEST_F(ForgeryTest, ANameCoversOnlyWhatWasShown) {
  history.add(real.segments.front());
  const std::string name = expect_stop("repeats binlogs", "--accept ");
  EXPECT_TRUE(run_prune({.dry_run = true, .accept = {name}}));
  history.add(real.segments.front());
  EXPECT_FALSE(run_prune({.accept = {name}}));
  EXPECT_EQ(run_prune({.accept = {expect_stop("2 snapshots", "--accept ")}})->accepted, 2U);
  EXPECT_TRUE(run_prune());
}

TEST_F(ForgeryTest, BackupsAndBinlogsStillExpire) {
  history.run_until(100 * 24 + 2);
  ASSERT_TRUE(run_prune());
  const Catalog after = repository.catalog().value();
  EXPECT_LE(after.backups.size(), 14U);
  EXPECT_LE(after.segments.size(), 18U);
  EXPECT_LE(restorable_ranges(after).back().from, at_hour(history.hour) - days(7));
}

}  // namespace skep::backup::forgery_test
