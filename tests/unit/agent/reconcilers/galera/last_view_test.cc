// Restoring the last Primary Component after an outage.

#include "common/reasons/docker.h"
#include "common/reasons/galera.h"
#include "tests/unit/agent/reconcilers/galera/fixture.h"

namespace skep::agent::galera {
namespace galera_test {

std::string saved_view(std::uint64_t number) {
  return "my_uuid: 3c97\n#vwbeg\nview_id: 3 5e11 " + std::to_string(number) +
         "\nbootstrap: 0\nmember: 3c97 0\nmember: 5e11 0\n#vwend\n";
}

/// Kills sw2 and sw3, leaves sw1 with saved view 6, and sets the view in Consul.
void crash_other_members(Networked& world, const std::string& published) {
  world.cluster.quorum.kv[std::string(kViewKey)] = published;
  for (const std::size_t other : {1U, 2U}) {
    world.host(other).docker.crash("db-" + world.host(other).node, 137);
  }
  world.cluster.quorum.serving.clear();
  world.host(0).files["/opt/mysql/data/gvwstate.dat"] = saved_view(6);
}

TEST_F(GaleraTest, StopsEvictedMemberAndDiscardsItsView) {
  bring_up();
  crash_other_members(world, "1 7 5e11 10.77.0.12:3306 10.77.0.13:3306");
  (void)pass(0);
  EXPECT_THAT(changes, Contains("stop MariaDB: it was evicted from the cluster"));
  EXPECT_THAT(changes, Contains("discard the outdated saved view (gvwstate.dat)"));
  EXPECT_FALSE(world.host(0).has("/opt/mysql/data/gvwstate.dat"));
  EXPECT_TRUE(world.host(0).has("/opt/mysql/data/grastate.dat"));
}

TEST_F(GaleraTest, StopsEvictedMemberThatDeniesAgentLogin) {
  bring_up();
  crash_other_members(world, "1 7 5e11 10.77.0.12:3306 10.77.0.13:3306");
  cluster.galera.members.at("sw1").locked_out = true;
  world.host(0).database.notify(ServerState::NonPrimary);
  (void)pass(0);
  EXPECT_THAT(changes, Contains("stop MariaDB: it was evicted from the cluster"));
}

TEST_F(GaleraTest, KillsIsolatedMemberThatDeniesAgentLogin) {
  bring_up();
  crash_other_members(world, "");
  cluster.galera.members.at("sw1").locked_out = true;
  world.host(0).database.notify(ServerState::NonPrimary);
  cluster.quorum.up.clear();
  const std::string message = pass(0);
  EXPECT_THAT(message, WaitsWith(Reason::AwaitingGaleraQuorum));
  (void)pass(0, after(message, kIsolationTimeout));
  EXPECT_THAT(world.host(0).docker.changes, Contains("POST /containers/db-sw1/kill"));
}

TEST_F(GaleraTest, KeepsMemberOfLastViewRunning) {
  bring_up();
  // The published view includes sw1, is not newer than its own, or is from an earlier epoch.
  for (const char* published :
       {"1 7 5e11 10.77.0.11:3306 10.77.0.12:3306", "1 5 5e11 10.77.0.12:3306",
        "1 6 5e11 10.77.0.12:3306", "0 9 5e11 10.77.0.12:3306"}) {
    SCOPED_TRACE(published);
    crash_other_members(world, published);
    world.host(2).on = false;
    EXPECT_THAT(pass(0), WaitsWith(Reason::AwaitingGaleraQuorum));
    EXPECT_EQ(world.host(0).docker.containers.at("db-sw1").status, "running");
    EXPECT_TRUE(world.host(0).has("/opt/mysql/data/gvwstate.dat"));
  }
}

// Once the epoch is recorded, views that it saves are compared with Consul's by number.
TEST_F(GaleraTest, DiscardsOldViewAndRecordsEpochAfterBootstrap) {
  bring_up();
  contexts[1].spec.galera.epoch = 2;
  cluster.quorum.kv[std::string(kViewKey)] = "2 2 77aa 10.77.0.11:3306 10.77.0.13:3306";
  world.host(1).docker.crash("db-sw2", 137);
  world.host(1).files["/opt/mysql/data/gvwstate.dat"] = saved_view(13);
  (void)run(1);
  EXPECT_FALSE(world.host(1).has("/opt/mysql/data/gvwstate.dat"));
  EXPECT_EQ(world.host(1).files["/opt/mysql/control/epoch"], "2\n");

  world.host(1).docker.crash("db-sw2", 137);
  world.host(1).files["/opt/mysql/data/gvwstate.dat"] = saved_view(3);
  (void)run(1);
  EXPECT_TRUE(world.host(1).has("/opt/mysql/data/gvwstate.dat"));
}

TEST_F(GaleraTest, KeepsEvictedMemberRunningWhilePrimaryExists) {
  bring_up();
  crash_other_members(world, "1 7 5e11 10.77.0.12:3306 10.77.0.13:3306");
  cluster.quorum.serving.insert("10.77.0.13");
  EXPECT_THAT(pass(0), WaitsWith(Reason::AwaitingGaleraQuorum));
  EXPECT_EQ(world.host(0).docker.containers.at("db-sw1").status, "running");
}

TEST_F(GaleraTest, RestoresViewOnlyAfterEvictedMemberStops) {
  bring_up();
  crash_other_members(world, "1 7 5e11 10.77.0.12:3306 10.77.0.13:3306");
  world.host(1).files["/opt/mysql/data/gvwstate.dat"] = saved_view(7);
  EXPECT_THAT(run(1), WaitsWith(Reason::EvictedPeerRunning, "sw1"));
  EXPECT_NE(world.host(1).docker.containers.at("db-sw2").status, "running");

  world.host(0).docker.crash("db-sw1", 137);
  (void)run(1);
  EXPECT_EQ(world.host(1).docker.containers.at("db-sw2").status, "running");
}

// If it is only partitioned, its own agent kills it within the timeout.
TEST_F(GaleraTest, WaitsOutTimeoutForUnreachableEvictedMember) {
  bring_up();
  crash_other_members(world, "1 7 5e11 10.77.0.12:3306 10.77.0.13:3306");
  world.host(1).files["/opt/mysql/data/gvwstate.dat"] = saved_view(7);
  world.host(0).power_off();
  const std::string message = run(1);
  EXPECT_THAT(message, WaitsWith(Reason::EvictedPeerUnreachable));
  EXPECT_NE(world.host(1).docker.containers.at("db-sw2").status, "running");
  (void)pass(1, after(message, kIsolatedPeerTimeout));
  EXPECT_EQ(world.host(1).docker.containers.at("db-sw2").status, "running");
}

TEST_F(GaleraTest, KillsMemberWithoutQuorumOrConsulLeader) {
  bring_up();
  crash_other_members(world, "");
  const auto up = std::exchange(cluster.quorum.up, {});
  const std::string message = pass(0);
  EXPECT_THAT(message, WaitsWith(Reason::AwaitingGaleraQuorum));
  (void)pass(0, after(message, kIsolationTimeout));
  EXPECT_THAT(changes, Contains("kill MariaDB: it has neither quorum nor a Consul leader"));
  // A kill keeps the saved view, which the other two need if they only lost power.
  EXPECT_THAT(world.host(0).docker.changes, Contains("POST /containers/db-sw1/kill"));
  cluster.quorum.up = up;
}

/// Returns a gvwstate.dat with all three members.
std::string full_view(std::uint64_t number) {
  std::string text = saved_view(number);
  return text.insert(text.find("#vwend"), "member: 77aa 0\n");
}

const std::string kKillSurvivor =
    "kill MariaDB so that the cluster restarts from the highest seqno";

/// Makes sw1 the only running member of a view of all three.
void leave_sole_survivor(Networked& world) {
  crash_other_members(world, "1 6 5e11 10.77.0.11:3306 10.77.0.12:3306 10.77.0.13:3306");
  for (auto& host : world.cluster.hosts) host->files["/opt/mysql/data/gvwstate.dat"] = full_view(6);
}

TEST_F(GaleraTest, KillsSurvivorBeforeOthersRestart) {
  bring_up();
  leave_sole_survivor(world);
  EXPECT_THAT(run(1), WaitsWith(Reason::SavedViewPeersRunning, "sw1"));

  (void)pass(0);
  EXPECT_THAT(changes, Contains(kKillSurvivor));
  EXPECT_TRUE(world.host(0).has("/opt/mysql/data/gvwstate.dat"));
}

// A peer's closed port may only mean that it is receiving an SST.
TEST_F(GaleraTest, NonPrimaryJoinerIsNotTreatedAsSurvivor) {
  bring_up();
  leave_sole_survivor(world);
  cluster.galera.members.at("sw1").state = "Joining";
  EXPECT_THAT(pass(0), WaitsWith(Reason::TransferInterrupted));
}

// The peer may be running behind a partition, and the view cannot be restored without it.
TEST_F(GaleraTest, NeitherStopsNorStartsWhileViewPeerIsUnreachable) {
  bring_up();
  leave_sole_survivor(world);
  world.host(2).power_off();
  EXPECT_THAT(run(0), WaitsWith(Reason::AwaitingGaleraQuorum));

  world.host(0).docker.crash("db-sw1", 137);
  const std::string message = run(1);
  EXPECT_THAT(message, WaitsWith(Reason::SavedViewPeersUnreachable, "sw3"));
  EXPECT_EQ(pass(1, after(message, std::chrono::hours(1))), message);
}

// Connections pile up on a member without quorum.
TEST_F(GaleraTest, KillsSurvivorWithTooManyConnections) {
  bring_up();
  leave_sole_survivor(world);
  cluster.galera.members.at("sw1").full = true;
  (void)pass(0);
  EXPECT_THAT(changes, IsEmpty());

  world.host(0).database.notify(ServerState::NonPrimary);
  (void)pass(0);
  EXPECT_THAT(changes, Contains(kKillSurvivor));
}

// Otherwise it could wait for an outdated view, and keep the others from restoring theirs.
TEST_F(GaleraTest, IsolatedMemberRestartsOnlyWithConsulLeader) {
  bring_up();
  crash_other_members(world, "");
  world.host(0).files["/opt/mysql/data/gvwstate.dat"] = full_view(6);
  const auto up = std::exchange(cluster.quorum.up, {});
  const std::string message = pass(0);
  EXPECT_THAT(pass(0, after(message, kIsolationTimeout)), WaitsWith(Reason::AwaitingConsulLeader));
  EXPECT_NE(world.host(0).docker.containers.at("db-sw1").status, "running");

  cluster.quorum.up = up;
  (void)run(0);
  EXPECT_EQ(world.host(0).docker.containers.at("db-sw1").status, "running");
}

// The others evicted it during a slow recovery, then lost power. They now wait for it to stop.
TEST_F(GaleraTest, StopsMemberWaitingForOutdatedView) {
  bring_up();
  crash_other_members(world, "");
  world.host(0).files["/opt/mysql/data/gvwstate.dat"] = full_view(6);
  world.host(0).docker.crash("db-sw1", 137);
  world.host(0).database.socket_closed = true;
  (void)run(0);
  ASSERT_EQ(world.host(0).docker.containers.at("db-sw1").status, "running");

  const std::string later = "1 7 5e11 10.77.0.12:3306 10.77.0.13:3306";
  cluster.quorum.kv[std::string(kViewKey)] = later;
  cluster.quorum.serving.insert("10.77.0.13");
  (void)pass(0);
  EXPECT_EQ(world.host(0).docker.containers.at("db-sw1").status, "running");

  cluster.quorum.serving.clear();
  (void)pass(0);
  EXPECT_THAT(changes, Contains("stop MariaDB: it is waiting to restore an outdated view"));
  EXPECT_NE(world.host(0).docker.containers.at("db-sw1").status, "running");
}

// Galera restores a view only if no other member is connected.
TEST_F(GaleraTest, MemberOutsideLastViewStartsOnceOthersServe) {
  bring_up();
  crash_other_members(world, "1 7 5e11 10.77.0.12:3306 10.77.0.13:3306");
  world.host(0).docker.crash("db-sw1", 137);
  const std::string message = run(0);
  EXPECT_THAT(message, WaitsWith(Reason::AwaitingPrimary));
  EXPECT_FALSE(world.host(0).has("/opt/mysql/data/gvwstate.dat"));
  EXPECT_NE(world.host(0).docker.containers.at("db-sw1").status, "running");

  cluster.quorum.serving.insert("10.77.0.13");
  (void)pass(0, after(message, Duration(0)));
  EXPECT_EQ(world.host(0).docker.containers.at("db-sw1").status, "running");
}

// The evicted node's name has since been misspelled in skep.yaml.
TEST_F(GaleraTest, WaitsForEvictedMemberMissingFromConfig) {
  bring_up();
  crash_other_members(world, "1 7 5e11 10.77.0.12:3306 10.77.0.13:3306 -10.77.0.11:3306");
  world.host(1).files["/opt/mysql/data/gvwstate.dat"] = saved_view(7);
  contexts[1].spec.peers.erase(contexts[1].spec.peers.begin());
  EXPECT_THAT(run(1), WaitsWith(Reason::EvictedPeerRunning, "10.77.0.11"));
  EXPECT_NE(world.host(1).docker.containers.at("db-sw2").status, "running");
}

TEST_F(GaleraTest, JoinsServingMembersWithoutConsul) {
  bring_up();
  world.host(0).docker.crash("db-sw1", 137);
  world.host(0).files["/opt/mysql/data/gvwstate.dat"] = full_view(6);
  cluster.quorum.up.clear();
  contexts[0].others_serve = true;
  const std::string message = pass(0);
  EXPECT_THAT(message, WaitsWith(Reason::AwaitingEviction));
  (void)pass(0, after(message, kIsolationTimeout));
  EXPECT_THAT(changes, Contains(HasSubstr("discard the outdated saved view")));
  EXPECT_EQ(world.host(0).docker.containers.at("db-sw1").status, "running");
}

TEST_F(GaleraTest, WaitsForConsulLeaderBeforeRestoringView) {
  bring_up();
  crash_other_members(world, "1 7 5e11 10.77.0.12:3306 10.77.0.13:3306");
  world.host(0).docker.crash("db-sw1", 137);
  world.host(1).files["/opt/mysql/data/gvwstate.dat"] = saved_view(7);
  const auto up = std::exchange(cluster.quorum.up, {});
  EXPECT_THAT(run(1), WaitsWith(Reason::AwaitingConsulLeader));
  cluster.quorum.up = up;
  (void)run(1);
  EXPECT_EQ(world.host(1).docker.containers.at("db-sw2").status, "running");
}

class PublishViewTest : public testing::Test {
 protected:
  PublishViewTest() {
    facts.status = Status{.state = "Synced", .cluster_status = "Primary", .ready = true};
    facts.status->members.addresses = {"10.77.0.11:3306", "10.77.0.12:3306"};
    facts.view = {.self = "10.77.0.11:3306", .epoch = 1, .saved = SavedView{7, "5e11", 2}};
    facts.view.consul_available = true;
  }

  Facts facts;
};

TEST_F(PublishViewTest, PublishesBeforeChangesThatCanBlock) {
  ASSERT_FALSE(facts.config);  // Writing the configuration is pending too.
  const auto publication = decide(facts, {.spec = support::context_of(0).spec});
  ASSERT_TRUE(publication && std::holds_alternative<Change>(*publication));
  EXPECT_TRUE(std::get<Change>(*publication).publish_only);
  EXPECT_EQ(std::get<CallConsul>(std::get<Change>(*publication).effect).body,
            "1 7 5e11 10.77.0.11:3306 10.77.0.12:3306");

  // During a view change, the file and the SQL status disagree.
  facts.view.saved->members = 3;
  EXPECT_FALSE(publish_view(facts, {}));
}

TEST_F(PublishViewTest, ListsEvictedMembersUntilTheyRejoin) {
  facts.view.published = parse_view("1 6 5e11 10.77.0.11:3306 10.77.0.13:3306 -10.77.0.14:3306");
  EXPECT_EQ(std::get<CallConsul>(publish_view(facts, {})->effect).body,
            "1 7 5e11 10.77.0.11:3306 10.77.0.12:3306 -10.77.0.13:3306 -10.77.0.14:3306");
  facts.status->members.addresses.emplace_back("10.77.0.13:3306");
  facts.view.saved->members = 3;
  EXPECT_EQ(std::get<CallConsul>(publish_view(facts, {})->effect).body,
            "1 7 5e11 10.77.0.11:3306 10.77.0.12:3306 10.77.0.13:3306 -10.77.0.14:3306");
}

TEST_F(PublishViewTest, OverwritesOnlyAnImpossibleEpoch) {
  facts.view.published = parse_view("2 1 5e11 10.77.0.13:3306");
  EXPECT_FALSE(publish_view(facts, {.assigned = true}));
  facts.view.published->epoch = 999;
  EXPECT_FALSE(publish_view(facts, {.assigned = false}));
  EXPECT_TRUE(publish_view(facts, {.assigned = true}));
}

TEST_F(PublishViewTest, SavesViewLocallyUntilConsulHasLeader) {
  facts.view.consul_available = false;
  const auto local_write = publish_view(facts, {});
  ASSERT_TRUE(local_write);
  facts.view.pending = parse_view(std::get<ReplaceFile>(local_write->effect).text);
  EXPECT_FALSE(publish_view(facts, {}));

  facts.view.consul_available = true;
  facts.status.reset();
  const auto publication = publish_view(facts, {});
  ASSERT_TRUE(publication);
  EXPECT_EQ(std::get<CallConsul>(publication->effect).body, serialize(*facts.view.pending));
  facts.view.published = facts.view.pending;
  EXPECT_FALSE(publish_view(facts, {}));
}

// The member with the highest seqno died before another had its rows.
TEST_F(GaleraTest, DoesNotRestorePartialViewThatNeverServed) {
  bring_up();
  crash_other_members(world, "1 6 5e11 10.77.0.11:3306 10.77.0.12:3306 10.77.0.13:3306");
  world.host(1).files["/opt/mysql/data/gvwstate.dat"] = saved_view(7);
  EXPECT_THAT(run(1), WaitsWith(Reason::SavedViewNotServed));
  EXPECT_NE(world.host(1).docker.containers.at("db-sw2").status, "running");
  EXPECT_FALSE(found.restorable_view);
  EXPECT_EQ(found.last_view, (SavedView{7, "5e11", 2}));

  // A full view is restored, because no other node can have newer rows.
  world.host(1).files["/opt/mysql/data/gvwstate.dat"] =
      std::string(saved_view(7)).insert(saved_view(7).find("#vwend"), "member: 77aa 0\n");
  world.host(0).docker.crash("db-sw1", 137);
  EXPECT_THAT(pass(1),
              AllOf(Not(WaitsWith(Reason::SavedViewNotServed)), Not(HasSubstr("a Primary"))));
  EXPECT_EQ(world.host(1).docker.containers.at("db-sw2").status, "running");
}

TEST_F(GaleraTest, ViewIsPartialEvenIfMissingNodeLeftConfig) {
  bring_up();
  crash_other_members(world,
                      "1 6 5e11 10.77.0.11:3306 10.77.0.12:3306 10.77.0.13:3306 10.77.0.14:3306");
  world.host(1).files["/opt/mysql/data/gvwstate.dat"] =
      std::string(saved_view(7)).insert(saved_view(7).find("#vwend"), "member: 77aa 0\n");
  EXPECT_THAT(run(1), WaitsWith(Reason::SavedViewNotServed));
  EXPECT_NE(world.host(1).docker.containers.at("db-sw2").status, "running");
}

TEST_F(GaleraTest, MemberWithUnservedViewJoinsOnceNewerViewIsPublished) {
  bring_up();
  crash_other_members(world, "1 6 5e11 10.77.0.11:3306 10.77.0.12:3306 10.77.0.13:3306");
  world.host(1).files["/opt/mysql/data/gvwstate.dat"] = saved_view(7);
  // A registration in Consul is not enough: it may be left from an evicted member.
  cluster.quorum.serving.insert("10.77.0.13");
  EXPECT_THAT(run(1), WaitsWith(Reason::SavedViewNotServed));
  cluster.quorum.kv[std::string(kViewKey)] = "1 8 5e11 10.77.0.13:3306";
  (void)run(1);
  EXPECT_EQ(world.host(1).docker.containers.at("db-sw2").status, "running");
}

TEST(LastViewTest, ViewOfEarlierEpochIsOutdatedDespiteHigherNumber) {
  LastView view{
      .self = "10.0.0.1:1", .epoch = 3, .started_epoch = 1, .saved = SavedView{13, "5e11", 2}};
  view.published = parse_view("3 2 77aa 10.0.0.2:1 10.0.0.3:1");
  EXPECT_TRUE(view.is_evicted());
  // If the saved view is known to be from this epoch, the published one is older.
  view.pending = parse_view("3 13 5e11 10.0.0.1:1 10.0.0.2:1");
  EXPECT_FALSE(view.is_evicted());
  view.pending.reset();
  view.started_epoch = 3;
  EXPECT_FALSE(view.is_evicted());
  view.published = parse_view("3 14 5e11 10.0.0.2:1 10.0.0.3:1");
  EXPECT_TRUE(view.is_evicted());
}

TEST(LastViewTest, SerializationRoundTrips) {
  const View view{.epoch = 3,
                  .number = 12,
                  .uuid = "5e11",
                  .addresses = {"10.77.0.11:3306", "10.77.0.12:3306"},
                  .evicted = {"10.77.0.13:3306"}};
  EXPECT_EQ(parse_view(serialize(view)), view);
  EXPECT_TRUE((View{.epoch = 4, .number = 1}.is_after(view)));
  EXPECT_FALSE(view.is_after(view));
  for (const char* text : {"", "3", "3 12", "3 12 5e11", "x 12 5e11 10.0.0.1:1",
                           "3 12 5e11 -10.0.0.1:1", "[{\"Key\": 1}]"}) {
    EXPECT_FALSE(parse_view(text)) << text;
  }
}

TEST(LastViewTest, RejectsAddressesThatNoMemberCanHave) {
  for (const std::string address : {"example.com:3306", "169.254.169.254:80", "127.0.0.1:3306",
                                    "10.0.0.2", "10.0.0.2:70000", "-$(id):1"})
    EXPECT_FALSE(parse_view("3 12 5e11 10.0.0.1:3306 " + address)) << address;
}

TEST(LastViewTest, RejectsTruncatedSavedView) {
  const std::string text = saved_view(12);
  EXPECT_EQ(parse_saved_view(text), (SavedView{.number = 12, .uuid = "5e11", .members = 2}));
  for (std::size_t end = 0; end + 1 < text.size(); ++end) {
    EXPECT_FALSE(parse_saved_view(text.substr(0, end))) << text.substr(0, end);
  }
}

TEST_F(GaleraTest, ExplainsKillAndRestartsAfterEviction) {
  bring_up();
  cluster.quorum.kv[std::string(kViewKey)] = "1 3 5e11 10.77.0.11:3306 10.77.0.12:3306";
  world.host(1).files["/opt/mysql/data/gvwstate.dat"] = saved_view(3);
  world.host(1).docker.crash("db-sw2", 137);
  EXPECT_THAT(run(1), WaitsWith(Reason::AwaitingEviction, "MariaDB was killed (signal 9)"));
  cluster.quorum.kv[std::string(kViewKey)] = "1 4 5e11 10.77.0.11:3306";
  pass(1);
  EXPECT_THAT(changes, Contains("start db-sw2"));
}

// This happens if the other agents cannot log in to their members.
TEST_F(GaleraTest, DiscardsViewIfServingMembersPublishNone) {
  bring_up();
  world.host(1).files["/opt/mysql/data/gvwstate.dat"] = full_view(3);
  world.host(1).docker.crash("db-sw2", 137);
  const std::string message = run(1);
  (void)pass(1, after(message, kIsolationTimeout));
  EXPECT_THAT(changes, ElementsAre(HasSubstr("discard the outdated saved view"), "start db-sw2"));
}

TEST_F(GaleraTest, DoesNotWaitForEvictedMachineThatWasRemoved) {
  bring_up();
  cluster.quorum.kv[std::string(kViewKey)] = "1 6 5e11 10.77.0.11:3306 -10.77.0.19:3306";
  protocol::NodeSpec& spec = contexts[0].spec;
  const auto awaited_peers = [&] {
    std::vector<EffectResult> results;
    for (const Effect& probe : probes(spec)) results.push_back(world.execute(probe));
    for (const Effect& probe : follow_up_probes(spec, results))
      results.push_back(world.execute(probe));
    return read(spec, results).value().view.published.value().evicted;
  };
  EXPECT_THAT(awaited_peers(), ElementsAre("10.77.0.19:3306"));
  spec.removed_peers = {{.node = NodeId("sw9"), .private_address = "10.77.0.19"}};
  EXPECT_THAT(awaited_peers(), IsEmpty());
}

}  // namespace galera_test
}  // namespace skep::agent::galera
