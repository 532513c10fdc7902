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
#include "coordinator/policy/view_builder.h"
#include "tests/fakes/coordinator/bring_up.h"
#include "tests/fakes/softlayer/server.h"
#include "tests/support/sample_cluster.h"
#include "tests/support/temp_directory.h"

namespace skep::coordinator {
namespace replace_test {

using protocol::Stage;
using testing::HasSubstr;
using testing::IsEmpty;

const NodeId kSw2{"sw2"};

std::string blocking_reason(const View& view, const NodeId& node = kSw2, bool excluded = false) {
  const auto blocker = check_removal(view, node, excluded);
  return blocker ? blocker->message : "";
}

/// The cluster a few seconds after sw2 lost power.
View sw2_lost() {
  View view = sample::degraded();
  view.elapsed = std::chrono::minutes(1);
  for (NodeView& node : view.nodes) node.health->galera.size = 2;
  return view;
}

void mark_lost(NodeView& node) {
  node.condition = NodeCondition::Lost;
}

TEST(RemovalSafetyTest, AllowsRemovingOneOfThree) {
  EXPECT_EQ(blocking_reason(sample::healthy()), "");
  EXPECT_EQ(blocking_reason(sw2_lost()), "");
  // The Galera view still has three members until the others notice the failure.
  EXPECT_EQ(blocking_reason(sample::degraded()), "");
}

TEST(RemovalSafetyTest, AllowsRemovingAStoppedNodeUnlessItStoppedLast) {
  View view = sample::healthy();
  view.down = true;
  for (NodeView& node : view.nodes) {
    node.health = protocol::Health{};
    node.stage = Stage::Prepared;
  }
  view.nodes[0].position = {
      .source = PositionSource::StoppedLast, .uuid = view.state_uuid, .seqno = view.highest_seqno};
  mark_lost(view.nodes[1]);
  EXPECT_EQ(blocking_reason(view), "");
  EXPECT_THAT(blocking_reason(view, NodeId("sw1")), HasSubstr("the newest data may be on sw1"));
  // The same holds while an `up` is waiting for the lost node.
  view.down = false;
  EXPECT_EQ(blocking_reason(view), "");
  --view.nodes[0].position.seqno;
  EXPECT_THAT(blocking_reason(view), HasSubstr("sw2 may have the only copy"));
  // Without a report from sw1, the ledger could be outdated.
  ++view.nodes[0].position.seqno;
  view.nodes[0].health.reset();
  EXPECT_THAT(blocking_reason(view), HasSubstr("sw2 may have the only copy"));
}

TEST(RemovalSafetyTest, RefusesANodeThatMayHaveTheNewestData) {
  View view = sample::outage();
  for (NodeView& node : view.nodes) node.stage = Stage::Networked;
  EXPECT_THAT(blocking_reason(view),
              HasSubstr("no other member is serving, so sw2 may have the only copy"));
  view = sw2_lost();
  view.highest_seqno = 10483;
  EXPECT_THAT(blocking_reason(view), HasSubstr("at seqno 10482, but 10483 was committed"));
  view = sample::healthy();
  view.down = true;
  EXPECT_THAT(blocking_reason(view), HasSubstr("the cluster is stopped"));
  view = sample::healthy();
  view.state_uuid.clear();
  EXPECT_THAT(blocking_reason(view), HasSubstr("never bootstrapped"));
}

/// sw2 shut down cleanly just before a power cut lost the others' unapplied transactions.
TEST(RemovalSafetyTest, RefusesANodeThatWasAheadEvenAfterTheClusterPassesIt) {
  View view = sw2_lost();
  ASSERT_EQ(blocking_reason(view), "");
  const Config config = three_nodes();
  const Request request{};
  const ClusterState state{};
  const Now now{};
  Fleet fleet = make_fleet(config, now.tick);
  protocol::Report report{.reconciler = ReconcilerName("position")};
  report.findings.position = {.data = protocol::DataState::HasState,
                              .position = protocol::Position{view.state_uuid, 86},
                              .ahead_of = 25};
  update_node(fleet.nodes[1], report, now.tick);
  const View observed = build_view({config, request, state, fleet, now}, {}, now);
  view.nodes[1].position = observed.nodes[1].position;
  EXPECT_THAT(blocking_reason(view),
              HasSubstr("sw2 (seqno 86) has transactions that the cluster lacks"));
  // Its disk may be permanently lost, so the operator can accept the loss.
  EXPECT_THAT(blocking_reason(view), HasSubstr("--lose-after 10482"));
  EXPECT_FALSE(check_removal(view, kSw2, false, 10482));
  view.nodes[1].condition = NodeCondition::Refused;
  EXPECT_THAT(check_removal(view, kSw2, false, 10482)->message,
              HasSubstr("move its data directory away"));
}

TEST(RemovalSafetyTest, RefusesWhileAReachableNodeHasInconsistentData) {
  View view = sw2_lost();
  NodeView& sw2 = view.nodes[1];
  sw2.health->set_aside = {{.path = "/opt/mysql/inconsistent.1", .table = ""}};
  EXPECT_THAT(blocking_reason(view), IsEmpty());
  sw2.condition = NodeCondition::None;
  EXPECT_THAT(check_removal(view, kSw2, false).value().fix,
              testing::ElementsAre("skep ssh sw2 -- rm -r /opt/mysql/inconsistent.1"));
  sw2.health->set_aside.clear();
  EXPECT_THAT(blocking_reason(view), IsEmpty());
  ReconcilerView& galera = sw2.reconcilers.emplace_back();
  galera.name = "galera";
  for (const Reason reason : {Reason::NoSpaceToSetAside, Reason::InconsistentDataHeld}) {
    galera.reason = reason;
    EXPECT_EQ(check_removal(view, kSw2, false).value().reason, reason);
  }
}

TEST(RemovalSafetyTest, RefusesWhileAnotherNodeIsNotServing) {
  View view = sw2_lost();
  EXPECT_THAT(blocking_reason(view, NodeId("sw1")),
              HasSubstr("sw1 is an active member, and sw2 is not serving"));
  view = sample::healthy();
  view.nodes[2].stage = Stage::Networked;
  view.nodes[0].health->galera.size = 1;
  EXPECT_THAT(blocking_reason(view), HasSubstr("sw2 is an active member, and sw3 is not serving"));
}

TEST(RemovalSafetyTest, RefusesOneOfTwoMembers) {
  View view = sample::healthy();
  view.nodes.pop_back();
  for (NodeView& node : view.nodes) node.health->galera.size = 2;
  EXPECT_THAT(blocking_reason(view),
              HasSubstr("Galera would lose its quorum and stop: without sw2, only 1 of 2 members"));
  EXPECT_THAT(check_removal(view, kSw2, false)->fix,
              testing::Contains(HasSubstr("skep recover --missing sw2")));
  mark_lost(view.nodes[1]);
  view.nodes[0].health->galera.size = 1;
  // The survivor needs `skep recover --missing sw2` first.
  EXPECT_THAT(blocking_reason(view),
              HasSubstr("Consul would lose its quorum: without sw2, only 1 of 2"));
  view.nodes[0].health->consul_role = protocol::ConsulRole::Voter;
  view.nodes[0].health->consul_leader = true;
  view.nodes[0].health->swarm_role = protocol::SwarmRole::Manager;
  view.nodes[0].health->swarm_leader = true;
  EXPECT_EQ(blocking_reason(view, kSw2, true), "");
  mark_lost(view.nodes[0]);
  view.nodes[1].condition = NodeCondition::None;
  view.nodes[1].health->galera.size = 1;
  EXPECT_THAT(blocking_reason(view, NodeId("sw1")),
              HasSubstr("Consul would lose its quorum: without sw1"));
}

TEST(RemovalSafetyTest, CountsTheVoteUnlessTheNodeIsOffOrExcluded) {
  View view = sw2_lost();
  view.nodes[0].health->galera.size = 1;
  view.nodes[0].health->consul_role = protocol::ConsulRole::Voter;
  view.nodes[0].health->consul_leader = true;
  mark_lost(view.nodes[2]);
  EXPECT_THAT(blocking_reason(view),
              HasSubstr("Consul would lose its quorum: without sw2, only 1 of 3"));
  EXPECT_EQ(blocking_reason(view, kSw2, true), "");
  view.nodes[0].health->consul_role = protocol::ConsulRole::Voter;
  view.nodes[0].health->consul_leader = false;
  EXPECT_THAT(blocking_reason(view, kSw2, true), HasSubstr("Consul would lose its quorum"));
}

/// Cuts a node's power and gives it a new, empty machine.
void swap_machine(BringUp& harness, int number) {
  harness.power_off(number);
  harness.advance(Duration(10'000));
  const test::TempDirectory directory;
  ClusterContext context;
  context.state_dir = directory.path();
  auto facts = forget_machines(context, harness.ledger(), std::array{node(number)});
  ASSERT_TRUE(facts && harness.ledger().put(*facts));
  fakes::FakeAgent* agent = &harness.agent(number);
  std::destroy_at(agent);
  std::construct_at(agent, node(number), harness.cluster);
}

void expect_all_serving(BringUp& harness, const std::string& uuid, int swarms = 1) {
  EXPECT_EQ(harness.cluster.histories, 1);
  EXPECT_EQ(harness.cluster.swarms_created, swarms);
  for (const int i : {1, 2, 3}) {
    EXPECT_TRUE(harness.agent(i).database.primary) << i;
    EXPECT_EQ(harness.agent(i).database.uuid, uuid) << i;
  }
}

TEST(UpAfterReplaceTest, NewMachineJoinsAfterACoordinatorCrashAtAnyWrite) {
  for (std::uint64_t write = 0, writes = 1; write <= writes; ++write) {
    BringUp harness;
    harness.up();
    const std::string uuid = harness.agent(1).database.uuid;
    swap_machine(harness, 2);
    harness.crash_after_write(write);
    const View view = harness.up();
    EXPECT_FALSE(view.error) << "write " << write << ": " << view.error->message;
    expect_all_serving(harness, uuid);
    if (write == 0) writes = harness.writes();
  }
}

TEST(UpAfterReplaceTest, ReplacesTheSourceOfAQuorumRecovery) {
  BringUp harness;
  harness.up();
  const std::string uuid = harness.agent(1).database.uuid;
  harness.cluster.uuid = uuid;
  harness.cluster.views_saved = false;
  for (const int i : {1, 2, 3}) harness.power_off(i);
  harness.start(1);
  harness.advance(Duration(20'000));
  ASSERT_FALSE(harness.run({.kind = RunKind::Recover, .missing = {node(2), node(3)}}).error);
  ASSERT_EQ(harness.ledger().get(fact::kQuorumRecovery), (QuorumRecoveryRequest{2, NodeId("sw1")}));
  for (const int i : {2, 3, 1}) {
    swap_machine(harness, i);
    // check_removal() allows one at a time. The first `up` also restarts the other missing node.
    const View view = harness.up();
    EXPECT_FALSE(view.error) << i << ": " << view.error->message;
  }
  expect_all_serving(harness, uuid);
  EXPECT_FALSE(harness.ledger().has(fact::kQuorumRecovery));
  EXPECT_EQ(harness.agent(1).findings("swarm").swarm.quorum_recovery,
            (protocol::QuorumRecovery{2, protocol::QuorumRecoveryState::Rejoined}));
  EXPECT_EQ(harness.agent(1).findings("consul").consul.quorum_recovery, protocol::QuorumRecovery{});
}

TEST(UpAfterReplaceTest, ReplacesAMachineLostAfterDown) {
  BringUp harness;
  harness.up();
  const std::string uuid = harness.agent(1).database.uuid;
  harness.down();
  harness.power_off(2);
  harness.provider.fail(kSw2, 1'000'000);
  // Only an `up` confirms that the last member to stop still has its data.
  EXPECT_NE(blocking_reason(harness.observe()), "");
  ASSERT_TRUE(harness.up().error);
  EXPECT_EQ(blocking_reason(harness.observe()), "");
  EXPECT_NE(blocking_reason(harness.observe(), NodeId("sw1")), "");

  harness.provider.fail(kSw2, 0);
  swap_machine(harness, 2);
  const View after = harness.up();
  EXPECT_FALSE(after.error) << after.error->message;
  expect_all_serving(harness, uuid, 2);
}

TEST(UpAfterReplaceTest, ReplacesAMachineLostBeforeDown) {
  BringUp harness;
  harness.up();
  const std::string uuid = harness.agent(1).database.uuid;
  harness.power_off(3);
  harness.provider.fail(NodeId("sw3"), 1'000'000);
  harness.advance(Duration(10'000));
  ASSERT_TRUE(harness.down().error);
  EXPECT_EQ(blocking_reason(harness.observe(), NodeId("sw3")), "");
  EXPECT_NE(blocking_reason(harness.observe(), NodeId("sw1")), "");

  harness.provider.fail(NodeId("sw3"), 0);
  swap_machine(harness, 3);
  const View after = harness.up();
  EXPECT_FALSE(after.error) << after.error->message;
  expect_all_serving(harness, uuid, 2);
}

TEST(UpAfterReplaceTest, RequiresLoseAfterForTheLastMemberToStop) {
  BringUp harness;
  harness.up();
  const std::string uuid = harness.agent(1).database.uuid;
  harness.down();
  const std::int64_t reached = harness.agent(1).database.seqno;
  const std::int64_t left = harness.agent(2).database.seqno;
  ASSERT_LT(left, reached);
  const NodeId last("sw1");
  harness.power_off(1);
  harness.provider.fail(last, 1'000'000);
  ASSERT_TRUE(harness.up().error);
  const View view = harness.observe();
  EXPECT_THAT(blocking_reason(view, last), HasSubstr("--lose-after " + std::to_string(left)));
  EXPECT_TRUE(check_removal(view, last, false, reached));
  EXPECT_FALSE(check_removal(view, last, false, left));

  harness.provider.fail(last, 0);
  swap_machine(harness, 1);
  const View refused = harness.up();
  ASSERT_TRUE(refused.error);
  EXPECT_THAT(refused.error->message, HasSubstr("skep up --lose-after"));
  const View after = harness.run({.kind = RunKind::Up, .lose_after = left});
  EXPECT_FALSE(after.error) << after.error->message;
  expect_all_serving(harness, uuid, 2);
  EXPECT_TRUE(harness.ledger().has(fact::kSeqnoLoweredEpoch));
}

/// Acts like a concurrent `skep status --watch`: serves a fixed view and yields the lock.
class FakeReader {
 public:
  FakeReader(std::string directory, View view)
      : thread_([directory = std::move(directory),
                 view = std::move(view)](const std::stop_token& stop) {
          while (!stop.stop_requested()) {
            hold_lock(directory, view, stop);
            std::this_thread::sleep_for(Duration(20));
          }
        }) {}

 private:
  static void hold_lock(const std::string& directory, const View& view,
                        const std::stop_token& stop) {
    auto lock = CoordinatorLock::acquire_for_reading(directory);
    if (lock) lock->publish(view);
    while (lock && !lock->yield_requested() && !stop.stop_requested()) {
      lock->pump(SystemClock().now().tick);
      std::this_thread::sleep_for(Duration(2));
    }
  }

  std::jthread thread_;
};

/// Three running guests in a fake SoftLayer account, served over real HTTP.
class ReplaceTest : public testing::Test {
 protected:
  ReplaceTest() : service("skep", "k"), server(service, 0) {
    ::unsetenv("SUDO_USER");  // Otherwise suggested commands would start with sudo.
    service.fingerprint = lab::md5_fingerprint;
    EXPECT_TRUE(replace_file(directory / "cred", "username = skep\napi_key = k\n", 0600));
    context.file = context.config.path = "vega.yaml";
    context.state_dir = directory / ".skep";
    Config& config = context.config;
    config.cluster = "vega";
    config.provider = ProviderKind::SoftLayer;
    config.softlayer.domain = "example.com";
    config.softlayer.endpoint = server.base();
    config.softlayer.credentials.file = directory / "cred";
    config.softlayer.shape.datacenter = "tor01";
    for (const char* name : {"sw1", "sw2", "sw3"}) {
      NodeConfig node;
      node.name = NodeId(name);
      node.guest = config.softlayer.shape;
      config.nodes.push_back(node);
    }
    auto loaded = open_ledger(context);
    EXPECT_TRUE(loaded);
    ledger = std::move(*loaded);
    order_missing_guests();
    server.advance(Duration{20 * 60'000});
    EXPECT_TRUE(ledger->put({{fact::kAgentKey.of(NodeId("sw2")), "old"},
                             {fact::kPrivateAddress.of(NodeId("sw2")), "10.0.8.12"},
                             {fact::kQuorumRecovery, QuorumRecoveryRequest{4, NodeId("sw2")}},
                             {fact::kAgentKey.of(NodeId("sw1")), "stays"}}));
    EXPECT_TRUE(replace_file(context.state_dir + "/known_hosts.sw2", "old"));
    // Gives a FakeReader time to retake the lock during each API call, even on a busy machine.
    server.response_delay = Duration{100};
  }

  void order_missing_guests() {
    auto quoter = make_softlayer(context);
    ASSERT_TRUE(quoter);
    const auto quotes = (*quoter)->prices((*quoter)->nodes_to_order());
    ASSERT_TRUE(quotes) << quotes.error().message;
    context.approved_orders = make_approval(context.config, *quotes);
    auto provider = make_softlayer(context);
    ASSERT_TRUE(provider && (*provider)->prepare());
    for (const NodeConfig& node : context.config.nodes) {
      EXPECT_TRUE((*provider)->order(node.name)) << node.name.value;
    }
  }
  void write_yaml(const std::string& nodes) {
    ASSERT_TRUE(replace_file(directory / "skep.yaml",
                             "cluster: vega\nprovider: softlayer\nnodes: [" + nodes +
                                 "]\nsoftlayer:\n  credentials: {file: cred}\n"
                                 "  domain: example.com\n  datacenter: tor01\n  endpoint: \"" +
                                 server.base() + "\"\n"));
  }
  std::string guest_id(const NodeId& node) {
    std::string guest;
    for (const Intent& entry : ledger->intents(IntentKind::Purchase)) {
      if (entry.node == node) guest = std::to_string(entry.outcome.guest_id);
    }
    return guest;
  }
  void begin() {
    EXPECT_TRUE(ledger->begin({.node = kSw2, .params = ReplaceIntent{guest_id(kSw2)}}));
  }
  std::vector<NodeId> to_buy() { return (*make_softlayer(context))->nodes_to_order(); }
  std::optional<int> resume() {
    testing::internal::CaptureStderr();
    const auto status = resume_replacements(Invocation{.command = "up"}, UpOptions{}, context);
    output = testing::internal::GetCapturedStderr();
    return status;
  }

  test::TempDirectory directory;
  fakes::FakeSoftLayer service;
  lab::SoftLayerServer server;
  ClusterContext context;
  std::unique_ptr<Ledger> ledger;
  std::string output;
};

TEST_F(ReplaceTest, RequiresApprovalAndConfirmationBeforeAnyWrite) {
  write_yaml("sw1, sw2, sw3");
  const FakeReader reader(context.state_dir, sw2_lost());
  Invocation invocation{
      .command = "replace", .config = directory / "skep.yaml", .retry_arguments = {"sw2"}};
  ReplaceOptions options{.node = "sw2", .confirm = "yes"};
  const auto refused = [&] {
    testing::internal::CaptureStderr();
    EXPECT_EQ(run_command(invocation, options), 3);
    EXPECT_TRUE(ledger->intents(IntentKind::Replace).empty());
    EXPECT_TRUE(ledger->intents(IntentKind::Cancel).empty());
    return testing::internal::GetCapturedStderr();
  };
  EXPECT_THAT(refused(), HasSubstr("skep -c " + invocation.config + " replace sw2 --order"));
  options.order = true;
  const std::string message = refused();
  EXPECT_THAT(message, HasSubstr("  Destroy   guest " + guest_id(kSw2) + " (sw2.example.com"));
  EXPECT_THAT(message, HasSubstr("USD an hour"));
  EXPECT_THAT(message, HasSubstr("--confirm \"cancel " + guest_id(kSw2) + " of vega\""));
}

TEST_F(ReplaceTest, CancelsAndForgetsTheOldGuestBeforeOrdering) {
  EXPECT_EQ(resume(), std::nullopt) << "no replacement was requested";
  EXPECT_THAT(to_buy(), IsEmpty());
  begin();
  const FakeReader reader(context.state_dir, sw2_lost());
  EXPECT_EQ(resume(), std::nullopt) << output;
  EXPECT_THAT(to_buy(), testing::ElementsAre(kSw2));
  EXPECT_FALSE(ledger->has(fact::kAgentKey.of(NodeId("sw2"))));
  EXPECT_EQ(ledger->get(fact::kPrivateAddress.of(NodeId("sw2"))), "10.0.8.12");
  EXPECT_EQ(ledger->get(fact::kReplaced.of(NodeId("sw2"))), true);
  EXPECT_FALSE(ledger->has(fact::kQuorumRecovery));
  EXPECT_EQ(ledger->get(fact::kAgentKey.of(NodeId("sw1"))), "stays");
  EXPECT_FALSE(read_file(context.state_dir + "/known_hosts.sw2")->has_value());

  order_missing_guests();
  EXPECT_EQ(service.orders(), 4U);
  EXPECT_EQ(resume(), std::nullopt);
  EXPECT_THAT(to_buy(), IsEmpty()) << "the new guest must be kept";
}

TEST_F(ReplaceTest, ResumesAfterTheGuestWasCancelled) {
  begin();
  {
    auto provider = make_softlayer(context);
    const std::vector<NodeId> nodes{kSw2};
    const auto targets = (*provider)->canceller().find_guests(nodes);
    ASSERT_TRUE(targets && (*provider)->canceller().cancel(targets->front()));
  }
  // No safety check is needed, because the guest is already gone.
  EXPECT_EQ(resume(), std::nullopt) << output;
  EXPECT_FALSE(ledger->has(fact::kAgentKey.of(NodeId("sw2"))));
  EXPECT_EQ(ledger->intents(IntentKind::Cancel).size(), 1U);
}

TEST_F(ReplaceTest, AbortsIfRemovalHasBecomeUnsafe) {
  begin();
  View view = sample::outage();
  for (NodeView& node : view.nodes) node.stage = Stage::Networked;
  const FakeReader reader(context.state_dir, view);
  EXPECT_EQ(resume(), 3);
  EXPECT_THAT(output, HasSubstr("the replacement of sw2 was aborted"));
  EXPECT_THAT(to_buy(), IsEmpty());
  EXPECT_EQ(ledger->get(fact::kAgentKey.of(NodeId("sw2"))), "old");
  EXPECT_EQ(resume(), std::nullopt) << "the next `up` keeps the old guest";
}

/// fact::kReplaced is still set if `up` was interrupted or the new machine failed before serving.
TEST_F(ReplaceTest, ReplacesAReplacementThatIsLost) {
  write_yaml("sw1, sw2, sw3, sw4");  // `up` stops at the price prompt for sw4.
  ASSERT_TRUE(ledger->put({{fact::kReplaced.of(NodeId("sw2")), true}}));
  const Invocation invocation{.command = "replace", .config = directory / "skep.yaml"};
  const ReplaceOptions options{.node = "sw2"};
  const auto run_with = [&](NodeCondition condition) {
    View view = sw2_lost();
    view.nodes[1].condition = condition;
    const FakeReader reader(context.state_dir, view);
    testing::internal::CaptureStderr();
    EXPECT_EQ(run_command(invocation, options), 3);
    return testing::internal::GetCapturedStderr();
  };
  const std::string destroy_line = "  Destroy   guest " + guest_id(kSw2);
  EXPECT_THAT(run_with(NodeCondition::None), testing::Not(HasSubstr(destroy_line)))
      << "it is still starting";
  EXPECT_THAT(run_with(NodeCondition::Lost), HasSubstr(destroy_line));
}

TEST_F(ReplaceTest, FailedCancelSuggestsTheSameNodes) {
  write_yaml("sw1, sw2, sw3");
  server.locked([&] { service.forbidden = {"deleteObject"}; });
  const CommandLine line =
      parse_command_line({"-c", directory / "skep.yaml", "cancel", "sw2", "--confirm",
                          "cancel " + guest_id(kSw2) + " of vega"});
  testing::internal::CaptureStderr();
  EXPECT_EQ(run_command_line(line), 3);
  EXPECT_THAT(testing::internal::GetCapturedStderr(),
              HasSubstr("  skep -c " + line.invocation.config + " cancel sw2\n"));
}

TEST_F(ReplaceTest, UpFinishesAnInterruptedCancelBeforeOrdering) {
  {
    auto provider = make_softlayer(context);
    const std::vector<NodeId> nodes{kSw2};
    const auto targets = (*provider)->canceller().find_guests(nodes);
    ASSERT_TRUE(targets && (*provider)->canceller().cancel(targets->front()));
  }
  context.approved_orders = {};
  testing::internal::CaptureStderr();
  EXPECT_EQ(bring_up(Invocation{.command = "up"}, UpOptions{}, context), 3);
  EXPECT_THAT(testing::internal::GetCapturedStderr(), HasSubstr("the price was not approved"));
  EXPECT_FALSE(ledger->has(fact::kAgentKey.of(NodeId("sw2"))));
  EXPECT_FALSE(read_file(context.state_dir + "/known_hosts.sw2")->has_value());
  EXPECT_EQ(ledger->get(fact::kAgentKey.of(NodeId("sw1"))), "stays");
}

TEST_F(ReplaceTest, PartialCancelRunsTheSafetyChecks) {
  write_yaml("sw1, sw2, sw3");
  ASSERT_TRUE(ledger->put({{fact::kStateUuid, sample::healthy().state_uuid}}));
  View view = sample::outage();
  for (NodeView& node : view.nodes) node.stage = Stage::Networked;
  const auto run_with = [&](const View& observed, std::vector<std::string> nodes,
                            const std::string& phrase) {
    const FakeReader reader(context.state_dir, observed);
    testing::internal::CaptureStderr();
    EXPECT_EQ(run_command({.command = "cancel", .config = directory / "skep.yaml"},
                          CancelOptions{.nodes = std::move(nodes), .confirm = phrase}),
              3);
    EXPECT_THAT(ledger->intents(IntentKind::Cancel), IsEmpty());
    return testing::internal::GetCapturedStderr();
  };
  const std::string sw1 = guest_id(NodeId("sw1"));
  const std::string sw2 = guest_id(kSw2);
  EXPECT_THAT(run_with(view, {"sw2"}, "cancel " + sw2 + " of vega"),
              HasSubstr("sw2 may have the only copy of the newest data; nothing was cancelled"));
  EXPECT_THAT(run_with(sample::healthy(), {"sw1", "sw2"}, "cancel " + sw1 + " " + sw2 + " of vega"),
              HasSubstr("only one node can be removed at a time; nothing was cancelled"));
  // During adoption, a node without an agent key may still have data.
  const std::string sw3 = "cancel " + guest_id(NodeId("sw3")) + " of vega";
  EXPECT_THAT(run_with(view, {"sw3"}, "no"), HasSubstr("not confirmed"));
  ASSERT_TRUE(ledger->put({{fact::kAdoptionPending, true}}));
  EXPECT_THAT(run_with(view, {"sw3"}, sw3), HasSubstr("sw3 may have the only copy"));
  // Cancelling all guests needs only the confirmation.
  EXPECT_THAT(run_with(view, {}, "no"), HasSubstr("not confirmed"));
  write_yaml("sw1, sw3");
  EXPECT_THAT(run_with(sample::healthy(), {"sw2"}, "cancel " + sw2 + " of vega"),
              HasSubstr("Add sw2 to the file again.\n            skep -c "));
}

/// `cancel` can run its safety checks only for nodes in skep.yaml.
TEST_F(ReplaceTest, PlanListsAGuestThatIsNoLongerConfigured) {
  write_yaml("sw1, sw3");
  const FakeReader reader(context.state_dir, sample::healthy());
  testing::internal::CaptureStdout();
  EXPECT_EQ(run_command({.command = "plan", .config = directory / "skep.yaml", .json = true},
                        PlanOptions{}),
            0);
  EXPECT_THAT(testing::internal::GetCapturedStdout(),
              HasSubstr("add it again, then run `skep cancel sw2`"));
}

/// In another account every guest appears deleted, so each would be ordered again.
TEST_F(ReplaceTest, RefusesWithTheCredentialsOfAnotherAccount) {
  write_yaml("sw1, sw2, sw3");
  const std::string guest = guest_id(kSw2);
  server.locked([&] {
    auto* entry = service.find(std::stoll(guest));
    entry->cancelled = entry->at;
  });
  const auto run_with = [&](const View& view, const auto& options) {
    const Invocation invocation{.config = directory / "skep.yaml"};
    const FakeReader reader(context.state_dir, view);
    testing::internal::CaptureStderr();
    EXPECT_EQ(run_command(invocation, options), 3);
    EXPECT_EQ(ledger->get(fact::kAgentKey.of(NodeId("sw2"))), "old");
    return testing::internal::GetCapturedStderr();
  };
  const CancelOptions cancel{.nodes = {"sw2"}, .confirm = "no"};
  const ReplaceOptions replace{.node = "sw2", .confirm = "no"};
  const auto wrong_account = HasSubstr("this SoftLayer account has no guest " + guest);
  EXPECT_THAT(run_with(sample::healthy(), cancel), wrong_account);
  EXPECT_THAT(run_with(sample::healthy(), replace), wrong_account);
  EXPECT_THAT(run_with(sw2_lost(), cancel), HasSubstr("not confirmed"));
}

TEST_F(ReplaceTest, CancelReportsWhenThereIsNothingToDo) {
  write_yaml("sw1, sw2, sw3, sw4");
  Invocation invocation{.command = "cancel", .config = directory / "skep.yaml"};
  CancelOptions options{.nodes = {"sw4"}};
  const auto cancel_output = [&] {
    testing::internal::CaptureStdout();
    EXPECT_EQ(run_command(invocation, options), 0);
    return testing::internal::GetCapturedStdout();
  };
  EXPECT_EQ(cancel_output(), "Nothing to cancel: no guests for sw4.\n");
  options.nodes.clear();
  options.surplus = true;
  EXPECT_EQ(cancel_output(), "Nothing to cancel: no duplicate guests for vega.\n");
}

}  // namespace replace_test
}  // namespace skep::coordinator
