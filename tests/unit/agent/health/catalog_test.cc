// Runs the catalog scanner against a server whose seqno grows with every query.

#include <gmock/gmock.h>

#include "agent/catalog/scanner.h"
#include "common/job_account.h"
#include "common/strings.h"

namespace skep::agent::catalog {
namespace catalog_test {

class CatalogScannerTest : public testing::Test {
 protected:
  CatalogScannerTest() { scanner.set_member(true, true); }

  Rows answer(const RunSql& sql) {
    Rows result;
    if (sql.statements == marker_query().statements) {
      result.rows.push_back({std::to_string(++seqno), "0", std::to_string(statements),
                             ddl_running ? "1" : "0", "11.8"});
    } else if (sql.statements == tables_query().statements) {
      ++scans;
      now += scan_time;
      result.rows.push_back({"database shop", "1", std::to_string(checksum)});
    }
    return result;
  }

  /// Returns the digest of the schemas after `time`.
  protocol::CatalogDigest run(Duration time) {
    const Tick end = now + time;
    while (scanner.due() && *scanner.due() <= end) {
      now = std::max(now, *scanner.due());
      std::vector<EffectResult> results;
      for (const Effect& effect : scanner.next(now))
        results.emplace_back(answer(std::get<RunSql>(effect)));
      scanner.on_results(results, now);
    }
    now = std::max(now, end);
    return scanner.catalog(now).value().schemas;
  }

  Scanner scanner;
  Tick now{1h};
  Duration scan_time = 10ms;
  int seqno = 0;
  int statements = 0;
  int checksum = 1;
  int scans = 0;
  bool ddl_running = false;
};

TEST_F(CatalogScannerTest, NoQueryThatOpensViewsCanReadRowsOrCallFunctions) {
  (void)run(1s);
  ++statements;
  int checked = 0;
  for (; checked == 0; now = *scanner.due()) {
    std::vector<EffectResult> results;
    for (const Effect& effect : scanner.next(now)) {
      const auto& sql = std::get<RunSql>(effect);
      results.emplace_back(answer(sql));
      if (!contains(sql.statements.back(), "TABLE_SCHEMA")) continue;
      ++checked;
      EXPECT_THAT(sql.grants, testing::ElementsAre(testing::Not(testing::HasSubstr("EXECUTE"))));
      if (contains(sql.statements.back(), "information_schema.COLUMNS")) {
        EXPECT_THAT(sql.grants, testing::ElementsAre(kDescribeTables));
      }
    }
    scanner.on_results(results, now);
  }
  EXPECT_EQ(checked, 4);
}

TEST(CatalogDigestTest, AddsUpTheResultsOfSeveralQueries) {
  Rows tables;
  tables.rows.push_back({"database shop", "1", "10"});
  Rows programs = tables;
  for (std::size_t i = 0; i < protocol::kMaxCatalogObjects - 1; ++i) {
    tables.rows.push_back({"table shop.t" + std::to_string(i), "2", "10"});
    programs.rows.push_back({"view shop.v" + std::to_string(i), "3", "10"});
  }
  const std::vector<EffectResult> results{tables, programs, Rows{}};
  const auto digest = read_digest(results).value();
  EXPECT_EQ(digest.checksum, 20U);
  EXPECT_EQ(digest.objects.at("database shop"), 2U);
  EXPECT_EQ(digest.objects.size(), protocol::kMaxCatalogObjects);
  EXPECT_THAT(digest.objects.rbegin()->first, testing::StartsWith("table "));
}

TEST_F(CatalogScannerTest, DigestIsValidOnlyAfterASecondScan) {
  EXPECT_EQ(run(1s).valid.at(0).last, -1);
  const auto range = run(2s).valid.at(0);
  EXPECT_LT(range.first, range.last);
}

TEST_F(CatalogScannerTest, PublishesOnlyConfirmedChecksums) {
  run(1s);
  EXPECT_FALSE(scanner.checksums());
  run(30s);
  EXPECT_EQ(scanner.checksums().value().schemas, scanner.catalog(now).value().schemas.checksum);
}

TEST_F(CatalogScannerTest, ReportsAFailureUntilTheCatalogIsCurrent) {
  run(30s);
  std::vector<EffectResult> results(scanner.next(now).size(), Error{Code::Unavailable, "1030"});
  scanner.on_results(results, now);
  EXPECT_EQ(scanner.failure(now + 1min), (protocol::FailingProbe{"catalog", 1min, "1030"}));
  run(30s);
  EXPECT_FALSE(scanner.failure(now));
}

TEST_F(CatalogScannerTest, LargeCatalogIsNotScannedAgainWithoutDdl) {
  scan_time = 3s;
  const auto digest = run(20min);
  EXPECT_EQ(digest.valid.at(0).last, seqno);
  EXPECT_EQ(scans, 2);
}

TEST_F(CatalogScannerTest, OldDigestIsNotValidDuringOrAfterLongDdl) {
  const auto before = run(30s);
  ++statements;
  ddl_running = true;
  EXPECT_EQ(run(5min), before);
  const int finished_at = seqno;
  ddl_running = false;
  checksum = 2;
  const auto after = run(15s);
  EXPECT_EQ(after.checksum, 2U);
  EXPECT_GT(after.valid.at(0).first, finished_at);
}

TEST_F(CatalogScannerTest, TableThatCameAndWentLeavesAGap) {
  run(30s);
  statements += 2;
  const auto valid = run(30s).valid;
  ASSERT_EQ(valid.size(), 2U);
  EXPECT_LT(valid[0].last + 1, valid[1].first);
}

TEST_F(CatalogScannerTest, ForgetsAServerThatHasStopped) {
  run(30s);
  scanner.set_member(false, false);
  EXPECT_FALSE(scanner.catalog(now));
  EXPECT_FALSE(scanner.due());
}

}  // namespace catalog_test
}  // namespace skep::agent::catalog
