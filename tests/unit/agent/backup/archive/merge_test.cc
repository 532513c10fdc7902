#include "agent/backup/archive/merge.h"

#include "tests/unit/agent/backup/archive/archive_fixture.h"

namespace skep::backup::binlog::sample {
namespace {

/// Starts with seven small segments, and an eighth that contains them.
class MergeTest : public Archive {
 protected:
  MergeTest() {
    for (std::uint64_t n = 2; n <= 9; ++n) archive(rows({n}));
  }

  FakeRepository::Entry& whole() { return repository.entries.rbegin()->second; }
  SegmentRecord& whole_record() { return std::get<SegmentRecord>(whole().record); }

  ReasonCode merge_parts(bool append_only) {
    const auto merged =
        forget_merged_segments(repository, catalog(), now.utc + std::chrono::hours(1), append_only);
    return merged ? Reason::None : merged.error().reason;
  }
  std::size_t segments() { return catalog().segments.size(); }
};

TEST_F(MergeTest, RemovesThePartsOfAnIntactSegment) {
  EXPECT_EQ(merge_parts(true), Reason::None);
  EXPECT_EQ(segments(), 1U);
}

TEST_F(MergeTest, ComparesImportedTransactionsAndUnusedNumbersToo) {
  for (std::uint64_t n = 1; n <= 8; ++n) {
    archive(rows({.sequence = 90 + n, .domain = 0}) + rows({10 + 2 * n}));
  }
  EXPECT_EQ(merge_parts(true), Reason::None);
  EXPECT_EQ(segments(), 2U);
}

TEST_F(MergeTest, KeepsThePartsOfAMalformedSegment) {
  whole().content = "garbage";
  EXPECT_EQ(merge_parts(false), Reason::RepositoryTampered);
  EXPECT_EQ(segments(), 8U);
}

TEST_F(MergeTest, KeepsThePartsOfASegmentWithOtherRows) {
  whole().content = file_start() + run(2, 4) + rows({.sequence = 5, .row_size = 77}) + run(6, 9);
  EXPECT_EQ(merge_parts(true), Reason::RepositoryTampered);
  EXPECT_EQ(segments(), 8U);

  whole_record().snapshot.node = NodeId("sw2");
  EXPECT_EQ(merge_parts(true), Reason::None);
  ASSERT_EQ(segments(), 2U);
  EXPECT_EQ(catalog().segments.back().first, 5U);
}

TEST_F(MergeTest, KeepsThePartsOfASegmentWithAFalseRecord) {
  whole_record().previous_fingerprint = "1.2.3";
  EXPECT_EQ(merge_parts(true), Reason::RepositoryTampered);
  EXPECT_EQ(segments(), 8U);
}

TEST_F(MergeTest, PartsWithoutADigestStayOnlyInAnAppendOnlyRepository) {
  for (auto& [id, entry] : repository.entries) {
    if (auto* segment = std::get_if<SegmentRecord>(&entry.record)) segment->digest.clear();
  }
  EXPECT_EQ(merge_parts(true), Reason::None);
  EXPECT_EQ(segments(), 8U);
  EXPECT_EQ(merge_parts(false), Reason::None);
  EXPECT_EQ(segments(), 1U);
}

}  // namespace
}  // namespace skep::backup::binlog::sample
