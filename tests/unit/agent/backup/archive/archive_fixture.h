// A member's binlog files, an archiver and a repository. Transaction N commits at second N.

#pragma once

#include <gtest/gtest.h>

#include <fstream>

#include "agent/backup/archive/anchor.h"
#include "agent/backup/archive/archiver.h"
#include "agent/backup/archive/replay.h"
#include "agent/backup/catalog/ranges.h"
#include "common/reason.h"
#include "tests/fakes/fake_repository.h"
#include "tests/support/sample_binlog.h"
#include "tests/support/temp_directory.h"

namespace skep::backup::binlog::sample {

inline Utc second(int count) {
  return Utc(std::chrono::seconds(count));
}

class Archive : public ::testing::Test {
 protected:
  /// Starts with a backup that includes transaction 1.
  Archive() {
    append(file_start() + rows({1}));
    first_backup = back_up(1);
  }

  void append(const std::string& bytes) const {
    std::ofstream(directory / binlog_name(file), std::ios::app) << bytes;
  }

  void start_next_file() { append(file_start(++file)); }
  void purge(std::uint32_t number) const {
    std::filesystem::remove(directory / binlog_name(number));
  }

  void replace_binlogs(const std::string& transactions) {
    for (; file > 0; --file) purge(file);
    start_next_file();
    append(transactions);
  }

  std::string back_up(int time) {
    BackupRecord backup{
        .stream = *repository.add(StreamRecord{}), .time = second(time), .position = {timeline, 1}};
    backup.min_rank = next_rank(catalog(), backup.time);
    const auto anchor = find_anchor(directory.path(), domain, binlog_name(file), UINT64_MAX);
    EXPECT_TRUE(anchor);
    if (anchor) anchor->apply_to(backup);
    EXPECT_TRUE(repository.add(backup));
    return backup.id();
  }

  Catalog catalog() { return *repository.catalog(); }

  /// Appends `bytes`, runs one step, and returns the reason of its failure.
  ReasonCode archive(const std::string& bytes = "") {
    append(bytes);
    if (!archiver) archiver.emplace(repository, directory.path(), timeline);
    now = {now.tick + kArchiveInterval, now.utc + kArchiveInterval};
    repository.now = now.utc;
    Catalog current = catalog();
    const auto result = archiver->step(current, now);
    EXPECT_TRUE(result || result.error().reason != Reason::None);
    EXPECT_EQ(current.segments.size(), catalog().segments.size());
    if (!result) last_error = result.error();
    return result ? Reason::None : result.error().reason;
  }

  /// Returns the sequence numbers that are replayed, or the reason of the failure.
  std::string replay(const Result<RestorePlan>& plan) {
    if (!plan) return std::string(to_string(plan.error().reason));
    const Descriptor output(::memfd_create("replay", MFD_CLOEXEC));
    const auto count = write_replay(repository, *plan, output.get());
    if (!count) return std::string(to_string(count.error().reason));
    replayed.clear();
    ::lseek(output.get(), 0, SEEK_SET);
    EXPECT_TRUE(collect_into(replayed, gib(1))(output.get()));
    std::string numbers;
    EXPECT_TRUE(parse(replayed, {[&](const Transaction& transaction) {
                        numbers += numbers.empty() ? "" : " ";
                        numbers += std::to_string(transaction.gtid.sequence);
                        return Next::Continue;
                      }}));
    return numbers;
  }

  std::string restore(const protocol::RestoreTarget& target = {}) {
    return replay(resolve_target(repository, catalog(), target));
  }

  test::TempDirectory directory;
  std::uint32_t file = 1;
  std::uint32_t domain = kIdentity.domain;
  std::string timeline = "6f1c2a3e-0b1d-11f0-9c4e-7a1b2c3d4e5f";
  FakeRepository repository;
  std::optional<Archiver> archiver;
  Now now{{}, second(1'000)};
  std::string first_backup;
  Error last_error;      // Of archive().
  std::string replayed;  // The binlog that replay() has last produced.
};

}  // namespace skep::backup::binlog::sample
