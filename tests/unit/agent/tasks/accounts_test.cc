#include <gmock/gmock.h>

#include "agent/tasks/task.h"
#include "common/explanation.h"
#include "common/reasons/operations.h"
#include "tests/fakes/fake_accounts.h"

namespace skep::agent::tasks::accounts {
namespace accounts_test {

using protocol::TaskKind;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;

class AccountsTest : public testing::Test {
 protected:
  AccountsTest() {
    spec.databases = {{"my_shop", "utf8mb4"}};
    spec.users = {{.name = "app",
                   .grants = {{{protocol::kAllPrivileges}, "my_shop", "*"}},
                   .password_hash = Secret("*1")}};
  }

  Result<protocol::AccountsResult> run(TaskKind kind = TaskKind::ApplyAccounts) {
    Context context;
    context.spec.node = NodeId("sw1");
    context.spec.task = {.id = 1, .kind = kind};
    context.spec.accounts = spec;
    const auto task = make_task(context);
    for (EffectResult result = Done{};;) {
      const auto step = task->next({.context = context, .result = result});
      if (!step) return step.error();
      if (const auto* done = std::get_if<Succeeded>(&*step)) return done->accounts;
      const auto* execute = std::get_if<Execute>(&*step);
      if (execute != nullptr && conflicts-- > 0) {
        result = Error{Code::Unavailable, "mysqld.sock: 1213 Deadlock found"};
      } else {
        result = execute != nullptr ? server.perform(execute->effect).value_or(Done{}) : Done{};
      }
    }
  }
  /// Applies the spec, and checks that doing so again writes nothing.
  void converge() {
    ASSERT_TRUE(run());
    const int writes = server.writes;
    EXPECT_THAT(run().value().changes, IsEmpty());
    EXPECT_EQ(server.writes, writes);
  }
  Account& app(const std::string& host = "%") { return server.state.accounts.at({"app", host}); }

  const Privileges all{{"`my\\_shop`.*", protocol::kAllPrivileges}};
  protocol::AccountsSpec spec;
  int conflicts = 0;  // How many statements are still to fail.
  skep::fakes::FakeAccounts server;
};

TEST_F(AccountsTest, RestoresADroppedOrAlteredUser) {
  converge();
  server.state.accounts.clear();
  EXPECT_THAT(run().value().changes, ElementsAre("Created user 'app'@'%'"));
  app() = {.authentication = {"ed25519", Secret("x")}, .max_connections = "1", .locked = true};
  converge();
  EXPECT_EQ(app().authentication.hash.reveal(), "*1");
  EXPECT_EQ(app().max_connections, "0");
  EXPECT_FALSE(app().locked);
  EXPECT_EQ(app().held, all);
}

TEST_F(AccountsTest, StartsOverAfterAConflictButNotForever) {
  conflicts = 1'000;
  EXPECT_EQ(run().error().reason, Reason::AccountsNotApplied);
  conflicts = 3;
  converge();
}

TEST_F(AccountsTest, RequiresTlsUnlessTheUserOptsOut) {
  converge();
  EXPECT_TRUE(app().requires_tls);
  app().requires_tls = false;
  EXPECT_THAT(run().value().changes, ElementsAre("Required TLS for 'app'@'%'"));
  spec.users[0].require_tls = false;
  converge();
  EXPECT_FALSE(app().requires_tls);
}

TEST_F(AccountsTest, RevokesOnlyItsOwnGrantsWhereverItIsInterrupted) {
  converge();
  app().held.insert({"*.*", "PROCESS"});
  spec.users[0].grants = {{{"SELECT"}, "my_shop", "*"}, {{"INSERT"}, "my_shop", "later"}};
  const auto before = server;
  for (bool interrupted = true; interrupted;) {
    const int failing_write = std::max(server.failing_write, before.writes) + 1;
    server = before;
    server.failing_write = failing_write;
    interrupted = !run();
    converge();
    EXPECT_EQ(app().held, (Privileges{{"*.*", "PROCESS"},
                                      {"`my\\_shop`.*", "SELECT"},
                                      {"`my_shop`.`later`", "INSERT"}}));
  }
}

TEST_F(AccountsTest, LocksARemovedUserOnceAndKeepsTheDatabase) {
  converge();
  spec = {};
  converge();
  EXPECT_TRUE(app().locked);
  EXPECT_THAT(app().held, IsEmpty());
  EXPECT_TRUE(server.state.databases.contains("my_shop"));
  app().locked = false;
  EXPECT_THAT(run().value().changes, IsEmpty());
}

TEST_F(AccountsTest, LeavesTheUserOfAnotherSiteAlone) {
  converge();
  spec = {.removable_users = std::vector<std::string>{"report"}};
  EXPECT_THAT(run().value().notes, ElementsAre(testing::HasSubstr("another site")));
  EXPECT_FALSE(app().locked);
  EXPECT_EQ(app().held, all);
  spec.removable_users->emplace_back("app");
  converge();
  EXPECT_TRUE(app().locked);
}

TEST_F(AccountsTest, ARemovedDefinerKeepsItsGrants) {
  converge();
  server.state.definers = {"app@%"};
  spec.users[0].hosts = {"10.%"};
  converge();
  spec = {};
  converge();
  EXPECT_TRUE(app().locked);
  EXPECT_EQ(app().held, all);
}

TEST_F(AccountsTest, ARemovedHostNeverShadowsAWiderOne) {
  spec.users[0].hosts = {"10.0.0.5"};
  converge();
  spec.users[0].hosts = {"%"};
  server.state.definers = {"app@10.0.0.5"};
  EXPECT_EQ(run().error().reason, Reason::AccountIsDefiner);
  server.state.definers.clear();
  converge();
  EXPECT_FALSE(server.state.accounts.contains({"app", "10.0.0.5"}));
}

TEST_F(AccountsTest, KeepsAnExistingPasswordAndUsesItForNewHosts) {
  server.state.accounts[{"app", "%"}].authentication = {"ed25519", Secret("old")};
  spec.users[0].keep_existing_password = true;
  spec.users[0].hosts = {"%", "10.%"};
  EXPECT_THAT(run().value().kept_passwords, ElementsAre("app"));
  EXPECT_EQ(app().authentication.hash.reveal(), "old");
  EXPECT_EQ(app("10.%").authentication, app().authentication);
}

TEST_F(AccountsTest, ParsesShowGrants) {
  const Rows rows{{{"GRANT `role` TO `u`@`%`"},
                   {"GRANT USAGE ON *.* TO `u`@`%` IDENTIFIED BY PASSWORD '*1'"},
                   {"GRANT SELECT (`a`, `b`), INSERT ON `d`.`t` TO `u`@`%` WITH GRANT OPTION"}}};
  EXPECT_EQ(parse_grants(rows), (Privileges{{"`d`.`t`", "INSERT"}, {"`d`.`t`", "GRANT OPTION"}}));
}

TEST_F(AccountsTest, RunsAScriptOnceEvenIfItIsEditedOrRenamed) {
  spec.init_scripts = {{"b.sql", "1"}, {"a.sql", "2"}};
  ASSERT_TRUE(run(TaskKind::RunInitScripts));
  spec.init_scripts = {{"b.sql", "edited"}, {"renamed.sql", "2"}, {"c.sql", "3"}};
  EXPECT_THAT(run(TaskKind::RunInitScripts).value().notes, ElementsAre(HasSubstr("b.sql")));
  EXPECT_THAT(server.scripts_started, ElementsAre("b.sql", "a.sql", "c.sql"));
}

TEST_F(AccountsTest, AFailedScriptWaitsForTheOperator) {
  spec.init_scripts = {{"a.sql", "1"}, {"b.sql", "2"}};
  server.script_errors["a.sql"] = "--\nBY 'hunter2'\n--\nERROR 1064 (42000) at line 3: 'hunter2'\n";
  const std::string error = full_text(run(TaskKind::RunInitScripts).error());
  EXPECT_THAT(error, HasSubstr("at line 3"));
  EXPECT_THAT(error, Not(HasSubstr("hunter2")));
  server.script_errors.clear();
  EXPECT_EQ(run(TaskKind::RunInitScripts).error().reason, Reason::InitScriptUnfinished);
  server.script_records.clear();
  ASSERT_TRUE(run(TaskKind::RunInitScripts));
  EXPECT_THAT(server.scripts_started, ElementsAre("a.sql", "a.sql", "b.sql"));
}

}  // namespace accounts_test
}  // namespace skep::agent::tasks::accounts
