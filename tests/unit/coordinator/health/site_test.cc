#include "coordinator/health/site.h"

#include <gmock/gmock.h>

#include "common/explanation.h"
#include "common/reasons/health.h"
#include "coordinator/health/health_monitor.h"
#include "coordinator/health/outcomes.h"
#include "coordinator/health/usability.h"
#include "tests/fakes/coordinator/bring_up.h"

namespace skep::coordinator {
namespace site_health_test {

using namespace std::chrono_literals;
using protocol::FollowState;
using protocol::ReplicaProgress;
using protocol::SiteRole;
using protocol::SiteStatus;
using testing::HasSubstr;

/// Site 0, whose partner is lyra. It has three Synced members, of which sw1 is the writer.
class SiteHealthTest : public testing::Test {
 protected:
  SiteHealthTest() {
    const Pairing partner{.number = 1, .name = "lyra", .promotable = true};
    state.facts.apply(FactUpdates{{fact::kStateUuid, std::string("uuid")},
                                  {fact::kPairedSites, std::vector<Pairing>{partner}}});
    protocol::ServerSettings settings;
    settings.series = "11.4";
    state.facts.apply(FactUpdates{{fact::kServerSettings, settings}});
    for (NodeState& member : fleet.nodes) {
      member.phase = Phase::Online;
      member.history.samples = 1;
      member.last_seen = now.tick;
      protocol::Health& health = member.health.emplace();
      health.galera.answered = true;
      health.galera.state = "Synced";
      health.galera.cluster_status = "Primary";
      health.galera.state_uuid = "uuid";
      health.routing = {.writer = node(1), .version = 1};
      health.routing.members.push_back({node(1), protocol::Usability::Usable});
    }
    play(SiteRole::Primary);
  }

  PolicyInput input() const { return {config, request, state, fleet, now}; }
  protocol::Health& health_of(int number) { return *fleet.find(node(number))->health; }
  SiteStatus& report_of(int number) { return *health_of(number).site; }

  /// Gives all members and the ledger this role.
  void play(SiteRole role) {
    const bool has_handed_over = role == SiteRole::Replica || role == SiteRole::Superseded;
    const protocol::Leadership leadership{.epoch = 2, .primary = has_handed_over ? 1U : 0U};
    state.facts.apply(FactUpdates{{fact::kLeadership, leadership}});
    for (NodeState& member : fleet.nodes) {
      member.health->site =
          SiteStatus{.role = role, .writable = role == SiteRole::Primary, .leadership = leadership};
    }
  }
  /// Makes the site a replica whose follower is sw2.
  void follow(const ReplicaProgress& progress) {
    play(SiteRole::Replica);
    for (NodeState& member : fleet.nodes) member.health->site->progress = ReplicaProgress{};
    report_of(2).progress = progress;
    report_of(2).follower = node(2);
  }
  void hear_from_replica(std::optional<Duration> age, const ReplicaProgress& progress = {}) {
    report_of(1).replicas.assign(1, {.number = 1, .age = age, .progress = progress});
  }

  /// Returns each condition as "NODE:REASON=SEVERITY", once it has lasted for `age`.
  std::string findings(Duration age = 0s, const std::set<NodeId>& exempt = {}) {
    Conditions conditions;
    check_site(input(), exempt, conditions);
    const auto has_passed = [age](std::optional<Duration> delay) { return delay && age >= *delay; };
    std::string text;
    for (const Condition& condition : conditions.take()) {
      text += condition.node.value + ":" + std::string(to_string(condition.reason));
      text += has_passed(condition.critical_after)  ? "=critical"
              : has_passed(condition.warning_after) ? "=warning"
                                                    : "=info";
      EXPECT_FALSE(condition.explanation.cause.empty() || condition.explanation.fix.empty());
      last = full_text(condition.message, condition.explanation);
    }
    return text;
  }

  /// Runs all checks once a second, and returns the availability so far.
  AvailabilityView watch(Duration time) {
    for (const Tick end = now.tick + time; now.tick < end;) {
      now.tick += 1s;
      now.utc += 1s;
      for (NodeState& member : fleet.nodes) member.last_seen = now.tick;
      monitor.evaluate(input());
    }
    return summarize_availability(monitor.availability(), now.utc);
  }

  Config config = three_nodes();
  Request request = WatchRequest{};
  ClusterState state;
  Fleet fleet = make_fleet(config, Tick{});
  Now now{Tick(5h), Utc(24h * 365 * 56)};
  HealthMonitor monitor;
  std::string last;
};

TEST_F(SiteHealthTest, AnUnpairedClusterHasNoSite) {
  state = ClusterState{};
  EXPECT_FALSE(assess_site(input()));
  EXPECT_TRUE(is_meant_to_take_writes(input()));
}

TEST_F(SiteHealthTest, APrimaryAndAReplicaThatKeepsUpHaveNoCondition) {
  hear_from_replica(2s, {.state = FollowState::Following, .lag = 1s});
  EXPECT_EQ(findings(24h), "");
  EXPECT_EQ(assess_site(input())->replicas.at(0).name, "lyra");

  follow({.state = FollowState::Following, .lag = 1s});
  EXPECT_EQ(findings(24h), "");
  const SiteView site = assess_site(input()).value();
  EXPECT_EQ(site.source, "lyra");
  EXPECT_EQ(site.primary, "lyra");
  EXPECT_EQ(site.status.follower, node(2));
}

TEST_F(SiteHealthTest, AClosedPrimaryIsCriticalUnlessItPasses) {
  play(SiteRole::Unconfirmed);
  EXPECT_EQ(findings(14s), ":PrimaryUnconfirmed=warning");
  EXPECT_EQ(findings(15s), ":PrimaryUnconfirmed=critical");
  EXPECT_THAT(last, HasSubstr("skep replica confirm"));
  play(SiteRole::Superseded);
  EXPECT_EQ(findings(), ":PrimarySuperseded=critical");
  EXPECT_THAT(last, HasSubstr("lyra was promoted"));
  for (const SiteRole role : {SiteRole::Unknown, SiteRole::Switching, SiteRole::Promoting}) {
    play(role);
    EXPECT_EQ(findings(59s), ":SiteRoleUnsettled=info");
    EXPECT_EQ(findings(1min), ":SiteRoleUnsettled=critical");
  }
}

TEST_F(SiteHealthTest, EachMemberMustFollowTheRoleOfItsSite) {
  report_of(3).writable = false;
  EXPECT_EQ(findings(1min), "sw3:MemberLeftClosed=warning");
  EXPECT_EQ(findings(1min, {node(3)}), "");

  follow({.state = FollowState::Following, .lag = 1s});
  report_of(3).writable = true;
  EXPECT_EQ(findings(1min, {node(3)}), "sw3:MemberLeftOpen=critical");
}

TEST_F(SiteHealthTest, MembersThatReportNoRoleAreAProblem) {
  for (NodeState& member : fleet.nodes) member.health->site.reset();
  EXPECT_EQ(findings(2min, {node(2), node(3)}), "sw1:ReportMissing=warning");
  EXPECT_EQ(assess_site(input())->status.role, SiteRole::Unknown);
  EXPECT_EQ(assess_site(input())->primary, config.cluster);
}

TEST_F(SiteHealthTest, OnlyTheLagBeyondTheDelayCounts) {
  follow({.state = FollowState::Following, .lag = 1h + 60s, .delay = 1h});
  EXPECT_EQ(findings(24h), "");
  follow({.state = FollowState::Following, .lag = 1h + 61s, .delay = 1h});
  EXPECT_EQ(findings(), ":ReplicaLagging=warning");
  follow({.state = FollowState::Following, .lag = 1h + 11min, .delay = 1h});
  EXPECT_EQ(findings(), ":ReplicaLagging=critical");
  follow({.state = FollowState::Stopped, .lag = 5h});
  EXPECT_EQ(findings(), ":ReplicaStopped=info");
  EXPECT_EQ(findings(24h), ":ReplicaStopped=warning");
}

TEST_F(SiteHealthTest, TheLagShowsHowLongAReplicaHasNotFollowed) {
  follow({.state = FollowState::SourceUnreachable, .lag = 5s});
  EXPECT_EQ(findings(), ":ReplicaSourceUnreachable=info");
  EXPECT_EQ(findings(30s), ":ReplicaSourceUnreachable=warning");
  follow({.state = FollowState::SourceUnreachable, .lag = 11min});
  EXPECT_EQ(findings(), ":ReplicaSourceUnreachable=critical");
  follow({.state = FollowState::Blocked, .lag = 2min});
  EXPECT_EQ(findings(), ":ReplicaNotFollowing=warning");
}

TEST_F(SiteHealthTest, AReplicaThatNeedsTheOperatorSaysWhatToDo) {
  follow({.state = FollowState::CannotApply});
  report_of(2).error = "1062 Duplicate entry";
  EXPECT_EQ(findings(), ":ReplicaCannotApply=critical");
  EXPECT_THAT(last, testing::AllOf(HasSubstr("1062"), HasSubstr("skep replica resume")));
  for (const FollowState lost :
       {FollowState::PositionUnknown, FollowState::BinlogsMissing, FollowState::HistoryChanged}) {
    follow({.state = lost});
    EXPECT_EQ(findings(), ":ReplicaSeedRequired=critical");
  }
  follow({.state = FollowState::Blocked, .lag = 5h});
  report_of(2).source_series = "11.8";
  EXPECT_EQ(findings(24h), ":ReplicaSeriesOlder=warning");
  EXPECT_THAT(last, HasSubstr("galera.version"));
}

TEST_F(SiteHealthTest, ASourceOnlyWarnsAboutItsReplicas) {
  hear_from_replica(std::nullopt);
  EXPECT_EQ(findings(24h), ":PairedReplicaSilent=info");
  hear_from_replica(61s, {.state = FollowState::Following, .lag = 1s});
  EXPECT_EQ(findings(24h), ":PairedReplicaSilent=warning");
  hear_from_replica(1s, {.state = FollowState::Following, .lag = 5h});
  EXPECT_EQ(findings(24h), ":PairedReplicaLagging=warning");
  hear_from_replica(1s, {.state = FollowState::Stopped, .lag = 5h});
  EXPECT_EQ(findings(24h), "");
  hear_from_replica(1s, {.state = FollowState::BinlogsMissing});
  EXPECT_EQ(findings(24h), ":PairedReplicaBroken=warning");
  hear_from_replica(1s, {.state = FollowState::Following, .lag = 1s, .differs = true});
  EXPECT_EQ(findings(24h), ":PairedReplicaBroken=warning");
  hear_from_replica(1s, {.state = FollowState::Blocked});
  report_of(1).replicas.at(0).series = "10.11";
  EXPECT_EQ(findings(), ":PairedReplicaBroken=warning");
  EXPECT_THAT(last, HasSubstr("has MariaDB 10.11"));
}

TEST_F(SiteHealthTest, AWarningAboutAReplicaLeavesItsSourceHealthy) {
  const ActiveCondition silent{.severity = Severity::Warning,
                               .reason = Reason::PairedReplicaSilent};
  const Verdict verdict = make_verdict({silent}, "healthy", 0s);
  EXPECT_EQ(verdict.severity, Severity::Ok);
  EXPECT_EQ(verdict.conditions.size(), 1U);
}

TEST_F(SiteHealthTest, ASequenceOnThePrimaryIsAWarning) {
  report_of(1).sequences.emplace_back("shop.ids");
  EXPECT_EQ(findings(), ":SequencesOnPrimary=warning");
  EXPECT_THAT(last, HasSubstr("shop.ids"));
}

TEST_F(SiteHealthTest, AProcedureThatCanWriteOnAReplicaIsAWarning) {
  report_of(1).privileged_procedures.emplace_back("shop.book");
  EXPECT_EQ(findings(), ":PrivilegedProcedures=warning");
  EXPECT_THAT(last, HasSubstr("shop.book"));
}

TEST_F(SiteHealthTest, NobodyIsAdvisedToOpenAMemberOfAReplica) {
  follow({.state = FollowState::Following});
  health_of(1).routing.members[0].usability = protocol::Usability::ReadOnly;
  health_of(1).routing.scheduler.obstacle = "read-only";
  Conditions conditions;
  check_usability(fleet, *fleet.find(node(1)), now.tick, conditions);
  EXPECT_TRUE(conditions.take().empty());
}

TEST_F(SiteHealthTest, WritesThatASiteRefusedBeforeItOpenedAreNoProblem) {
  const auto count_conditions = [&](const std::string& option) {
    protocol::Outcomes& outcomes = health_of(1).outcomes;
    outcomes.server_errors = {{.length = 1min}};
    outcomes.last_error = {1290, "The MariaDB server is running with the " + option + " option"};
    Conditions conditions;
    check_client_outcomes(*fleet.find(node(1)), conditions);
    return conditions.take().size();
  };
  EXPECT_EQ(count_conditions("--read-only"), 0U);
  EXPECT_EQ(count_conditions("--secure-file-priv"), 1U);
}

TEST_F(SiteHealthTest, AnUnconfirmedPrimaryIsUnavailable) {
  watch(10s);
  play(SiteRole::Unconfirmed);
  const AvailabilityView availability = watch(20s);
  EXPECT_EQ(availability.hour.unavailable, 20s);
  EXPECT_EQ(availability.incidents.at(0).reason, Reason::PrimaryUnconfirmed);
}

TEST_F(SiteHealthTest, TheOutageOfASwitchEndsWhenTheSiteIsAReplica) {
  watch(11s);  // The first second only starts the observation.
  play(SiteRole::Switching);
  watch(3s);
  follow({.state = FollowState::Following});
  watch(1min);
  // Without reports, the ledger says that it is a replica.
  for (NodeState& member : fleet.nodes) member.health->site.reset();
  for (NodeState& member : fleet.nodes) member.health->routing.members.clear();
  const AvailabilityView availability = watch(1min);
  EXPECT_EQ(availability.hour.observed, 13s);
  EXPECT_EQ(availability.hour.unavailable, 3s);
  EXPECT_EQ(monitor.take_ended_incident().value().reason, Reason::SiteRoleUnsettled);
}

}  // namespace site_health_test
}  // namespace skep::coordinator
