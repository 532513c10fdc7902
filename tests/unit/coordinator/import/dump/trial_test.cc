#include "coordinator/import/dump/trial.h"

#include <gmock/gmock.h>

namespace skep::coordinator::dump {
namespace trial_test {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

class TrialTest : public testing::Test {
 protected:
  /// The client reads it as its line 2, and then `next` as line 3.
  TrialTest() {
    trial.add(Use{{"USE shop", 1}, "shop"});
    trial.add(Statement{"CREATE TABLE t (id BINARY(16) DEFAULT (uuid_to_bin(uuid())))", 10});
    trial.add(Statement{"ALTER TABLE other ADD i INT", 20});
  }

  static constexpr const char* kMissing = "ERROR 1146 (42S02) at line 3: no such table";
  Target target;
  Trial trial{target};
  Findings findings{.databases = {"shop"}, .tables = {"shop.t"}};
};

TEST_F(TrialTest, NamesTheFailureButNotWhatMayFollowFromIt) {
  const TrialResult result =
      trial.judge({"---", "ERROR 1901 (HY000) at line 2: bad", kMissing}, findings);
  EXPECT_THAT(result.failures, ElementsAre("line 10: shop.t: ERROR 1901: bad"));
  EXPECT_THAT(result.suggestions, ElementsAre(HasSubstr("UNHEX")));
  EXPECT_EQ(result.untried, 1U);
}

TEST_F(TrialTest, AMissingTableFailsUnlessTheClusterMayHaveIt) {
  EXPECT_THAT(trial.judge({kMissing}, findings).failures, ElementsAre(HasSubstr("shop.other")));
  target.tables = {"shop.other"};
  EXPECT_THAT(trial.judge({kMissing}, findings).failures, IsEmpty());
}

TEST_F(TrialTest, ARoutineFromTheCatalogIsTriedLastSoItsCallersAreUndecided) {
  trial.end({.programs = {{.verb = "CREATE",
                           .type = "FUNCTION",
                           .database = "shop",
                           .name = "twice",
                           .settings = ProgramSettings{}}}});
  EXPECT_EQ(trial.judge({kMissing}, findings).untried, 1U);
  EXPECT_THAT(trial.judge({"ERROR 1193 (HY000) at line 7: bad"}, findings).failures,
              ElementsAre("shop.twice: ERROR 1193: bad"));
}

TEST_F(TrialTest, SendsNoRowsAndShowsNoPassword) {
  EXPECT_EQ(trial.add(Statement{.text = "INSERT INTO t VALUES (1)", .changes_rows = true}), "");
  trial.end({.account_statements = {"CREATE USER a IDENTIFIED BY 'secret' PASSWORD HISTORY 1"}});
  const TrialResult result = trial.judge(
      {"ERROR 1064 (42000) at line 5: near 'secret'", "ERROR 1 (x) at line 99: ?"}, findings);
  EXPECT_THAT(result.failures, ElementsAre(testing::Not(HasSubstr("secret"))));
}

}  // namespace trial_test
}  // namespace skep::coordinator::dump
