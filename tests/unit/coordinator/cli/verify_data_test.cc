#include <gmock/gmock.h>

#include "coordinator/direct/verify_data/comparison.h"
#include "coordinator/policy/recovery/data_differences.h"

namespace skep::coordinator::verify_data {
namespace {

using testing::ElementsAre;

Readings with_checksums(const std::vector<std::uint64_t>& sums, const char* engine = "InnoDB") {
  Readings readings;
  readings.reserve(sums.size());
  for (const std::uint64_t sum : sums)
    readings.push_back({NodeId("sw" + std::to_string(readings.size() + 1)), Table{engine}, 2, sum});
  return readings;
}

TEST(VerifyDataTest, ADifferenceNeedsASecondSnapshot) {
  EXPECT_EQ(compare(with_checksums({1, 1, 1}), {}), TableVerdict::Equal);
  EXPECT_EQ(compare(with_checksums({1, 2, 1}), {}), TableVerdict::Inconclusive);
  EXPECT_EQ(compare(with_checksums({3, 4, 3}), with_checksums({1, 2, 1})), TableVerdict::Different);
}

TEST(VerifyDataTest, ChangesOutsideTheSnapshotAreInconclusive) {
  Readings altered = with_checksums({1, 2});
  altered[0].table->altered_at = "later";
  EXPECT_EQ(compare(altered, with_checksums({1, 2})), TableVerdict::Inconclusive);
  const Readings aria = with_checksums({1, 2}, "Aria");
  EXPECT_EQ(compare(with_checksums({3, 4}, "Aria"), aria), TableVerdict::Inconclusive);
  EXPECT_EQ(compare(aria, aria), TableVerdict::Different);
}

TEST(VerifyDataTest, NamesTheOddMembersOfAllTables) {
  Comparison comparison;
  Readings missing = with_checksums({1, 1, 1});
  missing[0].table.reset();
  comparison.tables[{"d", "a"}] = {TableVerdict::Different, missing};
  comparison.tables[{"d", "b"}] = {TableVerdict::Different, with_checksums({1, 1, 2})};
  comparison.tables[{"d", "c"}] = {TableVerdict::Inconclusive, with_checksums({1, 2, 1})};
  const DataReport report = make_report(comparison);
  EXPECT_EQ(report.tables, "d.a, d.b");
  EXPECT_THAT(odd_members(report.groups), ElementsAre(NodeId("sw1"), NodeId("sw3")));
  EXPECT_EQ(describe(comparison)[0].message,
            "d.a differs on sw1 (sw1: no such table, sw2: 2 rows, sw3: 2 rows)");
}

TEST(VerifyDataTest, ATableThatHasDisappearedIsNotEqual) {
  const Readings missing{{NodeId("sw1")}, {NodeId("sw2")}};
  EXPECT_EQ(compare(missing, with_checksums({1, 2})), TableVerdict::Dropped);
  Comparison comparison;
  comparison.tables[{"d", "a"}] = {TableVerdict::Dropped, missing};
  comparison.tables[{"d", "b"}] = {TableVerdict::ReplacedByView, missing};
  const auto checks = describe(comparison);
  ASSERT_EQ(checks.size(), 3U);
  EXPECT_EQ(checks[0].message, "d.b was not compared: it was replaced by a view");
  EXPECT_FALSE(checks[0].passed);
  EXPECT_EQ(checks[1].message, "dropped or renamed meanwhile: d.a");
  EXPECT_TRUE(checks[1].skipped);
  EXPECT_THAT(checks[2].message, testing::HasSubstr("for 0 tables"));
}

TEST(VerifyDataTest, EveryReadHasAnIndexHintThatAViewWouldReject) {
  EXPECT_THAT(protocol::checksum_chunk_sql({"d", "t"}, {}, true, 10),
              testing::EndsWith(" FROM `d`.`t` USE INDEX ();\n"));
  EXPECT_THAT(protocol::checksum_chunk_sql({"d", "t"}, {.key = {"a"}}, true, 10),
              testing::Not(testing::ContainsRegex("`t` [^F]")));
}

TEST(VerifyDataTest, TheChunkKeyEndsAtAColumnThatCannotDelimitChunks) {
  const Tables tables = protocol::parse_tables({{"table", "d", "t", "InnoDB", "", "5"},
                                                {"column", "d", "t", "a", "int", ""},
                                                {"column", "d", "t", "b", "enum", ""},
                                                {"column", "d", "t", "c", "int", ""},
                                                {"column", "d", "view", "a", "int", ""},
                                                {"key", "d", "t", "a", "1", ""},
                                                {"key", "d", "t", "b", "2", ""},
                                                {"key", "d", "t", "c", "3", ""}});
  ASSERT_EQ(tables.size(), 1U);
  EXPECT_THAT(tables.begin()->second.key, ElementsAre("a"));
}

}  // namespace
}  // namespace skep::coordinator::verify_data
