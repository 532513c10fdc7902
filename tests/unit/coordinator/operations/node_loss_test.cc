// Loses a machine for good at each step of each operation. The results are in
// coordinator/operations/README.md.

#include <set>

#include "common/reasons/operations.h"
#include "common/strings.h"
#include "tests/unit/coordinator/operations/membership_fixture.h"

namespace skep::coordinator {
namespace node_loss_test {

using namespace std::chrono_literals;
using testing::IsEmpty;

constexpr const char* kNewSeries = "11.8";

Request start(OperationParams params) {
  return OperateRequest{.operation = std::move(params)};
}

Request restore(BringUp& harness, bool discards) {
  return start(RestoreParams{.target = {.backup = "b1"},
                             .server = harness.ledger().get(fact::kServerSettings),
                             .origin = harness.ledger().get(fact::kClusterId),
                             .discards = discards});
}

/// A cluster of three nodes, and an operator who deals with the loss of one.
class Cluster : public MembershipTest {
 public:
  using MembershipTest::harness;
  using Command = Request (*)(BringUp&);

  Cluster() {
    harness.config().galera.image.clear();
    harness.config().galera.series = "10.11";
    EXPECT_EQ(error_of(harness.up()), "");
    original_ = harness.config();
  }
  void TestBody() override {}

  /// Runs the command up to a step whose kind is not in `tried`, or has not been tried in that
  /// state. Kills the command there, and loses the step's node. Returns false if there is none.
  bool lose_node_at_new_step(Command command, std::set<std::pair<StepKind, StepState>>& tried) {
    harness.kills_after_write = [&] {
      if (unfinished().empty()) return false;
      step = unfinished().back().steps[unfinished().back().current];
      lost_ = step.node.empty() ? node(2) : step.node;
      return harness.provider.exists(lost_) && tried.emplace(step.kind, step.state).second;
    };
    harness.run(command(harness));
    harness.kills_after_write = nullptr;
    if (unfinished().empty()) return false;
    has_switched_data_ = has_switched_data(unfinished().back().steps);
    lose(lost_);
    harness.on_step = [this](Duration) {
      is_destroyed_ = is_destroyed_ || !harness.provider.exists(lost_);
      if (is_destroyed_) harness.provider.fail(lost_, 0);  // A new machine may take its name.
    };
    harness.advance(10s);
    return true;
  }

  /// Returns whether the operation has ended. Only an upgrade cannot, once a member has it.
  bool abort() {
    View view = abort_operation();
    // This also lets a restore find that it is blocked, which allows an abort.
    if (!unfinished().empty()) view = harness.run(OperateRequest{});
    if (!unfinished().empty()) view = abort_operation();
    EXPECT_TRUE(unfinished().empty() || has_upgraded()) << error_of(view);
    if (!has_upgraded()) harness.config() = original_;
    return unfinished().empty();
  }

  /// After the switch of a restore, the lost machine may have had the only copy.
  void restore_again_if_needed() {
    const bool is_copy_lost = step.kind == StepKind::StartRestored || members().empty();
    if (!has_switched_data_ || !is_copy_lost) return;
    if (!unfinished().empty()) abort();
    EXPECT_EQ(error_of(harness.run(restore(harness, false))), "");
  }

  void expect_survivors_in_service() {
    harness.run(WatchRequest{}, 15s);
    EXPECT_NE(members(), "");
    for (const fakes::FakeAgent* agent : harness.agents()) {
      if (agent->node() == lost_) continue;
      // A lost joiner keeps its turn until it is replaced, because it may only be cut off.
      EXPECT_TRUE(agent->database.primary || has_switched_data_) << agent->node().value;
      EXPECT_FALSE(agent->spec()->self().drained) << agent->node().value;
    }
    EXPECT_THAT(harness.ledger().facts().nodes_with(fact::kTask), IsEmpty());
    EXPECT_THAT(harness.ledger().facts().nodes_with(fact::kMaintenance), IsEmpty());
  }

  /// Replaces the lost machine, unless the operation was about to remove it anyway.
  void replace_and_finish() {
    if (!is_destroyed_ &&
        reason_of(operate(ReplaceParams{{lost_}})) == Reason::OperationInProgress) {
      // An operation that is adding or removing the machine has to be aborted first.
      EXPECT_TRUE(abort());
      if (!is_destroyed_) operate(ReplaceParams{{lost_}});
    }
    EXPECT_TRUE(is_destroyed_) << error_of(harness.current_view());
    if (!unfinished().empty()) harness.run(OperateRequest{});
    EXPECT_TRUE(unfinished().empty()) << error_of(harness.current_view());
    EXPECT_EQ(error_of(harness.run(UpRequest{.backup_confirmed = true})), "");
    EXPECT_EQ(split(members(), ' ').size(), 3U) << members();
    EXPECT_THAT(harness.ledger().facts().nodes_with(fact::kMaintenance), IsEmpty());
  }

  Step step;

 private:
  const std::vector<Operation>& unfinished() {
    return harness.ledger().facts().get(fact::kOperations);
  }
  bool has_upgraded() {
    const Facts& facts = harness.ledger().facts();
    return facts.get(fact::kServerSettings).series == kNewSeries ||
           facts.get(fact::kNodeSettings.of(node(1))).series == kNewSeries;
  }

  Config original_;
  NodeId lost_;
  bool is_destroyed_ = false;
  bool has_switched_data_ = false;
};

struct Case {
  const char* name;
  Cluster::Command command;
};

// GiveDiskParams and CommandParams are not listed, because their steps wait for no node.
// Neither do the steps that change a site's role or its following (site_test.cc).
// pairing_test.cc loses a node while a replica is added.
// encrypt_test.cc loses one while its disk is wiped.
static_assert(std::variant_size_v<OperationParams> == 23, "add the new kind of operation below");

const Case kCases[] = {
    {"reboot",
     [](BringUp&) {
       return start(RestartParams{{node(2)}, true, true});
     }},
    {"replace", [](BringUp&) { return start(ReplaceParams{{node(2)}}); }},
    {"remove", [](BringUp&) { return start(RemoveParams{{node(2)}}); }},
    {"resync",
     [](BringUp&) {
       return start(ResyncParams{node(2), node(1)});
     }},
    {"repair",
     [](BringUp&) {
       return start(RepairParams{{"shop", "orders"}, node(2)});
     }},
    {"alter",
     [](BringUp&) {
       return start(AlterParams{{"shop", "orders"}, "FORCE"});
     }},
    {"switchover", [](BringUp&) { return start(SwitchoverParams{node(2)}); }},
    {"eject",
     [](BringUp&) {
       return start(EjectParams{node(2), 5s});
     }},
    {"password",
     [](BringUp&) {
       return start(RotatePasswordParams{"app", 1});
     }},
    {"rotate", [](BringUp&) { return start(RotateParams{RotationScope::All}); }},
    {"restore", [](BringUp& harness) { return restore(harness, false); }},
    {"restore_discard", [](BringUp& harness) { return restore(harness, true); }},
    {"set_online",
     [](BringUp& harness) -> Request {
       harness.config().galera.settings = {"max_connections=400"};
       return UpRequest{};
     }},
    {"set_restart",
     [](BringUp& harness) -> Request {
       harness.config().galera.buffer_pool = mib(320);
       return UpRequest{};
     }},
    {"upgrade",
     [](BringUp& harness) -> Request {
       harness.config().galera.series = kNewSeries;
       return UpRequest{.backup_confirmed = true};
     }},
};

class NodeLossTest : public testing::TestWithParam<Case> {
 protected:
  void at_each_step(const std::function<void(Cluster&)>& check) {
    for (std::set<std::pair<StepKind, StepState>> tried;;) {
      Cluster cluster;
      if (!cluster.lose_node_at_new_step(GetParam().command, tried)) {
        EXPECT_THAT(tried, testing::Not(IsEmpty()));
        return;
      }
      SCOPED_TRACE(std::string(protocol::to_string(cluster.step.kind)) + " " +
                   std::string(protocol::to_string(cluster.step.state)) + " on " +
                   cluster.step.node.value);
      check(cluster);
    }
  }
};

TEST_P(NodeLossTest, AnAbortCompletesWithoutTheNode) {
  at_each_step([](Cluster& cluster) {
    const bool ended = cluster.abort();
    cluster.restore_again_if_needed();
    if (ended) cluster.expect_survivors_in_service();
    cluster.replace_and_finish();
  });
}

TEST_P(NodeLossTest, TheNodeCanBeReplacedWithoutAnAbort) {
  at_each_step([](Cluster& cluster) {
    cluster.restore_again_if_needed();
    cluster.replace_and_finish();
  });
}

INSTANTIATE_TEST_SUITE_P(All, NodeLossTest, testing::ValuesIn(kCases),
                         [](const auto& test) { return test.param.name; });

/// Returns the value of --lose-after in the fix of a refusal, or nullopt if there is none.
std::optional<std::int64_t> offered_loss(const View& view) {
  if (!view.error) return std::nullopt;
  for (const std::string& fix : view.error->explanation.fix) {
    const auto words = split(fix, ' ');
    const auto option = std::ranges::find(words, "--lose-after");
    if (option != words.end()) return parse_integer<std::int64_t>(*std::next(option));
  }
  return std::nullopt;
}

/// Loses a machine after each write to the ledger of a command that stops the cluster.
class StoppingCluster : public MembershipTest {
 public:
  void TestBody() override {}

  /// Returns false if the command has finished, or bootstrapped the cluster again, by then. The
  /// loss of the only member of a running cluster is an outage, which `skep recover` handles.
  bool lose_during(const Request& command, int write, const NodeId& lost) {
    uuid_ = harness.up().state_uuid;
    const auto bootstrapped = [&] { return harness.ledger().facts().get(fact::kBootstrapGate); };
    const Incarnation first = bootstrapped();
    harness.kills_after_write = [&] { return --write == 0; };
    harness.run(command);
    harness.kills_after_write = nullptr;
    lose(lost);
    harness.on_step = [this, lost](Duration) {
      if (!harness.provider.exists(lost)) harness.provider.fail(lost, 0);
    };
    harness.advance(10s);
    return write == 0 && bootstrapped() <= first;
  }

  void expect_a_replacement_to_start_it(const NodeId& lost) {
    EXPECT_NE(error_of(harness.up()), "");
    const auto seqno = offered_loss(operate(ReplaceParams{{lost}}));
    if (seqno) {
      EXPECT_EQ(error_of(operate(ReplaceParams{.nodes = {lost}, .lose_after = seqno})), "");
    }
    const View view = harness.run(UpRequest{.lose_after = seqno});
    EXPECT_EQ(error_of(view), "");
    EXPECT_EQ(view.state_uuid, uuid_);
    EXPECT_EQ(split(members(), ' ').size(), 3U) << members();
  }

 private:
  std::string uuid_;
};

TEST(NodeLossWhileStopping, AReplacementStartsTheClusterAgain) {
  for (const Request& command :
       {Request{DownRequest{}}, Request{UpRequest{.rebuild = true, .token = "rebuild"}}}) {
    for (const NodeId& lost : {node(1), node(3)}) {
      for (int write = 1;; ++write) {
        SCOPED_TRACE(lost.value + " after write " + std::to_string(write));
        StoppingCluster cluster;
        if (!cluster.lose_during(command, write, lost)) break;
        cluster.expect_a_replacement_to_start_it(lost);
      }
    }
  }
}

}  // namespace node_loss_test
}  // namespace skep::coordinator
