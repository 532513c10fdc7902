#include "coordinator/cli/commands/replace.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <array>
#include <cstdlib>
#include <memory>
#include <thread>

#include "common/files.h"
#include "common/processes.h"
#include "coordinator/api/control/coordinator_lock.h"
#include "coordinator/cli/command_line.h"
#include "coordinator/cli/commands/commands.h"
#include "coordinator/cli/commands/up.h"
#include "coordinator/cli/provider_factory.h"
#include "coordinator/cli/state_directory.h"
#include "coordinator/model/cluster_state.h"
#include "coordinator/policy/removal.h"
#include "coordinator/policy/view_of.h"
#include "tests/fakes/coordinator/bring_up.h"
#include "tests/fakes/softlayer/server.h"
#include "tests/support/sample_cluster.h"
#include "tests/support/temp_folder.h"

namespace skep::coordinator {
namespace replace_test {

using protocol::Stage;
using testing::HasSubstr;
using testing::IsEmpty;

const NodeId kSw2{"sw2"};

std::string why_held(const View& view, const NodeId& node = kSw2, bool apart = false) {
  const auto held = held_back(view, node, apart);
  return held ? held->words : "";
}

/// As the others see it a few seconds after sw2 was cut.
View sw2_lost() {
  View view = vega::one_short();
  view.running = std::chrono::minutes(1);
  for (NodeView& node : view.nodes) node.health->galera.size = 2;
  return view;
}

void lose(NodeView& node) {
  node.beside = Beside::Lost;
}

TEST(SpareTest, ThreeThatServeCanSpareOneAndSoCanTwoThatAreLeft) {
  EXPECT_EQ(why_held(vega::standing()), "");
  EXPECT_EQ(why_held(sw2_lost()), "");
  // Their view is three for the moment that it takes them to miss it.
  EXPECT_EQ(why_held(vega::one_short()), "");
}

TEST(SpareTest, WhatIsStoppedCanSpareWhoeverWasNotTheLastInIt) {
  View view = vega::standing();
  view.down = true;
  for (NodeView& node : view.nodes) {
    node.health = protocol::Health{};
    node.stage = Stage::Prepared;
  }
  view.nodes[0].stands_at = {
      .source = PositionSource::StoppedLast, .uuid = view.state_uuid, .seqno = view.highest_seqno};
  lose(view.nodes[1]);
  EXPECT_EQ(why_held(view), "");
  EXPECT_THAT(why_held(view, NodeId("sw1")), HasSubstr("the newest rows may be on sw1"));
  // An `up` that waits for it has begun nothing yet.
  view.down = false;
  EXPECT_EQ(why_held(view), "");
  --view.nodes[0].stands_at.seqno;
  EXPECT_THAT(why_held(view), HasSubstr("the newest rows may be on sw2"));
  // The ledger may be older than that.
  ++view.nodes[0].stands_at.seqno;
  view.nodes[0].health.reset();
  EXPECT_THAT(why_held(view), HasSubstr("the newest rows may be on sw2"));
}

TEST(SpareTest, WhoeverMayHaveTheNewestRowsStays) {
  View view = vega::outage();
  for (NodeView& node : view.nodes) node.stage = Stage::Networked;
  EXPECT_THAT(why_held(view), HasSubstr("no other member serves: the newest rows may be on sw2"));
  view = sw2_lost();
  view.highest_seqno = 10483;
  EXPECT_THAT(why_held(view), HasSubstr("the others stand at 10482, and 10483 was seen committed"));
  view = vega::standing();
  view.down = true;
  EXPECT_THAT(why_held(view), HasSubstr("the layers are off by `skep down`"));
  view = vega::standing();
  view.state_uuid.clear();
  EXPECT_THAT(why_held(view), HasSubstr("nothing was ever seeded"));
}

/// It left in order just before the others lost their power, and what they had yet to apply.
TEST(SpareTest, WhoIsAheadOfItsGroupKeepsItsRowsHoweverFarTheOthersHaveCome) {
  View view = sw2_lost();
  ASSERT_EQ(why_held(view), "");
  const Config config = three_nodes();
  const Request request{};
  const Record record{};
  const Now now{};
  Fleet fleet = make_fleet(config, now.tick);
  protocol::Report census{.room = RoomName("position")};
  census.found.position = {.data = protocol::DataState::HasState,
                           .position = protocol::Position{view.state_uuid, 86},
                           .ahead_of = 25};
  hear(fleet.nodes[1], census, now.tick);
  const View seen = view_of({config, request, record, fleet, now}, {}, now);
  view.nodes[1].stands_at = seen.nodes[1].stands_at;
  EXPECT_THAT(why_held(view),
              HasSubstr("sw2 stands at 86, with rows that its group does not have"));
  // Its disk may be gone for good.
  EXPECT_THAT(why_held(view), HasSubstr("--lose-after 10482 goes on without it"));
  EXPECT_FALSE(held_back(view, kSw2, false, 10482));
  view.nodes[1].beside = Beside::Refused;
  EXPECT_THAT(held_back(view, kSw2, false, 10482)->words, HasSubstr("take its data folder away"));
}

TEST(SpareTest, OneIsTakenOutAtATime) {
  View view = sw2_lost();
  EXPECT_THAT(why_held(view, NodeId("sw1")), HasSubstr("sw1 takes part, and sw2 does not serve"));
  view = vega::standing();
  view.nodes[2].stage = Stage::Networked;
  view.nodes[0].health->galera.size = 1;
  EXPECT_THAT(why_held(view), HasSubstr("sw2 takes part, and sw3 does not serve"));
}

TEST(SpareTest, TwoCannotSpareOneOfTheirView) {
  View view = vega::standing();
  view.nodes.pop_back();
  for (NodeView& node : view.nodes) node.health->galera.size = 2;
  EXPECT_THAT(why_held(view), HasSubstr("Galera: without sw2 there would be 1 of 2 members"));
  EXPECT_THAT(held_back(view, kSw2, false)->next,
              testing::Contains(HasSubstr("skep recover --missing sw2")));
  lose(view.nodes[1]);
  view.nodes[0].health->galera.size = 1;
  // Who is left goes on alone first: `skep recover --missing sw2`.
  EXPECT_THAT(why_held(view), HasSubstr("Consul's servers: without sw2 there would be 1 of 2"));
  view.nodes[0].health->consul_role = protocol::ConsulRole::Voter;
  view.nodes[0].health->consul_leader = true;
  view.nodes[0].health->swarm_role = protocol::SwarmRole::Manager;
  view.nodes[0].health->swarm_leader = true;
  EXPECT_EQ(why_held(view, kSw2, true), "");
  lose(view.nodes[0]);
  view.nodes[1].beside = Beside::None;
  view.nodes[1].health->galera.size = 1;
  EXPECT_THAT(why_held(view, NodeId("sw1")), HasSubstr("Consul's servers: without sw1"));
}

TEST(SpareTest, VotesCountUnlessItIsOffOrARecoveryWentOnWithoutIt) {
  View view = sw2_lost();
  view.nodes[0].health->galera.size = 1;
  view.nodes[0].health->consul_role = protocol::ConsulRole::Voter;
  view.nodes[0].health->consul_leader = true;
  lose(view.nodes[2]);
  EXPECT_THAT(why_held(view), HasSubstr("Consul's servers: without sw2 there would be 1 of 3"));
  EXPECT_EQ(why_held(view, kSw2, true), "");
  view.nodes[0].health->consul_role = protocol::ConsulRole::Voter;
  view.nodes[0].health->consul_leader = false;
  EXPECT_THAT(why_held(view, kSw2, true), HasSubstr("Consul's servers"));
}

/// The power of a node's machine goes, and another of its name is empty.
void exchange(BringUp& house, int number) {
  house.cut(number);
  house.pass(Duration(10'000));
  const test::TempFolder folder;
  ClusterContext context;
  context.folder = folder.path();
  auto facts = forget_machines(context, house.ledger(), std::array{node(number)});
  ASSERT_TRUE(facts && house.ledger().put(*facts));
  fakes::FakeAgent* agent = &house.agent(number);
  std::destroy_at(agent);
  std::construct_at(agent, node(number), house.cluster);
}

void all_serve_one_history(BringUp& house, const std::string& uuid, int swarms = 1) {
  EXPECT_EQ(house.cluster.histories, 1);
  EXPECT_EQ(house.cluster.swarms_made, swarms);
  for (const int i : {1, 2, 3}) {
    EXPECT_TRUE(house.agent(i).database.primary) << i;
    EXPECT_EQ(house.agent(i).database.uuid, uuid) << i;
  }
}

TEST(UpAfterReplaceTest, AnotherMachineJoinsWhatStandsWhereverTheCoordinatorIsKilled) {
  for (std::uint64_t write = 0, writes = 1; write <= writes; ++write) {
    BringUp house;
    house.up();
    const std::string uuid = house.agent(1).database.uuid;
    exchange(house, 2);
    house.cut_at(write);
    const View view = house.up();
    EXPECT_FALSE(view.failed) << "write " << write << ": " << view.failed->message;
    all_serve_one_history(house, uuid);
    if (write == 0) writes = house.writes();
  }
}

TEST(UpAfterReplaceTest, AlsoInThePlaceOfTheOneFromWhichConsulAndTheSwarmWentOnAlone) {
  BringUp house;
  house.up();
  const std::string uuid = house.agent(1).database.uuid;
  house.cluster.uuid = uuid;
  house.cluster.views_kept = false;
  for (const int i : {1, 2, 3}) house.cut(i);
  house.start(1);
  house.pass(Duration(20'000));
  ASSERT_FALSE(house.run({.aim = Aim::Recover, .missing = {node(2), node(3)}}).failed);
  ASSERT_EQ(house.ledger().get(fact::kQuorumRecovery), (QuorumRecoveryRequest{2, NodeId("sw1")}));
  for (const int i : {2, 3, 1}) {
    exchange(house, i);
    // One at a time, as held_back() has it; the other of the first two comes up beside it.
    const View view = house.up();
    EXPECT_FALSE(view.failed) << i << ": " << view.failed->message;
  }
  all_serve_one_history(house, uuid);
  EXPECT_FALSE(house.ledger().has(fact::kQuorumRecovery));
  EXPECT_EQ(house.agent(1).found("swarm").swarm.quorum_recovery,
            (protocol::QuorumRecovery{2, protocol::QuorumRecoveryState::Rejoined}));
  EXPECT_EQ(house.agent(1).found("consul").consul.quorum_recovery, protocol::QuorumRecovery{});
}

TEST(UpAfterReplaceTest, AMachineThatNeverComesBackAfterADownHoldsNobodyUp) {
  BringUp house;
  house.up();
  const std::string uuid = house.agent(1).database.uuid;
  house.down();
  house.cut(2);
  house.provider.fail(kSw2, 1'000'000);
  // Whether the last one's data are there is seen by an `up`, which waits then.
  EXPECT_NE(why_held(house.look()), "");
  ASSERT_TRUE(house.up().failed);
  EXPECT_EQ(why_held(house.look()), "");
  EXPECT_NE(why_held(house.look(), NodeId("sw1")), "");

  house.provider.fail(kSw2, 0);
  exchange(house, 2);
  const View after = house.up();
  EXPECT_FALSE(after.failed) << after.failed->message;
  all_serve_one_history(house, uuid, 2);
}

TEST(UpAfterReplaceTest, AMachineThatDiedBeforeADownHoldsNobodyDown) {
  BringUp house;
  house.up();
  const std::string uuid = house.agent(1).database.uuid;
  house.cut(3);
  house.provider.fail(NodeId("sw3"), 1'000'000);
  house.pass(Duration(10'000));
  ASSERT_TRUE(house.down().failed);
  EXPECT_EQ(why_held(house.look(), NodeId("sw3")), "");
  EXPECT_NE(why_held(house.look(), NodeId("sw1")), "");

  house.provider.fail(NodeId("sw3"), 0);
  exchange(house, 3);
  const View after = house.up();
  EXPECT_FALSE(after.failed) << after.failed->message;
  all_serve_one_history(house, uuid, 2);
}

TEST(UpAfterReplaceTest, TheLastInTheDatabaseIsReplacedOnlyWithWhatItAloneHas) {
  BringUp house;
  house.up();
  const std::string uuid = house.agent(1).database.uuid;
  house.down();
  const std::int64_t reached = house.agent(1).database.seqno;
  const std::int64_t left = house.agent(2).database.seqno;
  ASSERT_LT(left, reached);
  const NodeId last("sw1");
  house.cut(1);
  house.provider.fail(last, 1'000'000);
  ASSERT_TRUE(house.up().failed);
  const View view = house.look();
  EXPECT_THAT(why_held(view, last), HasSubstr("--lose-after " + std::to_string(left)));
  EXPECT_TRUE(held_back(view, last, false, reached));
  EXPECT_FALSE(held_back(view, last, false, left));

  house.provider.fail(last, 0);
  exchange(house, 1);
  const View refused = house.up();
  ASSERT_TRUE(refused.failed);
  EXPECT_THAT(refused.failed->message, HasSubstr("skep up --lose-after"));
  const View after = house.run({.aim = Aim::Up, .lose_after = left});
  EXPECT_FALSE(after.failed) << after.failed->message;
  all_serve_one_history(house, uuid, 2);
  EXPECT_TRUE(house.ledger().has(fact::kSeqnoLoweredEpoch));
}

/// A `skep status --watch` of somebody else's: answers with a view, gives way to who changes.
class Onlooker {
 public:
  Onlooker(std::string folder, View view)
      : thread_([folder = std::move(folder), view = std::move(view)](const std::stop_token& stop) {
          while (!stop.stop_requested()) {
            sit(folder, view, stop);
            std::this_thread::sleep_for(Duration(20));
          }
        }) {}

 private:
  static void sit(const std::string& folder, const View& view, const std::stop_token& stop) {
    auto seat = Seat::to_read(folder);
    if (seat) seat->show(view);
    while (seat && !seat->wanted() && !stop.stop_requested()) {
      seat->pump(SystemClock().now().tick);
      std::this_thread::sleep_for(Duration(2));
    }
  }

  std::jthread thread_;
};

/// Three guests, bought and ready, behind real HTTP; sw2 is lost.
class ReplaceTest : public testing::Test {
 protected:
  ReplaceTest() : service("skep", "k"), server(service, 0) {
    ::unsetenv("SUDO_USER");  // of `sudo tests/run`: what goes on would be told with sudo
    service.fingerprint = lab::md5_fingerprint;
    EXPECT_TRUE(replace_file(folder / "cred", "username = skep\napi_key = k\n", 0600));
    context.file = context.config.path = "vega.yaml";
    context.folder = folder / ".skep";
    Config& config = context.config;
    config.cluster = "vega";
    config.provider = ProviderKind::SoftLayer;
    config.softlayer.domain = "example.com";
    config.softlayer.endpoint = server.base();
    config.softlayer.credentials.file = folder / "cred";
    config.softlayer.shape.datacenter = "tor01";
    for (const char* name : {"sw1", "sw2", "sw3"}) {
      NodeConfig node;
      node.name = NodeId(name);
      node.guest = config.softlayer.shape;
      config.nodes.push_back(node);
    }
    auto opened = open_ledger(context);
    EXPECT_TRUE(opened);
    ledger = std::move(*opened);
    order_what_is_missing();
    server.pass(Duration{20 * 60'000});
    EXPECT_TRUE(ledger->put({{fact::kAgentKey.of(NodeId("sw2")), "old"},
                             {fact::kPrivateAddress.of(NodeId("sw2")), "10.0.8.12"},
                             {fact::kQuorumRecovery, QuorumRecoveryRequest{4, NodeId("sw2")}},
                             {fact::kAgentKey.of(NodeId("sw1")), "stays"}}));
    EXPECT_TRUE(replace_file(context.folder + "/known_hosts.sw2", "old"));
    // An onlooker who gave way is back before the provider has answered, on a busy machine too.
    server.slow = Duration{100};
  }

  void order_what_is_missing() {
    auto asks = make_softlayer(context);
    ASSERT_TRUE(asks);
    const auto quotes = (*asks)->prices((*asks)->to_buy());
    ASSERT_TRUE(quotes) << quotes.error().message;
    context.agreed = agreement_on(context.config, *quotes);
    auto provider = make_softlayer(context);
    ASSERT_TRUE(provider && (*provider)->prepare());
    for (const NodeConfig& node : context.config.nodes) {
      EXPECT_TRUE((*provider)->order(node.name)) << node.name.value;
    }
  }
  void write_yaml(const std::string& nodes) {
    ASSERT_TRUE(replace_file(folder / "skep.yaml",
                             "cluster: vega\nprovider: softlayer\nnodes: [" + nodes +
                                 "]\nsoftlayer:\n  credentials: {file: cred}\n"
                                 "  domain: example.com\n  datacenter: tor01\n  endpoint: \"" +
                                 server.base() + "\"\n"));
  }
  std::string guest_of(const NodeId& node) {
    std::string guest;
    for (const Intent& one : ledger->intents(IntentKind::Purchase)) {
      if (one.node == node) guest = std::to_string(one.outcome.guest_id);
    }
    return guest;
  }
  void begin() {
    EXPECT_TRUE(ledger->begin({.node = kSw2, .params = ReplaceIntent{guest_of(kSw2)}}));
  }
  std::vector<NodeId> to_buy() { return (*make_softlayer(context))->to_buy(); }
  std::optional<int> go_on() {
    testing::internal::CaptureStderr();
    const auto status = end_replaced(Invocation{.command = "up"}, UpOptions{}, context);
    told = testing::internal::GetCapturedStderr();
    return status;
  }

  test::TempFolder folder;
  fakes::FakeSoftLayer service;
  lab::SoftLayerServer server;
  ClusterContext context;
  std::unique_ptr<Ledger> ledger;
  std::string told;
};

TEST_F(ReplaceTest, ShowsThePriceAndWantsTheSentenceBeforeAnythingIsWritten) {
  write_yaml("sw1, sw2, sw3");
  const Onlooker onlooker(context.folder, sw2_lost());
  Invocation invocation{
      .command = "replace", .config = folder / "skep.yaml", .retry_arguments = {"sw2"}};
  ReplaceOptions options{.node = "sw2", .confirm = "yes"};
  const auto refused = [&] {
    testing::internal::CaptureStderr();
    EXPECT_EQ(run_command(invocation, options), 3);
    EXPECT_TRUE(ledger->intents(IntentKind::Replace).empty());
    EXPECT_TRUE(ledger->intents(IntentKind::Cancel).empty());
    return testing::internal::GetCapturedStderr();
  };
  EXPECT_THAT(refused(),
              HasSubstr("next: skep plan · skep -c " + invocation.config + " replace sw2 --order"));
  options.order = true;
  const std::string words = refused();
  EXPECT_THAT(words, HasSubstr("  ends   guest " + guest_of(kSw2) + " (sw2.example.com"));
  EXPECT_THAT(words, HasSubstr("USD an hour"));
  EXPECT_THAT(words, HasSubstr("the sentence \"cancel " + guest_of(kSw2) + " of vega\" typed"));
}

TEST_F(ReplaceTest, TheOldGuestEndsAndIsForgottenBeforeAnotherMayBeOrdered) {
  EXPECT_EQ(go_on(), std::nullopt) << "nothing is replaced that nobody asked for";
  EXPECT_THAT(to_buy(), IsEmpty());
  begin();
  const Onlooker onlooker(context.folder, sw2_lost());
  EXPECT_EQ(go_on(), std::nullopt) << told;
  EXPECT_THAT(to_buy(), testing::ElementsAre(kSw2));
  EXPECT_FALSE(ledger->has(fact::kAgentKey.of(NodeId("sw2"))));
  EXPECT_EQ(ledger->get(fact::kPrivateAddress.of(NodeId("sw2"))), "10.0.8.12");
  EXPECT_EQ(ledger->get(fact::kReplaced.of(NodeId("sw2"))), true);
  EXPECT_FALSE(ledger->has(fact::kQuorumRecovery));
  EXPECT_EQ(ledger->get(fact::kAgentKey.of(NodeId("sw1"))), "stays");
  EXPECT_FALSE(read_file(context.folder + "/known_hosts.sw2")->has_value());

  order_what_is_missing();
  EXPECT_EQ(service.orders(), 4U);
  EXPECT_EQ(go_on(), std::nullopt);
  EXPECT_THAT(to_buy(), IsEmpty()) << "the new one stays";
}

TEST_F(ReplaceTest, KilledAfterTheGuestWasGoneItForgetsItAndEndsNoOther) {
  begin();
  {
    auto provider = make_softlayer(context);
    const std::vector<NodeId> nodes{kSw2};
    const auto doomed = (*provider)->cancellation().of_nodes(nodes);
    ASSERT_TRUE(doomed && (*provider)->cancellation().end(doomed->front()));
  }
  // Nobody is asked whether it may be spared: it is gone.
  EXPECT_EQ(go_on(), std::nullopt) << told;
  EXPECT_FALSE(ledger->has(fact::kAgentKey.of(NodeId("sw2"))));
  EXPECT_EQ(ledger->intents(IntentKind::Cancel).size(), 1U);
}

TEST_F(ReplaceTest, IsCalledOffWhereTheOthersCannotSpareItAnyMore) {
  begin();
  View view = vega::outage();
  for (NodeView& node : view.nodes) node.stage = Stage::Networked;
  const Onlooker onlooker(context.folder, view);
  EXPECT_EQ(go_on(), 3);
  EXPECT_THAT(told, HasSubstr("sw2 keeps its machine, and is not replaced"));
  EXPECT_THAT(to_buy(), IsEmpty());
  EXPECT_EQ(ledger->get(fact::kAgentKey.of(NodeId("sw2"))), "old");
  EXPECT_EQ(go_on(), std::nullopt) << "the next `up` goes on with the old one";
}

/// The `up` that would have seen it serve was cut off, or it died before it did.
TEST_F(ReplaceTest, TheMachineThatCameInThePlaceOfAnotherIsReplacedInItsTurn) {
  write_yaml("sw1, sw2, sw3, sw4");  // for sw4 an `up` wants a price, too, and ends there
  ASSERT_TRUE(ledger->put({{fact::kReplaced.of(NodeId("sw2")), true}}));
  const Invocation invocation{.command = "replace", .config = folder / "skep.yaml"};
  const ReplaceOptions options{.node = "sw2"};
  const auto said_beside = [&](Beside beside) {
    View view = sw2_lost();
    view.nodes[1].beside = beside;
    const Onlooker onlooker(context.folder, view);
    testing::internal::CaptureStderr();
    EXPECT_EQ(run_command(invocation, options), 3);
    return testing::internal::GetCapturedStderr();
  };
  const std::string ends = "  ends   guest " + guest_of(kSw2);
  EXPECT_THAT(said_beside(Beside::None), testing::Not(HasSubstr(ends))) << "it is on its way";
  EXPECT_THAT(said_beside(Beside::Lost), HasSubstr(ends));
}

TEST_F(ReplaceTest, ACancelThatCameToNothingNamesTheSameGuestsAgain) {
  write_yaml("sw1, sw2, sw3");
  server.locked([&] { service.forbidden = {"deleteObject"}; });
  const CommandLine line =
      parse_command_line({"-c", folder / "skep.yaml", "cancel", "sw2", "--confirm",
                          "cancel " + guest_of(kSw2) + " of vega"});
  testing::internal::CaptureStderr();
  EXPECT_EQ(run_command_line(line), 3);
  EXPECT_THAT(testing::internal::GetCapturedStderr(),
              HasSubstr("next: skep -c " + line.invocation.config + " cancel sw2\n"));
}

TEST_F(ReplaceTest, WhatACutCancelHadEndedIsForgottenBeforeAnotherGuestIsOrdered) {
  {
    auto provider = make_softlayer(context);
    const std::vector<NodeId> nodes{kSw2};
    const auto doomed = (*provider)->cancellation().of_nodes(nodes);
    ASSERT_TRUE(doomed && (*provider)->cancellation().end(doomed->front()));
  }
  context.agreed = {};
  testing::internal::CaptureStderr();
  EXPECT_EQ(bring_up(Invocation{.command = "up"}, UpOptions{}, context), 3);
  EXPECT_THAT(testing::internal::GetCapturedStderr(), HasSubstr("nobody agreed to the price"));
  EXPECT_FALSE(ledger->has(fact::kAgentKey.of(NodeId("sw2"))));
  EXPECT_FALSE(read_file(context.folder + "/known_hosts.sw2")->has_value());
  EXPECT_EQ(ledger->get(fact::kAgentKey.of(NodeId("sw1"))), "stays");
}

TEST_F(ReplaceTest, AGuestIsCancelledAloneOnlyWhereTheOthersCanSpareIt) {
  write_yaml("sw1, sw2, sw3");
  ASSERT_TRUE(ledger->put({{fact::kStateUuid, vega::standing().state_uuid}}));
  View view = vega::outage();
  for (NodeView& node : view.nodes) node.stage = Stage::Networked;
  const auto said_beside = [&](const View& seen, std::vector<std::string> nodes,
                               const std::string& say) {
    const Onlooker onlooker(context.folder, seen);
    testing::internal::CaptureStderr();
    EXPECT_EQ(run_command({.command = "cancel", .config = folder / "skep.yaml"},
                          CancelOptions{.nodes = std::move(nodes), .confirm = say}),
              3);
    EXPECT_THAT(ledger->intents(IntentKind::Cancel), IsEmpty());
    return testing::internal::GetCapturedStderr();
  };
  const std::string sw1 = guest_of(NodeId("sw1"));
  const std::string sw2 = guest_of(kSw2);
  EXPECT_THAT(said_beside(view, {"sw2"}, "cancel " + sw2 + " of vega"),
              HasSubstr("the newest rows may be on sw2 alone; nothing was cancelled"));
  EXPECT_THAT(
      said_beside(vega::standing(), {"sw1", "sw2"}, "cancel " + sw1 + " " + sw2 + " of vega"),
      HasSubstr("one node is taken out at a time; nothing was cancelled"));
  // Nobody's agent is known yet where an `adopt` has still to reach it.
  const std::string sw3 = "cancel " + guest_of(NodeId("sw3")) + " of vega";
  EXPECT_THAT(said_beside(view, {"sw3"}, "no"), HasSubstr("not confirmed"));
  ASSERT_TRUE(ledger->put({{fact::kAdoptionPending, true}}));
  EXPECT_THAT(said_beside(view, {"sw3"}, sw3), HasSubstr("the newest rows may be on sw3 alone"));
  // All of them are for the sentence alone.
  EXPECT_THAT(said_beside(view, {}, "no"), HasSubstr("not confirmed"));
  write_yaml("sw1, sw3");
  EXPECT_THAT(said_beside(vega::standing(), {"sw2"}, "cancel " + sw2 + " of vega"),
              HasSubstr("next: write sw2 there again · skep -c "));
}

/// `cancel` sees only whom the YAML names, and refuses the others.
TEST_F(ReplaceTest, APlanSaysHowAGuestEndsThatTheYamlNamesNoMore) {
  write_yaml("sw1, sw3");
  const Onlooker onlooker(context.folder, vega::standing());
  testing::internal::CaptureStdout();
  EXPECT_EQ(
      run_command({.command = "plan", .config = folder / "skep.yaml", .json = true}, PlanOptions{}),
      0);
  EXPECT_THAT(testing::internal::GetCapturedStdout(),
              HasSubstr("does not name it: write it there again, then skep cancel sw2"));
}

/// With another account's credentials every guest is gone, and each would be bought once more.
TEST_F(ReplaceTest, WhoTakesPartIsNotForgottenForAnAccountThatDoesNotKnowItsGuest) {
  write_yaml("sw1, sw2, sw3");
  const std::string guest = guest_of(kSw2);
  server.locked([&] {
    auto* one = service.find(std::stoll(guest));
    one->cancelled = one->at;
  });
  const auto said_beside = [&](const View& view, const auto& options) {
    const Invocation invocation{.config = folder / "skep.yaml"};
    const Onlooker onlooker(context.folder, view);
    testing::internal::CaptureStderr();
    EXPECT_EQ(run_command(invocation, options), 3);
    EXPECT_EQ(ledger->get(fact::kAgentKey.of(NodeId("sw2"))), "old");
    return testing::internal::GetCapturedStderr();
  };
  const CancelOptions cancel{.nodes = {"sw2"}, .confirm = "no"};
  const ReplaceOptions replace{.node = "sw2", .confirm = "no"};
  const auto is_another = HasSubstr("this account knows no guest " + guest);
  EXPECT_THAT(said_beside(vega::standing(), cancel), is_another);
  EXPECT_THAT(said_beside(vega::standing(), replace), is_another);
  EXPECT_THAT(said_beside(sw2_lost(), cancel), HasSubstr("not confirmed"));
}

TEST_F(ReplaceTest, ACancelWithNothingToEndSaysOfWhom) {
  write_yaml("sw1, sw2, sw3, sw4");
  Invocation invocation{.command = "cancel", .config = folder / "skep.yaml"};
  CancelOptions options{.nodes = {"sw4"}};
  const auto said = [&] {
    testing::internal::CaptureStdout();
    EXPECT_EQ(run_command(invocation, options), 0);
    return testing::internal::GetCapturedStdout();
  };
  EXPECT_EQ(said(), "no guest of sw4 is in the ledger\n");
  options.nodes.clear();
  options.surplus = true;
  EXPECT_EQ(said(), "no guest of vega is there twice\n");
}

}  // namespace replace_test
}  // namespace skep::coordinator
