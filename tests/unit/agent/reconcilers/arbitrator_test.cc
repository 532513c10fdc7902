#include <gmock/gmock.h>

#include "agent/clients/garbd.h"
#include "agent/reconcilers/galera/arbitrator/reconciler.h"
#include "agent/reconcilers/galera/member/decide.h"
#include "agent/reconcilers/galera/member/saved_view.h"
#include "common/reasons/docker.h"
#include "common/reasons/galera.h"
#include "tests/fakes/cluster_host.h"

namespace skep::agent::arbitrator {
namespace arbitrator_test {

/// garbd on sw3 votes in a view of three, in which the data members serve.
class GarbdTest : public testing::Test {
 protected:
  GarbdTest() {
    spec.peers[2].arbitrator = true;
    facts.info.swarm_state = "active";
    facts.container = {.status = "running", .labels = garbd::container(spec, "").labels};
    facts.has_work_directory = facts.has_view_file = true;
    facts.consul_available = facts.members_serve = true;
    facts.view = {7, "view", 3};
    facts.published = {.number = 7, .uuid = "view"};
  }
  bool satisfied() const { return std::holds_alternative<Satisfied>(decide(facts, spec)); }
  Change change() const { return std::get<Change>(decide(facts, spec)); }
  Wait wait() const { return std::get<Wait>(decide(facts, spec)); }
  static std::string path(const Change& step) { return std::get<CallDocker>(step.effect).path; }

  protocol::NodeSpec spec = support::context_of(2).spec;
  Facts facts;
};

TEST_F(GarbdTest, StartsWithoutItsOldViewOnceAMemberServes) {
  facts.container->status = "created";
  EXPECT_EQ(std::get<RemoveFile>(change().effect).path, garbd::kViewPath);
  facts.has_view_file = false;
  EXPECT_EQ(path(change()), "/containers/db-sw3/start");
  facts.members_serve = false;
  EXPECT_EQ(ReasonCode(wait().reason), Reason::AwaitingPrimary);
}

TEST_F(GarbdTest, RestartsForAnImageButNotForPeersOrSettings) {
  spec.peers.push_back({.node = NodeId("sw4")});
  spec.galera.settings = {"max_connections=400"};
  EXPECT_TRUE(satisfied());
  spec.galera.image = "skep/mariadb:2";
  EXPECT_TRUE(change().disruptive);
}

TEST_F(GarbdTest, GetsTheMembersTimersButNoOtherProviderOption) {
  spec.galera.settings = {"wsrep_provider_options=gcs.fc_limit=64"};
  EXPECT_TRUE(satisfied());
  spec.galera.settings[0] += ";evs.suspect_timeout=PT1S";
  EXPECT_TRUE(change().disruptive);
  EXPECT_TRUE(garbd::container(spec, "").command.back().ends_with("true;evs.suspect_timeout=PT1S"));
}

TEST_F(GarbdTest, RestartsUnderAPermitForNewCertificates) {
  spec.tls.identities = {{.domain = protocol::TrustDomain::Galera}};
  facts.revision = "2";
  EXPECT_TRUE(change().disruptive);
  const docker::ContainerSpec next = garbd::container(spec, "2");
  EXPECT_THAT(next.command.back(), testing::HasSubstr("socket.ssl=yes;"));
  EXPECT_EQ(next.mounts.back().source, "/etc/skep/tls/galera");
  facts.container->labels = next.labels;
  EXPECT_TRUE(satisfied());
}

TEST_F(GarbdTest, LeavesWhenItIsAlone) {
  facts.view->members = 1;
  EXPECT_THAT(path(change()), testing::HasSubstr("/stop"));
  EXPECT_FALSE(change().disruptive);
}

TEST_F(GarbdTest, IsKilledOnlyIfNoMemberHasServedInItsView) {
  facts.members_serve = false;
  EXPECT_FALSE(wait().on_timeout);
  facts.view = {8, "view", 2};
  EXPECT_EQ(path(wait().on_timeout.value().change), docker::remove_container("db-sw3").path);
  facts.consul_available = false;
  EXPECT_EQ(ReasonCode(wait().reason), Reason::AwaitingConsulLeader);
  EXPECT_FALSE(wait().on_timeout);
}

TEST_F(GarbdTest, ReportsItsEviction) {
  facts.published->number = 8;
  EXPECT_EQ(ReasonCode(wait().reason), Reason::ArbitratorNotVoting);
}

TEST_F(GarbdTest, DataMembersRestoreNoView) {
  galera::Facts member;
  member.view.saved = facts.view;
  galera::Desired desired{.spec = support::context_of(0).spec};
  EXPECT_TRUE(galera::may_restore_view(member, desired));
  desired.spec.peers = spec.peers;
  EXPECT_FALSE(galera::may_restore_view(member, desired));
}

}  // namespace arbitrator_test
}  // namespace skep::agent::arbitrator
