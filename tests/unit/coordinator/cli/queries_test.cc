#include "coordinator/render/status/queries.h"

#include <gmock/gmock.h>

#include "tests/support/sample_cluster.h"

namespace skep::coordinator {
namespace queries_test {

using namespace std::chrono_literals;
using protocol::QueryDigest;
using testing::ContainsRegex;
using testing::HasSubstr;

class QueriesTest : public testing::Test {
 protected:
  void report(std::size_t node, std::vector<QueryDigest> digests) {
    view.nodes[node].database.emplace();
    view.nodes[node].health.emplace().workload.emplace().queries = {300s, 2'000'000, digests};
  }
  std::string text(QueryMeasure measure) {
    return queries_text(rank_queries(view, measure), false, {.width = 100});
  }

  View view = sample::healthy();
};

TEST_F(QueriesTest, AddsUpTheMembersAndRanksByEachMeasure) {
  report(0, {{"a", "shop", "SELECT ?", 10, 1'500'000, 5}, {"b", "shop", "COMMIT", 900, 9'000, 0}});
  report(1, {{"a", "shop", "SELECT ?", 10, 1'500'000, 5}});
  EXPECT_THAT(text(&QueryDigest::time_us),
              ContainsRegex("3.0 s +75% +20 +150 ms +10 +shop +SELECT \\?\n.*COMMIT"));
  EXPECT_THAT(text(&QueryDigest::calls), ContainsRegex("COMMIT\n.*SELECT"));
  EXPECT_THAT(text(&QueryDigest::calls), HasSubstr("No statistics from sw3."));
}

TEST_F(QueriesTest, PrintsNoControlCharacterOfAClient) {
  report(0, {{"a", "\x1b[2J", "SELECT `\x1b[2J`", 1, 1, 1}});
  EXPECT_THAT(text(&QueryDigest::time_us), testing::Not(HasSubstr("\x1b")));
}

}  // namespace queries_test
}  // namespace skep::coordinator
