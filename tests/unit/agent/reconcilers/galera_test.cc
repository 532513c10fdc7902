#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "agent/reconcilers/galera/member/decide.h"
#include "agent/reconcilers/galera/member/reconciler.h"
#include "tests/support/cut_everywhere.h"
#include "tests/unit/agent/reconcilers/cluster_host.h"

namespace skep::agent::galera {
namespace galera_test {

using protocol::SeedKind;
using support::ClusterHost;
using support::FakeCluster;
using testing::AllOf;
using testing::Contains;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;

const std::string kToken = "/opt/mysql/control/token";
const std::string kCache = "/opt/mysql/data/galera.cache";
const std::string kForeign = "11111111-7b1e-11f0-9d55-0242ac110002";

/// All three on the overlay, nothing seeded.
struct Networked {
  FakeCluster cluster;
  std::vector<Context> contexts;

  Networked() {
    cluster.swarm.cluster = "swarm1";
    cluster.swarm.networks["mariadb"] = {.id = "n", .subnet = "10.78.0.0/24", .addresses = {}};
    cluster.quorum.looks_until_leader = 0;
    for (std::size_t i = 0; i < 3; ++i) {
      ClusterHost& host = *cluster.hosts[i];
      host.docker.start_engine("");
      host.docker.swarm_state = "active";
      host.docker.swarm_cluster = "swarm1";
      host.docker.node_id = "node-" + host.node;
      cluster.swarm.members["node-" + host.node] = {.name = host.node, .address = host.address};
      host.consul.start("consul", {});
      contexts.push_back(support::context_of(i));
      promise(i, 1);
      contexts[i].spec.galera.seeder = NodeId("sw1");
      contexts[i].spec.galera.seed = i == 0 ? SeedKind::Empty : SeedKind::None;
      contexts[i].spec.galera.fresh = true;
    }
  }
  void promise(std::size_t index, Epoch epoch) {
    contexts[index].spec.galera.epoch = epoch;
    contexts[index].kept.epoch = epoch;
  }
  void pin() {
    for (auto& context : contexts) {
      context.spec.galera.state_uuid = cluster.galera.members.at("sw1").uuid;
    }
  }
  ClusterHost& host(std::size_t index = 0) { return *cluster.hosts[index]; }
  Answer carry_out(const Effect& effect) { return host().carry_out(effect); }
  void cut_during(const Effect& effect) { host().cut_during(effect); }
  void power_cut() {
    host().power_cut();
    host().consul.start("consul", {});
  }
  void wait(Duration time) { host().wait(time); }
};

class GaleraTest : public testing::Test {
 protected:
  Networked world;
  FakeCluster& cluster = world.cluster;
  std::vector<Context>& contexts = world.contexts;

  Found found;
  std::vector<std::string> changes;
  std::vector<std::string> posted;  // paths, to the engine
  bool answers_sql = true;

  /// One pass: "" when proved, else its words.
  std::string pass(std::size_t index, const Waited& waited = {}) {
    const GaleraRoom room(contexts[index]);
    Runner runner(room, waited);
    while (auto effect = runner.next()) {
      const auto* call = std::get_if<CallDocker>(&*effect);
      if (call != nullptr && call->method == "POST") posted.push_back(call->path);
      const bool hangs = !answers_sql && std::holds_alternative<RunSql>(*effect);
      runner.answered(hangs ? Answer(Error{Code::TimedOut, "no answer in time"})
                            : world.host(index).carry_out(*effect));
    }
    found = runner.found();
    changes = runner.changes();
    if (!*runner.ended()) return "error: " + runner.ended()->error().message;
    const auto* wait = std::get_if<Wait>(&**runner.ended());
    return wait == nullptr ? "" : wait->words;
  }
  std::string run(std::size_t index) {
    std::string words;
    for (int i = 0; i < 40; ++i) {
      words = pass(index);
      if (words.empty()) break;
      world.host(index).wait(Duration(1'000));
    }
    return words;
  }
  void stand() {
    ASSERT_EQ(run(0), "");
    world.pin();
    ASSERT_EQ(run(1), "");
    ASSERT_EQ(run(2), "");
    ASSERT_EQ(run(0), "");
  }
  void disconnect_over_damage(std::size_t index) {
    cluster.galera.members.at(world.host(index).node).disconnected = true;
    world.host(index)
        .docker.containers.at(container(index))
        .log.emplace_back(
            "[ERROR] WSREP: Writeset deserialization failed: Writeset checksum failed");
  }
  /// The second member, in its present run.
  void says(const std::string& line) {
    auto& log = world.host(1).docker.containers.at("db-sw2").log;
    log.push_back(log.back().substr(0, log.back().find(' ')) + " [Note] WSREP: " + line);
  }
  std::string container(std::size_t index) { return "db-" + world.host(index).node; }
};

TEST_F(GaleraTest, OneSeedsByTokenAndTheOthersJoin) {
  stand();
  EXPECT_THAT(world.host(0).database.tokens, ElementsAre("seed-empty 1"));
  EXPECT_THAT(world.host(1).database.tokens, ElementsAre("join-rsync 1"));
  EXPECT_EQ(cluster.galera.seeds, 1);
  EXPECT_EQ(cluster.galera.primary().size(), 3U);
  EXPECT_FALSE(cluster.galera.two_primaries);
}

/// The start program of sw1 is held up before it reads anything.
struct HeldUp : fakes::FakeProgram {
  Start start(const std::string&, const std::vector<std::string>&) override { return {}; }
  int end(const std::string&, fakes::Ending) override { return 0; }
};

TEST_F(GaleraTest, ASeederThatHasNotTakenItsTokenYetIsLeftToDoSo) {
  HeldUp held_up;
  world.host(0).docker.program("db-", held_up);

  EXPECT_EQ(pass(0), "the member takes its token");
  EXPECT_TRUE(world.host(0).has(kToken));
  EXPECT_THAT(world.host(0).docker.changes, Not(Contains(HasSubstr("/stop"))));

  world.host(0).wait(Duration(30'000));
  pass(0);
  EXPECT_THAT(world.host(0).docker.changes, Contains(HasSubstr("/stop")));
}

TEST_F(GaleraTest, AServingMemberIsKnownToConsulAndHandsOnByMariabackup) {
  stand();
  EXPECT_THAT(world.host(1).consul.services.at("mariadb"), HasSubstr("10.77.0.12"));
  EXPECT_EQ(cluster.galera.members.at("sw2").transfer_method, "mariabackup");
}

TEST_F(GaleraTest, TheFirstSeedIsConfirmedOnceItsStateIsPinned) {
  ASSERT_EQ(run(0), "");
  EXPECT_TRUE(world.host(0).has("/opt/mysql/control/seeding"));
  world.pin();
  ASSERT_EQ(run(0), "");
  EXPECT_FALSE(world.host(0).has("/opt/mysql/control/seeding"));
}

TEST_F(GaleraTest, WithoutTheCoordinatorsWordInThisLifeThereIsNoToken) {
  contexts[0].assigned = false;
  EXPECT_EQ(pass(0), "the coordinator's own word to seed epoch 1");
  EXPECT_FALSE(world.host(0).has(kToken));
  EXPECT_EQ(cluster.galera.seeds, 0);
}

TEST_F(GaleraTest, WithoutThePromiseThereIsNoToken) {
  contexts[0].kept.epoch = 0;
  EXPECT_EQ(pass(0), "this node's promise of epoch 1");
  EXPECT_FALSE(world.host(0).has(kToken));
}

TEST_F(GaleraTest, AStaleTokenIsRemovedBeforeAnyStart) {
  stand();
  world.host(1).docker.crash("db-sw2", 137);
  world.host(1).files[kToken] = "seed-empty 9\n";
  ASSERT_EQ(run(1), "");
  EXPECT_FALSE(world.host(1).has(kToken));
  EXPECT_EQ(cluster.galera.seeds, 1);
  EXPECT_THAT(world.host(1).database.tokens, ElementsAre("join-rsync 1"));
}

TEST_F(GaleraTest, AStaleTokenIsRemovedWhileTheSeedIsHeldBack) {
  contexts[0].assigned = false;
  world.host(0).files[kToken] = "seed-empty 1\n";
  pass(0);
  EXPECT_FALSE(world.host(0).has(kToken));
}

TEST_F(GaleraTest, ALowerEpochIsRefused) {
  stand();
  contexts[0].kept.epoch = 3;
  EXPECT_EQ(pass(0), "error: galera: epoch 1 is below epoch 3, which this node promised or began");
  contexts[0].kept.epoch = 1;
  world.host(0).files["/opt/mysql/control/epoch"] = "5\n";
  EXPECT_THAT(pass(0), HasSubstr("is below epoch 5"));
}

TEST_F(GaleraTest, DataOfAnotherHistoryIsRefusedAndNotTouched) {
  stand();
  world.host(1).docker.crash("db-sw2", 137);
  const auto before = world.host(1).files;
  contexts[1].spec.galera.state_uuid = kForeign;
  EXPECT_THAT(pass(1), HasSubstr("another history; nothing was touched"));
  EXPECT_EQ(world.host(1).files, before);
}

TEST_F(GaleraTest, TheStartProgramOfEachIsToldThePinnedHistory) {
  stand();
  for (std::size_t i = 0; i < contexts.size(); ++i) {
    const auto& spec = contexts[i].spec;
    ASSERT_NE(spec.galera.state_uuid, "");
    EXPECT_EQ(world.host(i).files.at(database::control_folder(spec) + "/history"),
              spec.galera.state_uuid + "\n");
  }
}

TEST_F(GaleraTest, AMemberInAWrongStateIsRefused) {
  stand();
  for (auto& member : cluster.galera.members) member.second.uuid = kForeign;
  EXPECT_THAT(pass(1), AllOf(HasSubstr("two clusters of one name"),
                             HasSubstr("skep ssh sw2 -- docker stop db-sw2\n"),
                             HasSubstr("first so on every node that says this")));
}

TEST_F(GaleraTest, AMemberBelowTheRecordIsNotTakenForServing) {
  stand();
  contexts[1].kept.highest_seqno = 1000;
  EXPECT_THAT(pass(1), HasSubstr("below 1000 on record"));
}

TEST_F(GaleraTest, AMemberWhoseAppliersHaveEndedIsStartedAgain) {
  stand();
  cluster.galera.members.at("sw2").state = "Joined";
  auto& log = world.host(1).docker.containers.at("db-sw2").log;
  log.emplace_back("WSREP: Applier thread exiting ret: 0 thd: 2");
  EXPECT_THAT(pass(1), HasSubstr("the member is Joined")) << "one fewer was wanted";
  log.emplace_back("WSREP: Applier thread exiting ret: 6 thd: 1");
  (void)pass(1);
  EXPECT_THAT(changes, Contains("stop the member, which applies nothing any more"));
  // Seen: its shutdown never ends, and the cluster was one short for all of the usual 300 s.
  EXPECT_THAT(posted, Contains("/containers/db-sw2/stop?t=10"));
}

TEST_F(GaleraTest, AppliersThatHaveEndedCountThoughTheLogHasBuriedThatAndAShutdownHasBegun) {
  stand();
  cluster.galera.members.at("sw2").state = "Joining";
  auto& log = world.host(1).docker.containers.at("db-sw2").log;
  log.resize(log.size() + 400, log.back().substr(0, log.back().find(' ')) + " Aborted connection");
  contexts[1].intake.read("WSREP: Applier thread exiting ret: 6 thd: 1");
  contexts[1].intake.read("mariadbd (initiated by: unknown): Normal shutdown");
  (void)pass(1);
  EXPECT_THAT(posted, Contains("/containers/db-sw2/stop?t=10"));
}

TEST_F(GaleraTest, AJoinerThatLeftItsGroupOverADamagedCacheBeginsAgainWithoutThat) {
  stand();
  world.host(1).files[kCache] = "torn";
  EXPECT_EQ(pass(1), "");
  ASSERT_TRUE(world.host(1).files.contains(kCache)) << "nothing is known against it yet";

  disconnect_over_damage(1);
  (void)pass(1);
  EXPECT_FALSE(world.host(1).files.contains(kCache));
  EXPECT_THAT(posted, Contains("/containers/db-sw2/stop?t=10"));
  EXPECT_EQ(run(1), "");
}

TEST_F(GaleraTest, AMemberThatRefusesTheAgentIsStartedAgainOnceItsLogSaysThatItHasLeft) {
  stand();
  cluster.galera.members.at("sw2").locked_out = true;
  says("Applier thread exiting ret: 6 thd: 1");
  (void)pass(1);
  EXPECT_THAT(changes, Not(Contains(HasSubstr("stop the member")))) << "it may serve";

  says("Received NON-PRIMARY.");
  (void)pass(1);
  EXPECT_THAT(changes, Contains("stop the member, which applies nothing any more"));
}

TEST_F(GaleraTest, AMemberThatLostAnApplierIsNotStoppedForAnAnswerThatIsLate) {
  stand();
  says("Applier thread exiting ret: 6 thd: 1");
  answers_sql = false;
  (void)pass(1);
  EXPECT_THAT(changes, Not(Contains(HasSubstr("stop the member"))));
}

TEST_F(GaleraTest, AMemberThatEndedOverADamagedCacheIsNotStartedWithIt) {
  stand();
  world.host(1).files[kCache] = "torn";
  disconnect_over_damage(1);
  world.host(1).docker.crash("db-sw2", 134);
  EXPECT_EQ(run(1), "");
  EXPECT_FALSE(world.host(1).files.contains(kCache));
}

TEST_F(GaleraTest, DamageThatADonorSentIsToldWithItsRemedyAndAskedForAgainLater) {
  stand();
  world.host(1).docker.containers.at("db-sw2").log.emplace_back(
      "WSREP: Skipped GCache ring buffer recovery: could not determine history UUID.");
  disconnect_over_damage(1);
  const std::string words = pass(1);
  EXPECT_THAT(words, AllOf(HasSubstr("on the donor"), HasSubstr("remove " + kCache)));
  EXPECT_THAT(changes, Not(Contains(HasSubstr("stop the member"))));
  (void)pass(1, {.words = words, .time = Duration(60'000)});
  EXPECT_THAT(changes, Contains("stop the member, which applies nothing any more"));
}

TEST_F(GaleraTest, AppliersThatEndWithAShutdownAreNoReasonToCutItShort) {
  stand();
  cluster.galera.members.at("sw2").state = "Joined";
  auto& log = world.host(1).docker.containers.at("db-sw2").log;
  log.emplace_back("mariadbd (initiated by: unknown): Normal shutdown");
  log.emplace_back("WSREP: Applier thread exiting ret: 6 thd: 1");
  (void)pass(1);
  EXPECT_THAT(changes, Not(Contains(HasSubstr("stop the member"))));
}

// Seen: both others lost their power while it took in their rows.
TEST_F(GaleraTest, AJoinerToWhichNoMoreComesSinceItsGroupHadNoMajorityIsEnded) {
  stand();
  cluster.galera.members.at("sw2").state = "Joining";
  const Duration long_ago{600'000};
  const std::string ends = "end the member, to which no more comes since its group had no majority";
  const auto is_left = [&](const std::string& words) {
    (void)pass(1, {.words = words, .time = long_ago});
    EXPECT_THAT(changes, Not(Contains(ends)));
  };
  says("Received NON-PRIMARY.");
  says("State transfer required: ");
  says("Receiving IST: 12 writesets, seqnos 1-12");
  is_left(pass(1));  // what was before is no matter

  says("Received NON-PRIMARY.");
  const std::string alone = pass(1);
  EXPECT_THAT(alone, HasSubstr("takes what it missed from a donor (IST), at "));
  (void)pass(1, {.words = alone, .time = long_ago});
  EXPECT_THAT(changes, Contains(ends));
}

// Seen: its IST failed and it hung, while the dials of the others filled its log.
TEST_F(GaleraTest, AJoinerThatIsCutOffIsEndedThoughItsLogHasBuriedThat) {
  stand();
  auto& log = world.host(1).docker.containers.at("db-sw2").log;
  log.resize(log.size() + 400, log.back().substr(0, log.back().find(' ')) + " Aborted connection");
  contexts[1].intake.read("State transfer required: ");
  contexts[1].intake.read("Received NON-PRIMARY.");
  EXPECT_EQ(pass(1), "") << "one that serves is not doubted for lines that come late";

  cluster.galera.members.at("sw2").state = "Joining";
  const std::string alone = pass(1);
  EXPECT_THAT(alone, HasSubstr("it is on its way, at "));
  (void)pass(1, {.words = alone, .time = Duration(600'000)});
  EXPECT_THAT(changes, Contains(HasSubstr("end the member, to which no more comes")));
}

// It applies them, however long that takes: nobody else may have them any more.
TEST_F(GaleraTest, AJoinerThatHasReceivedAllIsLeftToApplyIt) {
  stand();
  cluster.galera.members.at("sw2").state = "Joined";
  auto& log = world.host(1).docker.containers.at("db-sw2").log;
  const std::string time = log.back().substr(0, log.back().find(' '));
  for (const char* line : {"State transfer required: ", "IST received: 6f1d:25"}) {
    log.push_back(time + " [Note] WSREP: " + line);
  }
  log.push_back(time + " [Note] WSREP: Received NON-PRIMARY.");
  (void)pass(1, {.words = pass(1), .time = Duration(600'000)});
  EXPECT_THAT(changes, IsEmpty());
}

TEST_F(GaleraTest, ACrashedMemberIsStartedAgainAndNeverSeeds) {
  stand();
  world.host(0).docker.crash("db-sw1", 139);
  ASSERT_EQ(run(0), "");
  EXPECT_THAT(world.host(0).database.tokens, ElementsAre("seed-empty 1"));
  EXPECT_EQ(cluster.galera.seeds, 1);
}

TEST_F(GaleraTest, AMemberThatWasAheadOfItsGroupIsNotOverwrittenByACopy) {
  stand();
  world.host(1).docker.crash("db-sw2", 134);
  auto& log = world.host(1).docker.containers.at("db-sw2").log;
  log.push_back(log.back().substr(0, log.back().find(' ')) +
                " [ERROR] WSREP: group_post_state_exchange():453: Reversing history: 26 -> 25");
  const auto before = world.host(1).files;
  EXPECT_THAT(run(1), HasSubstr("transactions that its group does not have"));
  EXPECT_EQ(world.host(1).files, before);
  // A person has put the data aside.
  std::erase_if(world.host(1).files,
                [](const auto& file) { return file.first.starts_with("/opt/mysql/data/"); });
  EXPECT_EQ(run(1), "");
}

TEST_F(GaleraTest, AJoinerThatWasOnlySentMoreThanItsGroupKeptStartsAgain) {
  stand();
  world.host(1).docker.crash("db-sw2", 137);
  says("Receiving IST: 4 writesets, seqnos 17-20");
  says("Reversing history: 26 -> 25");
  EXPECT_EQ(run(1), "");
}

TEST_F(GaleraTest, ADatabaseWithoutASavedStateIsNotOverwrittenByACopy) {
  stand();
  world.host(1).docker.crash("db-sw2", 137);
  auto& files = world.host(1).files;
  files.erase("/opt/mysql/data/grastate.dat");
  files["/opt/mysql/data/ibdata1"] = "somebody's backup";
  const auto before = files;
  EXPECT_THAT(run(1), HasSubstr("a database without grastate.dat"));
  EXPECT_EQ(files, before);
  // What a cut transfer leaves is nobody's.
  files["/opt/mysql/data/sst_in_progress"] = "";
  EXPECT_EQ(run(1), "");
}

// Its log, which alone tells it, goes with the container.
TEST_F(GaleraTest, NorIsItAfterADown) {
  stand();
  world.host(1).docker.crash("db-sw2", 134);
  auto& log = world.host(1).docker.containers.at("db-sw2").log;
  log.push_back(log.back().substr(0, log.back().find(' ')) +
                " [ERROR] WSREP: group_post_state_exchange():453: Reversing history: 26 -> 25");
  world.host(1).files["/opt/mysql/data/grastate.dat"] =
      "uuid:    " + std::string(database::kNobody) + "\nseqno:   -1\n";
  contexts[1].spec.down = true;
  ASSERT_EQ(run(1), "");
  ASSERT_THAT(world.host(1).docker.containers, IsEmpty());
  contexts[1].spec.down = false;
  EXPECT_THAT(run(1), HasSubstr("transactions that its group does not have"));
  EXPECT_EQ(world.host(1).files.at("/opt/mysql/data/skep-ahead"), "26 25\n");
}

TEST_F(GaleraTest, WhoseDataAreOfAnotherBranchGivesThemUpOnceInAnEpoch) {
  stand();
  world.host(1).docker.crash("db-sw2", 134);
  world.promise(1, 2);
  contexts[1].spec.galera.seed = SeedKind::None;
  contexts[1].spec.galera.anew = true;
  (void)pass(1);
  EXPECT_THAT(world.host(1).database.tokens, Contains("join-anew 2"));
}

TEST_F(GaleraTest, ABackupThatCouldNotBePutAsideIsRefusedUntilAPersonMovesIt) {
  stand();
  world.host(1).docker.crash("db-sw2", 66);
  auto& files = world.host(1).files;
  files.erase("/opt/mysql/data/grastate.dat");
  files["/opt/mysql/data/ibdata1"] = "somebody's backup";
  world.promise(1, 2);
  contexts[1].spec.galera.seed = SeedKind::None;
  contexts[1].spec.galera.anew = true;
  EXPECT_THAT(run(1), HasSubstr("move /opt/mysql/data elsewhere"));
  std::erase_if(files, [](const auto& file) { return file.first.starts_with("/opt/mysql/data/"); });
  (void)pass(1);
  EXPECT_THAT(world.host(1).database.tokens, Contains("join-anew 2"));
}

TEST_F(GaleraTest, AContainerOfAnOlderAgentIsMadeAnewBeforeItGivesItsDataUp) {
  stand();
  auto& containers = world.host(1).docker.containers;
  const std::string label(database::kVolumeLabel);
  containers.at("db-sw2").labels.erase(label);
  world.host(1).docker.crash("db-sw2", 134);
  world.promise(1, 2);
  contexts[1].spec.galera.seed = SeedKind::None;
  contexts[1].spec.galera.anew = true;
  (void)pass(1);
  EXPECT_TRUE(containers.at("db-sw2").labels.contains(label));
  EXPECT_THAT(world.host(1).database.tokens, Contains("join-anew 2"));
}

/// As mariadbd writes it, of a view of two.
std::string saved_view(std::uint64_t number) {
  return "my_uuid: 3c97\n#vwbeg\nview_id: 3 5e11 " + std::to_string(number) +
         "\nbootstrap: 0\nmember: 3c97 0\nmember: 5e11 0\n#vwend\n";
}

/// The others of the last view have ended; sw1 was last in view 6.
void leave_behind(Networked& world, const std::string& told) {
  world.cluster.quorum.kept[std::string(kViewKey)] = told;
  for (const std::size_t other : {1U, 2U}) {
    world.host(other).docker.crash("db-" + world.host(other).node, 137);
  }
  world.cluster.quorum.serving.clear();
  world.host(0).files["/opt/mysql/data/gvwstate.dat"] = saved_view(6);
}

TEST_F(GaleraTest, AMemberThatTheGroupWentOnWithoutIsEndedBeforeTheOthersComeBack) {
  stand();
  leave_behind(world, "1 7 5e11 10.77.0.12:3306 10.77.0.13:3306");
  (void)pass(0);
  EXPECT_THAT(changes, Contains("end the member, which the group went on without"));
  EXPECT_THAT(changes, Contains("forget its last view, after which the group went on"));
  EXPECT_FALSE(world.host(0).has("/opt/mysql/data/gvwstate.dat"));
  EXPECT_TRUE(world.host(0).has("/opt/mysql/data/grastate.dat"));
}

TEST_F(GaleraTest, SoIsOneThatRefusesTheAgentAndSaysOnlyInItsLogThatItIsApart) {
  stand();
  leave_behind(world, "1 7 5e11 10.77.0.12:3306 10.77.0.13:3306");
  cluster.galera.members.at("sw1").locked_out = true;
  world.host(0).docker.containers.at("db-sw1").log.emplace_back("WSREP: Received NON-PRIMARY.");
  (void)pass(0);
  EXPECT_THAT(changes, Contains("end the member, which the group went on without"));
}

TEST_F(GaleraTest, SuchAOneEndsTooWhereItDoesNotHearConsulsLeader) {
  stand();
  leave_behind(world, "");
  cluster.galera.members.at("sw1").locked_out = true;
  world.host(0).docker.containers.at("db-sw1").log.emplace_back("WSREP: Received NON-PRIMARY.");
  cluster.quorum.up.clear();
  const std::string words = pass(0);
  EXPECT_THAT(words, HasSubstr("non-Primary, by its log"));
  (void)pass(0, {.words = words, .time = kAlone});
  EXPECT_THAT(world.host(0).docker.changes, Contains("POST /containers/db-sw1/kill"));
}

TEST_F(GaleraTest, AMemberOfTheLastViewIsLeftToWaitForTheOthers) {
  stand();
  // It is in it; nobody told of its own yet, which is later; that one is of another seed.
  for (const char* told : {"1 7 5e11 10.77.0.11:3306 10.77.0.12:3306", "1 5 5e11 10.77.0.12:3306",
                           "1 6 5e11 10.77.0.12:3306", "0 9 5e11 10.77.0.12:3306"}) {
    SCOPED_TRACE(told);
    leave_behind(world, told);
    world.host(2).on = false;
    EXPECT_THAT(pass(0), HasSubstr("non-Primary"));
    EXPECT_EQ(world.host(0).docker.containers.at("db-sw1").status, "running");
    EXPECT_TRUE(world.host(0).has("/opt/mysql/data/gvwstate.dat"));
  }
}

// What it saves from then on counts by its number: two may have told Consul of a view before it.
TEST_F(GaleraTest, WhoJoinsAfterASeedForgetsItsFormerViewAndNotesTheEpoch) {
  stand();
  contexts[1].spec.galera.epoch = 2;
  cluster.quorum.kept[std::string(kViewKey)] = "2 2 77aa 10.77.0.11:3306 10.77.0.13:3306";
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

TEST_F(GaleraTest, WhileAPrimaryServesNobodyIsEnded) {
  stand();
  leave_behind(world, "1 7 5e11 10.77.0.12:3306 10.77.0.13:3306");
  cluster.quorum.serving.insert("10.77.0.13");
  EXPECT_THAT(pass(0), HasSubstr("non-Primary"));
  EXPECT_EQ(world.host(0).docker.containers.at("db-sw1").status, "running");
}

TEST_F(GaleraTest, WhoWasInTheLastViewBeginsAgainOnceThatOneHasEnded) {
  stand();
  leave_behind(world, "1 7 5e11 10.77.0.12:3306 10.77.0.13:3306");
  world.host(1).files["/opt/mysql/data/gvwstate.dat"] = saved_view(7);
  EXPECT_THAT(run(1), HasSubstr("the end of the database on sw1: the group went on without it"));
  EXPECT_NE(world.host(1).docker.containers.at("db-sw2").status, "running");

  world.host(0).docker.crash("db-sw1", 137);
  (void)run(1);
  EXPECT_EQ(world.host(1).docker.containers.at("db-sw2").status, "running");
}

// Parted from the others, it ends by itself meanwhile.
TEST_F(GaleraTest, ASilentOneIsGivenTheTimeToEnd) {
  stand();
  leave_behind(world, "1 7 5e11 10.77.0.12:3306 10.77.0.13:3306");
  world.host(1).files["/opt/mysql/data/gvwstate.dat"] = saved_view(7);
  world.host(0).power_off();
  const std::string words = run(1);
  EXPECT_THAT(words, HasSubstr("It is silent"));
  EXPECT_NE(world.host(1).docker.containers.at("db-sw2").status, "running");
  (void)pass(1, {.words = words, .time = kEndsWhenAlone});
  EXPECT_EQ(world.host(1).docker.containers.at("db-sw2").status, "running");
}

TEST_F(GaleraTest, AMemberThatHearsNeitherAMajorityNorConsulsLeaderEnds) {
  stand();
  leave_behind(world, "");
  const auto up = std::exchange(cluster.quorum.up, {});
  const std::string words = pass(0);
  EXPECT_THAT(words, HasSubstr("non-Primary"));
  (void)pass(0, {.words = words, .time = kAlone});
  EXPECT_THAT(changes,
              Contains("end the member, which hears neither a majority nor Consul's leader"));
  // Two of three may have lost their power: the last view comes back only as a whole.
  EXPECT_THAT(world.host(0).docker.changes, Contains("POST /containers/db-sw1/kill"));
  cluster.quorum.up = up;
}

/// The last view was of all three.
std::string whole_view(std::uint64_t number) {
  std::string text = saved_view(number);
  return text.insert(text.find("#vwend"), "member: 77aa 0\n");
}

const std::string kEndsWithItsView =
    "end the member, so that its group begins again from the highest position";

/// sw1 has outlived the others in a view of all.
void outlive(Networked& world) {
  leave_behind(world, "1 6 5e11 10.77.0.11:3306 10.77.0.12:3306 10.77.0.13:3306");
  for (auto& host : world.cluster.hosts)
    host->files["/opt/mysql/data/gvwstate.dat"] = whole_view(6);
}

TEST_F(GaleraTest, WhoOutlivesItsViewEndsBeforeAnyOfThatBeginsAgain) {
  stand();
  outlive(world);
  EXPECT_THAT(run(1), HasSubstr("the end of the database on sw1, which outlived its group"));

  (void)pass(0);
  EXPECT_THAT(changes, Contains(kEndsWithItsView));
  EXPECT_TRUE(world.host(0).has("/opt/mysql/data/gvwstate.dat"));
}

// Another joiner's port is closed for as long as its whole copy lasts.
TEST_F(GaleraTest, AJoinerThatSaysNonPrimaryHasOutlivedNothing) {
  stand();
  outlive(world);
  cluster.galera.members.at("sw1").state = "Joining";
  EXPECT_THAT(pass(0), HasSubstr("the member is Joining"));
}

// Behind a broken link it may have outlived that view; and without it none forms.
TEST_F(GaleraTest, NobodyEndsOrBeginsWhileOneOfTheViewIsSilent) {
  stand();
  outlive(world);
  world.host(2).power_off();
  EXPECT_THAT(run(0), HasSubstr("non-Primary"));

  world.host(0).docker.crash("db-sw1", 137);
  const std::string words = run(1);
  EXPECT_THAT(words, HasSubstr("no answer from sw3"));
  EXPECT_EQ(pass(1, {.words = words, .time = std::chrono::hours(1)}), words);
}

// Clients pile up on a member that serves none of them.
TEST_F(GaleraTest, SoItEndsWithTooManyConnectionsToSayThatItHasNoMajority) {
  stand();
  outlive(world);
  cluster.galera.members.at("sw1").full = true;
  (void)pass(0);
  EXPECT_THAT(changes, IsEmpty());

  world.host(0).docker.containers.at("db-sw1").log.emplace_back("WSREP: Received NON-PRIMARY.");
  (void)pass(0);
  EXPECT_THAT(changes, Contains(kEndsWithItsView));
}

// It would wait for all of its last view then, which is what keeps the others from theirs.
TEST_F(GaleraTest, NorDoesItBeginAgainBeforeConsulsLeaderTellsWhetherTheGroupWentOn) {
  stand();
  leave_behind(world, "");
  world.host(0).files["/opt/mysql/data/gvwstate.dat"] = whole_view(6);
  const auto up = std::exchange(cluster.quorum.up, {});
  const std::string words = pass(0);
  EXPECT_THAT(pass(0, {.words = words, .time = kAlone}), HasSubstr("Consul's leader"));
  EXPECT_NE(world.host(0).docker.containers.at("db-sw1").status, "running");

  cluster.quorum.up = up;
  (void)run(0);
  EXPECT_EQ(world.host(0).docker.containers.at("db-sw1").status, "running");
}

// Its recovery took long, and the others lost their power meanwhile: they wait for its end.
TEST_F(GaleraTest, OneThatWaitsWithoutASocketForAViewOfBeforeEndsToo) {
  stand();
  leave_behind(world, "");
  world.host(0).files["/opt/mysql/data/gvwstate.dat"] = whole_view(6);
  world.host(0).docker.crash("db-sw1", 137);
  world.host(0).database.deaf = true;
  (void)run(0);
  ASSERT_EQ(world.host(0).docker.containers.at("db-sw1").status, "running");

  const std::string later = "1 7 5e11 10.77.0.12:3306 10.77.0.13:3306";
  cluster.quorum.kept[std::string(kViewKey)] = later;
  cluster.quorum.serving.insert("10.77.0.13");
  (void)pass(0);
  EXPECT_EQ(world.host(0).docker.containers.at("db-sw1").status, "running");

  cluster.quorum.serving.clear();
  (void)pass(0);
  EXPECT_THAT(changes,
              Contains("end the member, which waits for a view that the group has left behind"));
  EXPECT_NE(world.host(0).docker.containers.at("db-sw1").status, "running");
}

// Galera forms a view again only where nobody else is heard.
TEST_F(GaleraTest, WhoIsNotInTheLastViewBeginsOnceThoseWhoAreServe) {
  stand();
  leave_behind(world, "1 7 5e11 10.77.0.12:3306 10.77.0.13:3306");
  world.host(0).docker.crash("db-sw1", 137);
  const std::string words = run(0);
  EXPECT_THAT(words, HasSubstr("a Primary to join"));
  EXPECT_FALSE(world.host(0).has("/opt/mysql/data/gvwstate.dat"));
  EXPECT_NE(world.host(0).docker.containers.at("db-sw1").status, "running");

  cluster.quorum.serving.insert("10.77.0.13");
  (void)pass(0, {.words = words});
  EXPECT_EQ(world.host(0).docker.containers.at("db-sw1").status, "running");
}

// Its node was misspelled in skep.yaml since (simulation, 5051).
TEST_F(GaleraTest, SoItDoesWhereSkepYamlHasLostItsName) {
  stand();
  leave_behind(world, "1 7 5e11 10.77.0.12:3306 10.77.0.13:3306 -10.77.0.11:3306");
  world.host(1).files["/opt/mysql/data/gvwstate.dat"] = saved_view(7);
  contexts[1].spec.peers.erase(contexts[1].spec.peers.begin());
  EXPECT_THAT(run(1), HasSubstr("the end of the database on 10.77.0.11"));
  EXPECT_NE(world.host(1).docker.containers.at("db-sw2").status, "running");
}

TEST_F(GaleraTest, WhoDoesNotKnowWhomTheGroupWentOnWithoutAsksConsulsLeaderFirst) {
  stand();
  leave_behind(world, "1 7 5e11 10.77.0.12:3306 10.77.0.13:3306");
  world.host(0).docker.crash("db-sw1", 137);
  world.host(1).files["/opt/mysql/data/gvwstate.dat"] = saved_view(7);
  const auto up = std::exchange(cluster.quorum.up, {});
  EXPECT_THAT(run(1), HasSubstr("Consul's leader"));
  cluster.quorum.up = up;
  (void)run(1);
  EXPECT_EQ(world.host(1).docker.containers.at("db-sw2").status, "running");
}

class TellViewTest : public testing::Test {
 protected:
  TellViewTest() {
    facts.status = Status{.state = "Synced", .cluster_status = "Primary", .ready = true};
    facts.status->addresses = {"10.77.0.11:3306", "10.77.0.12:3306"};
    facts.view = {.self = "10.77.0.11:3306", .epoch = 1, .saved = SavedView{7, "5e11", 2}};
    facts.view.consul_tells = true;
  }

  Facts facts;
};

TEST_F(TellViewTest, WaitsForNoPermitAndForNobodyWhoPausedTheNode) {
  ASSERT_FALSE(facts.config);  // which is to be written, too
  const auto tells = decide(facts, {.spec = support::context_of(0).spec});
  ASSERT_TRUE(tells && std::holds_alternative<Change>(*tells));
  EXPECT_TRUE(std::get<Change>(*tells).tells);
  EXPECT_EQ(std::get<CallConsul>(std::get<Change>(*tells).effect).body,
            "1 7 5e11 10.77.0.11:3306 10.77.0.12:3306");

  // One view has followed another, and the file is not of it yet.
  facts.view.saved->members = 3;
  EXPECT_FALSE(tell_view(facts));
}

TEST_F(TellViewTest, SaysWhomTheGroupWentOnWithoutUntilTheyAreBack) {
  facts.view.told = parse_view("1 6 5e11 10.77.0.11:3306 10.77.0.13:3306 -10.77.0.14:3306");
  EXPECT_EQ(std::get<CallConsul>(tell_view(facts)->effect).body,
            "1 7 5e11 10.77.0.11:3306 10.77.0.12:3306 -10.77.0.13:3306 -10.77.0.14:3306");
  facts.status->addresses.emplace_back("10.77.0.13:3306");
  facts.view.saved->members = 3;
  EXPECT_EQ(std::get<CallConsul>(tell_view(facts)->effect).body,
            "1 7 5e11 10.77.0.11:3306 10.77.0.12:3306 10.77.0.13:3306 -10.77.0.14:3306");
}

TEST_F(TellViewTest, IsNotedWhileConsulHasNoLeaderAndToldLater) {
  facts.view.consul_tells = false;
  const auto notes = tell_view(facts);
  ASSERT_TRUE(notes);
  facts.view.noted = parse_view(std::get<ReplaceFile>(notes->effect).text);
  EXPECT_FALSE(tell_view(facts));

  facts.view.consul_tells = true;
  facts.status.reset();
  const auto tells = tell_view(facts);
  ASSERT_TRUE(tells);
  EXPECT_EQ(std::get<CallConsul>(tells->effect).body, to_text(*facts.view.noted));
  facts.view.told = facts.view.noted;
  EXPECT_FALSE(tell_view(facts));
}

// The one that stood highest died before another had its rows (simulation, 700466).
TEST_F(GaleraTest, AGroupInWhichNobodyServedDoesNotFormAgainByItself) {
  stand();
  leave_behind(world, "1 6 5e11 10.77.0.11:3306 10.77.0.12:3306 10.77.0.13:3306");
  world.host(1).files["/opt/mysql/data/gvwstate.dat"] = saved_view(7);
  EXPECT_THAT(run(1), HasSubstr("nobody is known to have served"));
  EXPECT_NE(world.host(1).docker.containers.at("db-sw2").status, "running");
  EXPECT_EQ(found["view"], "");
  EXPECT_EQ(found["last_view"], "5e11:7 2");

  // One of all does: nobody else can have rows that it lacks.
  world.host(1).files["/opt/mysql/data/gvwstate.dat"] =
      std::string(saved_view(7)).insert(saved_view(7).find("#vwend"), "member: 77aa 0\n");
  world.host(0).docker.crash("db-sw1", 137);
  EXPECT_EQ(pass(1).find("a Primary"), std::string::npos);
  EXPECT_EQ(world.host(1).docker.containers.at("db-sw2").status, "running");
}

TEST_F(GaleraTest, NorDoesItWhereSkepYamlLacksWhoIsMissingFromIt) {
  stand();
  leave_behind(world, "1 6 5e11 10.77.0.11:3306 10.77.0.12:3306 10.77.0.13:3306 10.77.0.14:3306");
  world.host(1).files["/opt/mysql/data/gvwstate.dat"] =
      std::string(saved_view(7)).insert(saved_view(7).find("#vwend"), "member: 77aa 0\n");
  EXPECT_THAT(run(1), HasSubstr("nobody is known to have served"));
  EXPECT_NE(world.host(1).docker.containers.at("db-sw2").status, "running");
}

TEST_F(GaleraTest, WhereNobodyServedAPrimaryIsJoinedOnceItsMembersTell) {
  stand();
  leave_behind(world, "1 6 5e11 10.77.0.11:3306 10.77.0.12:3306 10.77.0.13:3306");
  world.host(1).files["/opt/mysql/data/gvwstate.dat"] = saved_view(7);
  // One that was left behind may stand there still (simulation, 86).
  cluster.quorum.serving.insert("10.77.0.13");
  EXPECT_THAT(run(1), HasSubstr("nobody is known to have served"));
  cluster.quorum.kept[std::string(kViewKey)] = "1 8 5e11 10.77.0.13:3306";
  (void)run(1);
  EXPECT_EQ(world.host(1).docker.containers.at("db-sw2").status, "running");
}

TEST(LastViewTest, OneOfBeforeTheLastSeedIsLeftBehindThoughItsNumberIsHigher) {
  LastView view{.self = "a:1", .epoch = 3, .begun = 1, .saved = SavedView{13, "5e11", 2}};
  view.told = parse_view("3 2 77aa b:1 c:1");
  EXPECT_TRUE(view.is_left_behind());
  // It has served in it since the seed, or begun in this epoch: what was told is old.
  view.noted = parse_view("3 13 5e11 a:1 b:1");
  EXPECT_FALSE(view.is_left_behind());
  view.noted.reset();
  view.begun = 3;
  EXPECT_FALSE(view.is_left_behind());
  view.told = parse_view("3 14 5e11 b:1 c:1");
  EXPECT_TRUE(view.is_left_behind());
}

TEST(LastViewTest, ReadsWhatItWrites) {
  const View view{.epoch = 3,
                  .number = 12,
                  .uuid = "5e11",
                  .addresses = {"10.77.0.11:3306", "10.77.0.12:3306"},
                  .behind = {"10.77.0.13:3306"}};
  EXPECT_EQ(parse_view(to_text(view)), view);
  EXPECT_TRUE((View{.epoch = 4, .number = 1}.is_after(view)));
  EXPECT_FALSE(view.is_after(view));
  for (const char* text :
       {"", "3", "3 12", "3 12 5e11", "x 12 5e11 a:1", "3 12 5e11 -a:1", "[{\"Key\": 1}]"}) {
    EXPECT_FALSE(parse_view(text)) << text;
  }
}

TEST(LastViewTest, ReadsWhatMariadbdSavedAsAWholeOrNotAtAll) {
  const std::string text = saved_view(12);
  EXPECT_EQ(parse_saved_view(text), (SavedView{.number = 12, .uuid = "5e11", .members = 2}));
  for (std::size_t end = 0; end + 1 < text.size(); ++end) {
    EXPECT_FALSE(parse_saved_view(text.substr(0, end))) << text.substr(0, end);
  }
}

TEST_F(GaleraTest, AMemberThatDiesAgainAndAgainRestsInBetween) {
  stand();
  for (int i = 0; i < 3; ++i) {
    world.host(1).docker.crash("db-sw2", 1);
    run(1);
  }
  world.host(1).docker.crash("db-sw2", 1);
  EXPECT_THAT(pass(1), HasSubstr("db-sw2 ended with exit 1, 4 times in a row; starts again in"));
}

TEST_F(GaleraTest, AMemberThatDiedStartsOnceItsGroupMissesIt) {
  stand();
  cluster.quorum.kept[std::string(kViewKey)] = "1 3 5e11 10.77.0.11:3306 10.77.0.12:3306";
  world.host(1).files["/opt/mysql/data/gvwstate.dat"] = saved_view(3);
  world.host(1).docker.crash("db-sw2", 137);
  EXPECT_EQ(run(1), "its group to notice that it ended");
  cluster.quorum.kept[std::string(kViewKey)] = "1 4 5e11 10.77.0.11:3306";
  pass(1);
  EXPECT_THAT(changes, Contains("start db-sw2"));
}

// Root has a password alone there, say (simulation, 1436).
TEST_F(GaleraTest, WhereThoseWhoServeTellOfNoViewItGivesUpItsOwnAndJoins) {
  stand();
  world.host(1).files["/opt/mysql/data/gvwstate.dat"] = whole_view(3);
  world.host(1).docker.crash("db-sw2", 137);
  const std::string words = run(1);
  (void)pass(1, {.words = words, .time = kAlone});
  EXPECT_THAT(changes, ElementsAre(HasSubstr("forget its last view"), "start db-sw2"));
}

TEST_F(GaleraTest, AMemberThatDoesNotStartIsQuotedWithItsErrorAndNotWithItsLastLine) {
  stand();
  auto& docker = world.host(1).docker;
  docker.crash("db-sw2", 1);
  ASSERT_EQ(run(1), "");
  docker.crash("db-sw2", 1);
  auto& member = docker.containers.at("db-sw2");
  for (const char* line : {"[ERROR] Fatal error: Illegal or unknown default time zone 'Mars'",
                           "[ERROR] Aborting", "Warning: Memory not freed: 280"}) {
    member.log.push_back(member.finished_at + " " + line);
  }
  EXPECT_THAT(pass(1), HasSubstr("it said: [ERROR] Fatal error: Illegal or unknown default time"));
}

TEST_F(GaleraTest, ATransferThatEndedItsMemberIsToldAndOneThatWentWellIsNot) {
  stand();
  auto& docker = world.host(1).docker;
  docker.crash("db-sw2", 1);
  ASSERT_EQ(run(1), "");
  docker.crash("db-sw2", 1);
  ASSERT_THAT(pass(1), HasSubstr("2 times in a row"));
  EXPECT_EQ(found["cut_short"], "IST " + docker.containers.at("db-sw2").finished_at);
  auto& member = docker.containers.at("db-sw2");
  member.log.push_back(member.finished_at + " Synchronized with group, ready for connections");
  ASSERT_THAT(pass(1), HasSubstr("2 times in a row"));
  EXPECT_EQ(found["cut_short"], "");
}

TEST_F(GaleraTest, AMemberWhoseMachineWasCutStartsAtOnceHoweverOften) {
  stand();
  for (int i = 0; i < 6; ++i) {
    world.host(1).docker.crash("db-sw2", 255);
    ASSERT_EQ(run(1), "");
  }
  EXPECT_FALSE(world.host(1).has("/run/skep/crashes"));
}

TEST_F(GaleraTest, AMemberThatWasKilledStartsBesideAFullSystemDisk) {
  stand();
  ClusterHost& host = world.host(1);
  host.docker.crash("db-sw2", 137);
  const GaleraRoom room(contexts[1]);
  Runner runner(room);
  while (auto effect = runner.next()) {
    const auto* file = std::get_if<ReplaceFile>(&*effect);
    const bool full = file != nullptr && file->path.starts_with("/var/lib/");
    runner.answered(full ? Answer(Error{Code::Unavailable, "No space left on device"})
                         : host.carry_out(*effect));
  }
  EXPECT_EQ(host.docker.containers.at("db-sw2").status, "running");
  EXPECT_TRUE(host.has("/run/skep/crashes"));
}

TEST_F(GaleraTest, ADownForgetsHowOftenAMemberEnded) {
  stand();
  world.host(1).docker.crash("db-sw2", 1);
  ASSERT_EQ(run(1), "");
  ASSERT_TRUE(world.host(1).has("/run/skep/crashes"));
  contexts[1].spec.down = true;
  ASSERT_EQ(run(1), "");
  EXPECT_FALSE(world.host(1).has("/run/skep/crashes"));
}

TEST_F(GaleraTest, AMemberWithTooManyConnectionsIsLeftAsItIs) {
  stand();
  cluster.galera.members.at("sw2").full = true;
  EXPECT_EQ(pass(1), "the member has as many connections as it may have");
  EXPECT_THAT(changes, IsEmpty());
  EXPECT_TRUE(world.host(1).consul.services.contains("mariadb"));

  // Clients pile up where nothing can be written, too: the others must not wait for that one.
  auto& log = world.host(1).docker.containers.at("db-sw2").log;
  log.push_back(log.back().substr(0, log.back().find(' ')) + " WSREP: Received NON-PRIMARY.");
  (void)pass(1);
  EXPECT_FALSE(world.host(1).consul.services.contains("mariadb"));
}

TEST_F(GaleraTest, AMemberWhoseRootLostItsLoginBySocketGoesOnServing) {
  stand();
  cluster.galera.members.at("sw2").locked_out = true;
  EXPECT_THAT(pass(1), HasSubstr("ALTER USER root@localhost IDENTIFIED VIA unix_socket"));
  EXPECT_THAT(changes, IsEmpty());
  EXPECT_TRUE(world.host(1).consul.services.contains("mariadb"));
}

TEST_F(GaleraTest, AMemberThatSomebodyFrozeIsNamedAndLeftSo) {
  stand();
  world.host(1).docker.containers.at("db-sw2").status = "paused";
  world.host(1).docker.changes.clear();
  answers_sql = false;
  EXPECT_THAT(pass(1), HasSubstr("`docker unpause db-sw2`"));
  EXPECT_THAT(world.host(1).docker.changes, IsEmpty());
  EXPECT_FALSE(world.host(1).consul.services.contains("mariadb"));
}

TEST_F(GaleraTest, AMemberThatIsAwayIsNotInConsul) {
  stand();
  world.host(1).docker.crash("db-sw2", 1);
  world.host(1).docker.fail_start("db-sw2", "network mariadb not found", 1);
  EXPECT_THAT(pass(1), HasSubstr("error:"));
  EXPECT_FALSE(world.host(1).consul.services.contains("mariadb"));
}

TEST_F(GaleraTest, ALostNetworkIsHealedByANewContainerOnTheOldData) {
  stand();
  world.host(1).docker.crash("db-sw2", 137);
  world.host(1).docker.fail_start("db-sw2", "network mariadb not found", 1,
                                  /*leave_endpoint=*/true);
  EXPECT_THAT(pass(1), HasSubstr("network mariadb not found"));
  ASSERT_EQ(run(1), "");
  EXPECT_THAT(world.host(1).docker.changes, Contains("POST /networks/mariadb/disconnect"));
  EXPECT_THAT(world.host(1).docker.changes, Contains("DELETE /containers/db-sw2?force=true"));
  EXPECT_THAT(world.host(1).database.tokens, ElementsAre("join-rsync 1"));
}

TEST_F(GaleraTest, WhereAnotherImageWaitsForItsTurnAMemberIsHealedAsItWas) {
  stand();
  const std::string before = world.host(1).docker.containers.at("db-sw2").body;
  Context& context = contexts[1];
  context.made = context.spec;
  context.spec.galera.image = "skep/mariadb:2";
  context.spec.galera.settings = {"max_connections=900"};
  context.spec = context.standing();
  world.host(1).docker.crash("db-sw2", 137);
  // Its container has to be made anew all the same.
  world.host(1).docker.fail_start("db-sw2", "network mariadb not found", 1);
  EXPECT_THAT(pass(1), HasSubstr("network mariadb not found"));
  ASSERT_EQ(run(1), "");
  EXPECT_THAT(world.host(1).docker.changes, Contains("DELETE /containers/db-sw2?force=true"));
  EXPECT_EQ(world.host(1).docker.containers.at("db-sw2").body, before);
}

/// Its engine was cut in the middle of the member's start.
void cut_in_a_start(ClusterHost& host, const std::string& member) {
  host.docker.cut_start(member);
  host.power_cut();
  host.consul.start("consul", {});
}

TEST_F(GaleraTest, AnEngineThatKeepsThePortOfACutStartIsRestarted) {
  stand();
  world.host(1).docker.crash("db-sw2", 137);
  cut_in_a_start(world.host(1), "db-sw2");
  const std::string before = world.host(1).service.invocation;
  for (int start = 0; start < 3; ++start) {
    EXPECT_THAT(pass(1), HasSubstr("port is already allocated")) << start;
    EXPECT_EQ(world.host(1).service.invocation, before) << start;
  }
  ASSERT_EQ(run(1), "");
  EXPECT_NE(world.host(1).service.invocation, before);
  EXPECT_EQ(cluster.galera.primary().size(), 3U);
  EXPECT_EQ(cluster.galera.seeds, 1);
}

TEST_F(GaleraTest, AnEngineThatAttachesTheMemberToNoNetworkIsRestarted) {
  stand();
  world.host(1).docker.crash("db-sw2", 137);
  const std::string before = world.host(1).service.invocation;
  // It changes its words while it hangs.
  for (const char* words : {"attaching to network failed, make sure your network options are",
                            "Could not attach to network mariadb: context deadline exceeded",
                            "Could not attach to network mariadb: context deadline exceeded"}) {
    world.host(1).docker.fail_start("db-sw2", words, 1);
    EXPECT_THAT(pass(1), HasSubstr(words));
    EXPECT_EQ(world.host(1).service.invocation, before);
  }
  ASSERT_EQ(run(1), "");
  EXPECT_NE(world.host(1).service.invocation, before);
}

TEST_F(GaleraTest, WhereSomebodyElseHasThePortTheEngineIsLeftAlone) {
  stand();
  world.host(1).docker.crash("db-sw2", 137);
  cut_in_a_start(world.host(1), "db-sw2");
  world.host(1).foreign_port = 3306;
  const std::string before = world.host(1).service.invocation;
  EXPECT_THAT(pass(1), HasSubstr("port is already allocated"));
  EXPECT_THAT(run(1), HasSubstr("port 3306 on 10.77.0.12 is in use, by another container"));
  EXPECT_EQ(world.host(1).service.invocation, before);
  // It is taken off, and what the engine says then is another matter.
  world.host(1).foreign_port = 0;
  ASSERT_EQ(run(1), "");
}

TEST_F(GaleraTest, AMemberAtAnAddressOfTheEnginesChoiceIsMadeAnew) {
  stand();
  world.host(1).docker.crash("db-sw2", 137);
  world.host(1).docker.misplace("db-sw2");
  ASSERT_EQ(run(1), "");
  EXPECT_EQ(world.host(1).docker.containers.at("db-sw2").address, "10.78.0.12");
  EXPECT_EQ(cluster.galera.primary().size(), 3U);
}

TEST_F(GaleraTest, OneThatServesThereIsStoppedWithAPermitAndWhatItKeptIsTakenOff) {
  stand();
  world.host(1).docker.containers.at("db-sw2").address = "10.78.0.160";
  const GaleraRoom room(contexts[1]);
  Runner runner(room);
  while (auto effect = runner.next()) {
    if (runner.changing()) break;
    runner.answered(world.host(1).carry_out(*effect));
  }
  EXPECT_TRUE(runner.about_to_disrupt());
  EXPECT_THAT(runner.words(), HasSubstr("the engine gave 10.78.0.160 instead of 10.78.0.12"));
  ASSERT_EQ(run(1), "");
  EXPECT_EQ(world.host(1).docker.containers.at("db-sw2").address, "10.78.0.12");
  EXPECT_THAT(world.host(1).docker.changes, Contains(HasSubstr("db-sw2/stop")));
}

TEST_F(GaleraTest, OneThatAnswersNobodyThereIsStoppedInOrderToo) {
  stand();
  world.host(1).docker.containers.at("db-sw2").address = "10.78.0.160";
  world.host(1).docker.changes.clear();
  answers_sql = false;
  (void)pass(1);
  ASSERT_FALSE(world.host(1).docker.changes.empty());
  EXPECT_THAT(world.host(1).docker.changes.front(), HasSubstr("db-sw2/stop"));
}

// It is on its way, for which nobody gives leave, and never arrives.
TEST_F(GaleraTest, OneThatHasYetToOpenItsSocketThereIsMadeAnewAtOnce) {
  stand();
  world.host(1).docker.containers.at("db-sw2").address = "10.78.0.160";
  world.host(1).database.deaf = true;
  const GaleraRoom room(contexts[1]);
  Runner runner(room);
  while (auto effect = runner.next()) {
    if (runner.words().starts_with("remove the member")) break;
    runner.answered(world.host(1).carry_out(*effect));
  }
  ASSERT_THAT(runner.words(), HasSubstr("the engine gave 10.78.0.160 instead of 10.78.0.12"));
  EXPECT_FALSE(runner.about_to_disrupt());
}

TEST_F(GaleraTest, AContainerRemovedByHandIsPutBackOnItsData) {
  stand();
  world.host(1).carry_out(docker::remove_container("db-sw2")).value();
  ASSERT_EQ(run(1), "");
  EXPECT_EQ(cluster.galera.seeds, 1);
  EXPECT_EQ(found.at("transfer"), "IST");
}

TEST_F(GaleraTest, APowerCutOfAllMendsItselfWithoutASeed) {
  stand();
  cluster.galera.commit();
  for (auto& host : cluster.hosts) host->power_off();
  for (std::size_t i = 0; i < 3; ++i) {
    world.host(i).power_on();
    world.host(i).consul.start("consul", {});
    contexts[i].assigned = false;
  }
  for (int round = 0; round < 10; ++round) {
    for (std::size_t i = 0; i < 3; ++i) pass(i);
  }
  EXPECT_EQ(pass(0) + pass(1) + pass(2), "");
  EXPECT_EQ(cluster.galera.seeds, 1);
  EXPECT_EQ(cluster.galera.primary().size(), 3U);
}

TEST_F(GaleraTest, AFirstSeedThatWasCutWaitsForTheNextEpochAndThenMends) {
  world.host(0).database.cut_next_seed = true;
  EXPECT_EQ(run(0), "the first seed was cut in epoch 1; the next epoch mends it");
  EXPECT_EQ(found.at("seed_cut"), "yes");
  EXPECT_EQ(found.at("stateless"), "yes");
  for (std::size_t i = 0; i < 3; ++i) world.promise(i, 2);
  ASSERT_EQ(run(0), "");
  EXPECT_THAT(world.host(0).database.tokens, ElementsAre("seed-empty 1", "seed-empty 2"));
  EXPECT_EQ(cluster.galera.seeds, 1);
}

TEST_F(GaleraTest, AMemberThatSeededAndNowLooksForAGroupSaysSo) {
  stand();
  for (std::size_t i = 0; i < 3; ++i) world.promise(i, 2);
  contexts[0].spec.galera.seed = SeedKind::From;
  for (const std::size_t i : {0U, 1U, 2U}) world.host(i).docker.crash(container(i), 137);
  world.host(0).files["/opt/mysql/control/epoch"] = "2\n";
  world.host(0).database.deaf = true;
  EXPECT_EQ(run(0), "the member takes what it missed from a donor (IST)");
  EXPECT_EQ(found["seed_cut"], "yes");
  // What starts its storage engine has found its way.
  auto& log = world.host(0).docker.containers.at("db-sw1").log;
  log.push_back("2026-11-24T10:00:00Z InnoDB: Starting crash recovery");
  pass(0);
  EXPECT_EQ(found["seed_cut"], "");
  log.pop_back();
  pass(0);
  ASSERT_EQ(found["seed_cut"], "yes");
  // One that has yet to begin was not cut.
  world.host(0).files["/opt/mysql/control/epoch"] = "1\n";
  contexts[0].assigned = false;
  pass(0);
  EXPECT_EQ(found["seed_cut"], "");
}

TEST_F(GaleraTest, ASeedRestsForNoFormerEnds) {
  world.host(0).database.cut_next_seed = true;
  world.host(0).files["/run/skep/crashes"] = "6 2026-11-24T10:00:00Z\n";
  pass(0);
  EXPECT_EQ(pass(0), "the first seed was cut in epoch 1; the next epoch mends it");
  EXPECT_EQ(found.at("seed_cut"), "yes");
  for (std::size_t i = 0; i < 3; ++i) world.promise(i, 2);
  EXPECT_THAT(pass(0), Not(HasSubstr("starts again in")));
  EXPECT_EQ(found.count("seed_cut"), 0U);
  ASSERT_EQ(run(0), "");
}

TEST_F(GaleraTest, ASeedOnAStateIsRefusedAndNotTriedAgain) {
  world.host(0).files["/opt/mysql/data/ibdata1"] = kForeign + ":7";
  const std::string words = run(0);
  EXPECT_THAT(words, HasSubstr("the seed was refused (exit 65)"));
  EXPECT_THAT(words, HasSubstr("next   mend what it says"));
  EXPECT_THAT(world.host(0).database.tokens, ElementsAre("seed-empty 1"));
}

TEST_F(GaleraTest, SeedsFromAPositionAfterAnOrderlyEnd) {
  stand();
  for (std::size_t i : {2U, 1U, 0U}) {
    contexts[i].spec.galera.stopped = true;
    ASSERT_EQ(run(i), "");
  }
  const std::string position = found.at("position");
  EXPECT_EQ(found.at("stopped"), "yes");
  EXPECT_FALSE(found.contains("stateless"));
  for (std::size_t i = 0; i < 3; ++i) {
    auto& galera = contexts[i].spec.galera;
    galera.stopped = false;
    galera.fresh = false;
    world.promise(i, 2);
    galera.seed = i == 0 ? SeedKind::From : SeedKind::None;
    galera.seed_position = position;
  }
  ASSERT_EQ(run(0), "");
  ASSERT_EQ(run(1), "");
  ASSERT_EQ(run(2), "");
  EXPECT_EQ(world.host(0).database.tokens.back(), "seed-from 2 " + position);
  EXPECT_EQ(cluster.galera.seeds, 1);
  EXPECT_FALSE(cluster.galera.two_primaries);
}

TEST_F(GaleraTest, TheGateHoldsAMemberBackInItsWords) {
  contexts[1].spec.galera.run = false;
  contexts[1].spec.waits_for = "the seed on sw1";
  EXPECT_EQ(pass(1), "the seed on sw1");
  EXPECT_THAT(world.host(1).docker.containers, IsEmpty());
}

TEST_F(GaleraTest, ANewSettingStopsAServingMemberOnlyAsADisruption) {
  stand();
  contexts[1].spec.galera.settings = {"max_connections=900"};
  const GaleraRoom room(contexts[1]);
  Runner runner(room);
  bool disrupted = false;
  while (auto effect = runner.next()) {
    disrupted = disrupted || runner.about_to_disrupt();
    runner.answered(world.host(1).carry_out(*effect));
  }
  EXPECT_TRUE(disrupted);
  ASSERT_EQ(run(1), "");
  EXPECT_EQ(cluster.galera.seeds, 1);
}

TEST_F(GaleraTest, DownRemovesTheContainerAndKeepsTheData) {
  stand();
  contexts[1].spec.down = true;
  ASSERT_EQ(run(1), "");
  EXPECT_THAT(world.host(1).docker.containers, IsEmpty());
  EXPECT_TRUE(world.host(1).has("/opt/mysql/data/ibdata1"));
  EXPECT_TRUE(world.host(1).has("/opt/mysql/control/epoch"));
  EXPECT_FALSE(world.host(1).consul.services.contains("mariadb"));
}

TEST_F(GaleraTest, ThePositionOfACensusGoesBeforeAStart) {
  stand();
  world.host(1).docker.crash("db-sw2", 137);
  world.host(1).files["/var/lib/skep/position"] = "0 " + kForeign + ":5\n";
  ASSERT_EQ(run(1), "");
  EXPECT_FALSE(world.host(1).has("/var/lib/skep/position"));
}

TEST(GaleraCutTest, TheFirstSeedIsBegunOnceAnEpochWhereverThePowerFails) {
  for (int cut = 0;; ++cut) {
    Networked world;
    support::Rooms rooms;
    rooms.push_back(std::make_unique<GaleraRoom>(world.contexts[0]));
    const bool ended = support::climb_until_cut(rooms, world, cut, support::Cut::During);
    auto again = support::climb(rooms, world);
    // An engine that was cut in a start fails three more of them.
    for (int more = 0; !again && more < 4; ++more) again = support::climb(rooms, world);
    // What the coordinator does when a seed was cut: the same node, the next epoch.
    if (!again) {
      world.promise(0, 2);
      rooms.clear();
      rooms.push_back(std::make_unique<GaleraRoom>(world.contexts[0]));
      again = support::climb(rooms, world);
    }
    ASSERT_TRUE(again) << "cut at effect " << cut << ": " << again.error().message;
    EXPECT_EQ(world.cluster.galera.seeds, 1) << "cut at effect " << cut;
    for (const auto& [epoch, seeds] : world.cluster.galera.seeds_of_epoch) EXPECT_EQ(seeds, 1);
    EXPECT_FALSE(world.host().has(kToken));
    if (ended) break;
  }
}

TEST(GaleraFactsTest, NamesWhatAMemberIsAt) {
  EXPECT_EQ(phase({}), "finds its position");
  EXPECT_EQ(phase({"WSREP: gcomm: connecting to group 'vega'", "x: State transfer required: "}),
            "asks for what it lacks");
  EXPECT_EQ(transfer({"Running: 'wsrep_sst_mariabackup --role 'joiner'", "IST received: x"}),
            "SST");
  EXPECT_EQ(transfer({"Receiving IST: 3 writesets"}), "IST");
  EXPECT_EQ(transfer({"a line of yesterday"}), std::nullopt);
}

Facts running_member() {
  Facts facts;
  facts.member = docker::Container{.status = "running"};
  return facts;
}

TEST(GaleraFollowTest, AJoinerIsLookedAtSeldomWhileItsLogHasYetToWakeTheRoom) {
  Facts facts = running_member();
  const auto again = [&] {
    return std::get<Wait>(*follow(facts, {.spec = support::context_of(0).spec})).again;
  };
  EXPECT_EQ(again(), 2s);
  facts.log = {"t [Note] WSREP: Synchronized with group, ready for connections"};
  EXPECT_EQ(again(), 500ms);
}

TEST(GaleraFollowTest, WhereTheHistoryIsLostItIsSaidHowTheRowsAreKept) {
  Facts facts = running_member();
  facts.status = Status{.state = "Synced", .cluster_status = "Primary", .ready = true};
  facts.status->state_uuid = database::kNobody;
  const auto decision = follow(facts, {.spec = support::context_of(0).spec});
  ASSERT_FALSE(decision);
  EXPECT_THAT(decision.error().message, HasSubstr("next   save a dump from each node"));
  EXPECT_THAT(decision.error().message, HasSubstr("if another node holds the cluster's state:"));
}

TEST(GaleraLogTest, AMemberThatOnlyLooksForItsGroupHasNothingOpen) {
  const std::string starts = "t skep-db-start: starts mariadbd";
  const std::string seeks = "t [Note] WSREP: gcomm: connecting to group 'vega', peer 'sw2:'";
  Facts facts = running_member();
  EXPECT_FALSE(looks_for_group(facts));
  // What the recovery before it said of the storage engine is of another process.
  facts.log = {"t [Note] InnoDB: End of log at LSN=1", starts, seeks};
  EXPECT_TRUE(looks_for_group(facts));
  facts.listens = true;
  EXPECT_FALSE(looks_for_group(facts));
  facts.listens = false;
  facts.log.push_back("t [Note] WSREP: Running: 'wsrep_sst_mariabackup --role 'joiner'");
  EXPECT_FALSE(looks_for_group(facts));
  facts.log.back() = "t [Note] InnoDB: Loading buffer pool(s)";
  EXPECT_FALSE(looks_for_group(facts));
}

TEST(GaleraLogTest, ALongSearchBuriesItsBeginning) {
  Facts facts = running_member();
  const std::string again = "t [Note] WSREP: Failed to establish connection: Operation aborted.";
  facts.log.assign(399, again);
  EXPECT_FALSE(looks_for_group(facts)) << "fewer lines than were asked for are all that there are";
  facts.log.push_back(again);
  EXPECT_TRUE(looks_for_group(facts));
}

TEST(GaleraLogTest, WhoHasYetToListenIsDeafAndWhoEndsIsNot) {
  Facts facts = running_member();
  facts.log = {"t skep-db-start: starts mariadbd", "t [Note] WSREP: Running: 'wsrep_sst_rsync'"};
  EXPECT_TRUE(is_deaf(facts)) << "it waits for a donor";
  facts.log.push_back("t [Note] mariadbd (initiated by: unknown): Normal shutdown");
  EXPECT_FALSE(is_deaf(facts)) << "its pages are being written";
  facts.log.pop_back();
  facts.member->status = "exited";
  EXPECT_FALSE(is_deaf(facts));
}

TEST(GaleraFactsTest, TakesGarbageForWhatItIs) {
  EXPECT_FALSE(read_status(Rows{{{"one"}}}));
  EXPECT_FALSE(read_status(Rows{}));
  EXPECT_FALSE(read_status(Done{}));
}

}  // namespace galera_test
}  // namespace skep::agent::galera
