#include <gmock/gmock.h>

#include "coordinator/policy/security/accounts.h"
#include "tests/fakes/coordinator/bring_up.h"

namespace skep::coordinator {
namespace account_sync_test {

using protocol::TaskKind;
using testing::ElementsAre;
using testing::IsEmpty;

class AccountSyncTest : public testing::Test {
 protected:
  AccountSyncTest() {
    accounts.spec = {.users = {{.name = "app", .grants = {{{"ALL PRIVILEGES"}, "shop", "*"}}}},
                     .init_scripts = {{"a.sql"}}};
    accounts.password_ids["app"] = "first";
  }
  std::vector<TaskKind> take_tasks() {
    std::vector<TaskKind> all;
    for (auto* agent : harness.agents()) {
      all.insert(all.end(), agent->tasks_run.begin(), agent->tasks_run.end());
      agent->tasks_run.clear();
    }
    return all;
  }
  void make_fail(TaskKind kind) {
    for (const int number : {1, 2, 3}) harness.agent(number).failing_tasks = {kind};
  }
  std::vector<std::string> planned() {
    std::vector<PlanLine> lines;
    add_account_changes(harness.observe().accounts.applied, accounts, lines);
    std::vector<std::string> texts;
    for (const PlanLine& line : lines) texts.push_back(line.target + " " + line.detail);
    return texts;
  }
  View rotate(std::uint64_t version) {
    accounts.password_ids["app"] = std::to_string(version);
    return harness.run(OperateRequest{.operation = RotatePasswordParams{"app", version},
                                      .token = std::to_string(version)});
  }
  std::string applied_password() { return harness.ledger().get(fact::kAppliedPassword.of("app")); }

  BringUp harness;
  AccountsConfig& accounts = harness.config().accounts;
};

TEST_F(AccountSyncTest, EveryUpRunsTheTasksOnOneMember) {
  for (int i = 0; i < 2; ++i) {
    const View view = harness.up();
    EXPECT_FALSE(view.error);
    EXPECT_TRUE(view.operations.empty());
    EXPECT_THAT(take_tasks(), ElementsAre(TaskKind::ApplyAccounts, TaskKind::RunInitScripts));
  }
  EXPECT_THAT(planned(), IsEmpty());
  accounts = {};
  EXPECT_THAT(planned(), testing::Contains("users.app ALL on shop.*"));
  harness.up();
  EXPECT_THAT(take_tasks(), ElementsAre(TaskKind::ApplyAccounts));
  EXPECT_THAT(planned(), IsEmpty());
}

TEST_F(AccountSyncTest, ASiteThatWasPairedRemovesOnlyItsOwnUsers) {
  harness.up();
  ClusterState state = read_cluster_state(harness.ledger());
  EXPECT_FALSE(accounts_to_apply(harness.config(), state).removable_users);
  state.facts.apply({{fact::kUnpairedSites, std::vector<protocol::SiteNumber>{1}}});
  EXPECT_THAT(accounts_to_apply(harness.config(), state).removable_users,
              testing::Optional(ElementsAre("app")));
}

TEST_F(AccountSyncTest, AFailedScriptFailsUpButLeavesTheUsersApplied) {
  make_fail(TaskKind::RunInitScripts);
  EXPECT_TRUE(harness.up().error);
  EXPECT_EQ(applied_password(), "first");
  EXPECT_THAT(planned(), ElementsAre("galera.init_scripts.a.sql run once"));
}

TEST_F(AccountSyncTest, ARotationSurvivesACrashAfterAnyWrite) {
  harness.up();
  rotate(1);
  const std::uint64_t writes = harness.writes();
  for (std::uint64_t write = 1; write <= writes; ++write) {
    harness.crash_after_write(write);
    EXPECT_FALSE(rotate(write + 1).error);
    EXPECT_EQ(applied_password(), std::to_string(write + 1));
  }
}

TEST_F(AccountSyncTest, AFailedRotationConfirmsNoPassword) {
  harness.up();
  make_fail(TaskKind::ApplyAccounts);
  EXPECT_TRUE(rotate(1).error);
  EXPECT_EQ(harness.ledger().get(fact::kPasswordVersion.of("app")), 1U);
  EXPECT_EQ(applied_password(), "first");
}

}  // namespace account_sync_test
}  // namespace skep::coordinator
