#include "coordinator/policy/explain/setting_changes.h"

#include <gmock/gmock.h>

#include "coordinator/policy/explain/pending_changes.h"
#include "coordinator/render/changes/plan.h"
#include "tests/fakes/coordinator/bring_up.h"

namespace skep::coordinator {
namespace setting_changes_test {

using testing::HasSubstr;
using testing::Not;

class SettingChangesTest : public testing::Test {
 protected:
  std::string plan(const std::string& serving = "sw1 sw3") {
    view.plan.clear();
    if (!serving.empty()) view.plan.push_back({.action = PlanAction::Keep, .target = serving});
    add_setting_changes(applied, desired, view.plan, {}, has_data);
    return plan_text(view, Style{});
  }

  Config applied = three_nodes();
  Config desired = applied;
  View view;
  bool has_data = true;
};

TEST_F(SettingChangesTest, ReportsNoChangesForTheSameConfig) {
  EXPECT_EQ(plan(), "No changes.\n");
  EXPECT_FALSE(plan_has_changes(view));
}

TEST_F(SettingChangesTest, ShowsPackageChangesButNotTheProxyLogin) {
  desired.packages.engine_versions = {{"el9", "28"}};
  desired.http_proxy.url = Secret("http://me:hunter2@proxy:3128");
  EXPECT_THAT(plan(), testing::AllOf(HasSubstr("engine.version.el9"), HasSubstr("http_proxy.url"),
                                     Not(HasSubstr("hunter2"))));
}

TEST_F(SettingChangesTest, TheServerLimitRestartsConsulOnlyIfRolesChange) {
  desired.max_servers = 3;
  EXPECT_THAT(plan(), HasSubstr("consul.servers   5 -> 3   applied online"));
  desired.nodes.resize(5);
  EXPECT_THAT(plan(), HasSubstr("Consul restarts where the role changes"));
}

TEST_F(SettingChangesTest, AnotherSwarmKindNeedsARebuild) {
  applied.swarm = protocol::SwarmKind::Classic;
  EXPECT_THAT(plan(), testing::AllOf(HasSubstr("classic -> native"), HasSubstr("skep rebuild")));
  EXPECT_TRUE(view.plan.back().refused);
}

TEST_F(SettingChangesTest, NamesTheWriterLast) {
  desired.client.writer_port = 4000;
  view.plan = {{.action = PlanAction::Keep, .target = "sw1 sw2 sw3"}};
  add_setting_changes(applied, desired, view.plan, node(1));
  EXPECT_EQ(view.plan.at(0).consequence,
            "rolling restart of the proxy: sw2, sw3, then sw1 (writer)");
}

TEST_F(SettingChangesTest, ListsNodeChangesThatTheServiceDoesNotKnowOf) {
  view.nodes = {{.name = node(1)}, {.name = NodeId("sw2-gen2")}, {.name = node(4)}};
  view.plan = {{.action = PlanAction::Keep, .target = "sw1 sw2-gen2 sw4"}};
  add_node_changes(desired, view);
  std::string summary;
  for (const PlanLine& line : view.plan)
    summary += std::string(to_string(line.action)) + " " + line.target + "; ";
  EXPECT_EQ(summary, "keep sw1 sw2-gen2; create sw3; prepare sw3; remove sw4; ");
}

TEST_F(SettingChangesTest, ListsOutdatedAgentsThatAreNotPaused) {
  view.nodes = {{.name = node(1), .agent_version = "1.1.0+aaaa"},
                {.name = node(2), .agent_version = "1.1.0+bbbb"},
                {.name = node(3), .condition = NodeCondition::Paused, .agent_version = "1.0.0"},
                {.name = node(4)}};
  add_agent_upgrades("", view);
  EXPECT_THAT(view.plan, testing::IsEmpty()) << "this computer has no agent to install";
  add_agent_upgrades("1.1.0+aaaa", view);
  EXPECT_EQ(plan_text(view, Style{}),
            "~ sw2   install another build of the agent\n"
            "\n1 change. Run `skep up` to apply it.\n");
}

TEST_F(SettingChangesTest, SaysWhatAgentsOf1_0DidNotDo) {
  view.nodes = {{.name = node(1), .agent_version = "1.0.0+aaaa"},
                {.name = node(2), .agent_version = "1.0.0+aaaa"}};
  add_agent_upgrades("1.1.0+bbbb", view);
  EXPECT_THAT(plan_text(view, Style{}),
              testing::StartsWith("~ sw1 sw2   upgrade the agent from 1.0.0 to 1.1.0\n"
                                  "~ sw1 sw2   run scheduled events only on the writer\n"));
  EXPECT_FALSE(view.plan.at(1).disruptive);

  view.plan.clear();
  view.server_settings = {.settings = {"event_scheduler=ON"}};
  add_agent_upgrades("1.1.0+bbbb", view);
  EXPECT_TRUE(view.plan.at(1).disruptive);
}

TEST_F(SettingChangesTest, SaysWhatAgentsOf1_1DidNotDo) {
  view.nodes = {{.name = node(1), .agent_version = "1.1.0+aaaa"}};
  add_agent_upgrades("1.2.0+bbbb", view);
  EXPECT_THAT(plan_text(view, Style{}), HasSubstr("tcp_retries2"));
  EXPECT_THAT(plan_text(view, Style{}), testing::Not(HasSubstr("scheduled events")));
}

TEST_F(SettingChangesTest, ALongKeyDoesNotIndentTheOtherLines) {
  view.plan = {{PlanAction::AddSetting, "galera.settings." + std::string(40, 'x'), "ON"},
               {PlanAction::ChangeSetting, "drift", "repair -> report"}};
  EXPECT_THAT(plan_text(view, Style{}), HasSubstr("xx   ON\n~ drift   repair -> report\n"));
}

TEST_F(SettingChangesTest, ListsEachKeyWithItsValuesAndConsequence) {
  applied.galera.settings = {"max_connections=500", "key_buffer_size=8M"};
  desired.galera.settings = {"max_connections=400"};
  desired.galera.buffer_pool = mib(512);
  EXPECT_EQ(
      plan(),
      "+ galera.buffer_pool                512 MiB      rolling restart of MariaDB: sw1, sw3\n"
      "- galera.settings.key_buffer_size   8M           rolling restart of MariaDB: sw1, sw3\n"
      "~ galera.settings.max_connections   500 -> 400   rolling restart of MariaDB: sw1, sw3\n"
      "\n3 changes. Run `skep up` to apply them.\n");
  EXPECT_THAT(view.plan, testing::Each(testing::Field(&PlanLine::disruptive, true)));
}

TEST_F(SettingChangesTest, DynamicVariableIsAppliedOnlineBeforeAnUpgrade) {
  desired.galera = {.series = "11.8", .settings = {"max_connections=400"}};
  EXPECT_THAT(plan(), testing::ContainsRegex("400 +applied online"));
  EXPECT_THAT(plan(), HasSubstr("10.11 -> 11.8"));
  EXPECT_THAT(plan(), Not(HasSubstr("galera.image")));
}

TEST_F(SettingChangesTest, SentinelNeedsNoRestart) {
  desired.galera.sentinel = false;
  EXPECT_THAT(plan(), HasSubstr("true -> false   applied online"));
  EXPECT_EQ(view.plan.front().action, PlanAction::Keep);
  EXPECT_FALSE(view.plan.back().disruptive);
}

TEST_F(SettingChangesTest, RestartsOnlyServingNodes) {
  desired.resolv.upstream = {"10.0.0.1"};
  EXPECT_THAT(plan("sw2"), HasSubstr("  restart of Docker and MariaDB: sw2\n"));
  EXPECT_THAT(plan(""), HasSubstr("applied as the nodes come up"));
  EXPECT_FALSE(view.plan.back().disruptive);
}

TEST_F(SettingChangesTest, ReorderedOptionsRestartMariaDb) {
  applied.galera.settings = {"a=1", "b=2"};
  desired.galera.settings = {"b=2", "a=1"};
  EXPECT_THAT(plan(), HasSubstr("reordered   rolling restart"));
}

TEST_F(SettingChangesTest, WarnsOfChangesThatUpRefuses) {
  desired.galera.image = "skep/mariadb:10.11-2";
  EXPECT_THAT(plan(), Not(HasSubstr("refused")));
  desired.galera.image = "skep/mariadb:10.6";
  EXPECT_THAT(plan(), HasSubstr("refused: MariaDB cannot be downgraded"));
  EXPECT_THAT(plan(), Not(HasSubstr("Run `skep up`")));
  desired.consul.datacenter = "other";
  EXPECT_THAT(plan(), HasSubstr("refused unless stopped"));
}

TEST_F(SettingChangesTest, RefusesFixedOptionOnlyOnceDataExists) {
  desired.galera.settings = {"lower_case_table_names=1"};
  EXPECT_THAT(plan(""), HasSubstr("1 change refused"));
  has_data = false;
  EXPECT_THAT(plan(""), HasSubstr("Run `skep up`"));
}

TEST_F(SettingChangesTest, HidesSecrets) {
  applied.watch.webhook = "https://example.com/hunter1";
  desired.watch = {.webhook = "https://example.com/hunter2", .command = {"notify", "hunter3"}};
  desired.watch.slack = desired.watch.alertmanager = desired.watch.heartbeat = "http://hunter";
  applied.galera.settings = {"report_password=hunter4"};
  desired.galera.settings = {"file_key_management_filekey=hunter5", "s3-access-key=hunter6"};
  EXPECT_THAT(plan(), HasSubstr("8 changes"));
  for (const PlanLine& line : view.plan) EXPECT_THAT(line.detail, Not(HasSubstr("hunter")));
}

}  // namespace setting_changes_test
}  // namespace skep::coordinator
