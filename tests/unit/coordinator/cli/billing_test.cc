// Tests for the commands that order and cancel billed guests.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdlib>
#include <memory>
#include <thread>

#include "common/files.h"
#include "common/processes.h"
#include "coordinator/api/control/coordinator_lock.h"
#include "coordinator/cli/parser/command_line.h"
#include "coordinator/cluster/provider_factory.h"
#include "coordinator/cluster/state_directory.h"
#include "coordinator/model/nodes/roster.h"
#include "coordinator/providers/billing_account.h"
#include "tests/fakes/softlayer/server.h"
#include "tests/support/sample_cluster.h"
#include "tests/support/temp_directory.h"

namespace skep::coordinator {
namespace billing_test {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

const NodeId kSw1{"sw1"};
const NodeId kSw2{"sw2"};
const NodeId kSw3{"sw3"};

/// The cluster a few seconds after sw2 lost power.
View sw2_lost() {
  View view = sample::degraded();
  view.elapsed = std::chrono::minutes(1);
  for (NodeView& node : view.nodes) node.health->galera.size = 2;
  return view;
}

/// Acts like a concurrent `skep status --watch`: serves a fixed view and yields the lock.
class FakeReader {
 public:
  FakeReader(const std::string& directory, const View& view)
      : thread_([directory, view](const std::stop_token& stop) {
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

/// Three provisioned guests in a fake SoftLayer account, served over real HTTP.
class BillingTest : public testing::Test {
 protected:
  BillingTest() : service("skep", "k"), server(service, 0) {}

  void SetUp() override {
    ::unsetenv("SUDO_USER");  // Otherwise suggested commands would start with sudo.
    service.fingerprint = lab::md5_fingerprint;
    ASSERT_TRUE(replace_file(directory / "cred", "username = skep\napi_key = k\n", 0600));
    write_yaml("sw1, sw2, sw3");
    context = std::make_unique<ClusterContext>(load_context(directory / "skep.yaml").value());
    ledger = std::move(*open_ledger(*context));
    provider = std::move(*make_provider(*context));
    const auto quote = provider->quote(context->roster);
    ASSERT_TRUE(quote) << quote.error().message;
    for (const NodeConfig& node : context->roster) {
      ASSERT_TRUE(ledger->put({roster_update(node), {fact::kEnvironmentKnown, true}}));
      ASSERT_TRUE(provider->order(node, quote->approval.at(node.name)));
    }
    server.advance(Duration{20 * 60'000});
    ASSERT_TRUE(replace_file(context->state_dir + "/known_hosts.sw2", "old"));
  }

  void write_yaml(const std::string& nodes) {
    ASSERT_TRUE(replace_file(directory / "skep.yaml",
                             "cluster: vega\nprovider: softlayer\nnodes: [" + nodes +
                                 "]\nsoftlayer:\n  credentials: {file: cred}\n"
                                 "  domain: example.com\n  datacenter: tor01\n  route_check: off\n"
                                 "  endpoint: \"" +
                                 server.base() + "\"\n"));
  }
  std::string guest_id(const NodeId& node) {
    std::string guest;
    for (const Intent& entry : ledger->intents(IntentKind::Purchase)) {
      if (entry.node == node) guest = std::to_string(entry.outcome.guest_id);
    }
    return guest;
  }
  std::string phrase(const std::vector<NodeId>& nodes) {
    std::string text = "cancel";
    for (const NodeId& node : nodes) text += " " + guest_id(node);
    return text + " of vega";
  }
  std::vector<NodeId> purchased() { return provider->billing_account()->purchased_nodes(); }

  /// Runs a command, checks its exit status and returns all of its output.
  std::string expect_exit(int expected, std::vector<std::string> arguments) {
    arguments.insert(arguments.begin(), {"-c", directory / "skep.yaml"});
    testing::internal::CaptureStdout();
    testing::internal::CaptureStderr();
    const int status = run_command_line(parse_command_line(arguments));
    std::string output = testing::internal::GetCapturedStderr();
    output += testing::internal::GetCapturedStdout();
    EXPECT_EQ(status, expected) << output;
    return output;
  }
  /// Runs a command that must change nothing while the cluster looks like `view`.
  std::string expect_refused(const View& view, const std::vector<std::string>& arguments) {
    const FakeReader reader(context->state_dir, view);
    std::string output = expect_exit(3, arguments);
    EXPECT_THAT(ledger->intents(IntentKind::Cancel), IsEmpty());
    EXPECT_FALSE(ledger->has(fact::kOperations));
    EXPECT_EQ(service.orders(), 3U);
    return output;
  }

  test::TempDirectory directory;
  fakes::FakeSoftLayer service;
  lab::SoftLayerServer server;
  std::unique_ptr<ClusterContext> context;
  std::unique_ptr<Ledger> ledger;
  std::unique_ptr<Provider> provider;
};

TEST_F(BillingTest, ReplaceRequiresApprovalAndConfirmation) {
  EXPECT_THAT(expect_refused(sw2_lost(), {"replace", "sw2", "--confirm", "replace sw2 of vega"}),
              HasSubstr("replace sw2 --order"));
  const std::string output =
      expect_refused(sw2_lost(), {"replace", "sw2", "--order", "--confirm", "yes"});
  EXPECT_THAT(output, HasSubstr("USD an hour"));
  EXPECT_THAT(output, HasSubstr("--confirm \"replace sw2 of vega\""));
}

TEST_F(BillingTest, CancelsAndForgetsOnlyTheNamedGuest) {
  expect_exit(0, {"cancel", "sw2", "--confirm", phrase({kSw2})});

  EXPECT_THAT(purchased(), ElementsAre(kSw1, kSw3));
  EXPECT_FALSE(read_file(context->state_dir + "/known_hosts.sw2")->has_value());
  EXPECT_THAT(expect_exit(3, {"up", "--yes"}), HasSubstr("the price was not approved"));
}

TEST_F(BillingTest, FailedCancelResumesWithTheSameNodes) {
  server.locked([&] { service.forbidden = {"deleteObject"}; });
  EXPECT_THAT(expect_exit(3, {"cancel", "sw2", "--confirm", phrase({kSw2})}),
              HasSubstr("still billed"));
  server.locked([&] { service.forbidden.clear(); });

  expect_exit(0, {"cancel", "sw2"});

  EXPECT_THAT(purchased(), ElementsAre(kSw1, kSw3));
}

TEST_F(BillingTest, CancellingEverythingResetsTheCluster) {
  ASSERT_TRUE(ledger->put({{fact::kStateUuid, sample::healthy().state_uuid}}));
  EXPECT_THAT(expect_refused(sample::outage(), {"cancel", "--confirm", "no"}),
              HasSubstr("expected --confirm \"" + phrase({kSw1, kSw2, kSw3}) + "\", but got \"no"));

  expect_exit(0, {"cancel", "--confirm", phrase({kSw1, kSw2, kSw3})});

  EXPECT_THAT(purchased(), IsEmpty());
  EXPECT_THAT(service.keys(), IsEmpty());
  EXPECT_FALSE(ledger->has(fact::kStateUuid));
}

TEST_F(BillingTest, PartialCancelRunsTheSafetyChecks) {
  View view = sample::outage();
  for (NodeView& node : view.nodes) node.stage = protocol::Stage::Networked;
  EXPECT_THAT(expect_refused(view, {"cancel", "sw2", "--confirm", phrase({kSw2})}),
              HasSubstr("sw2 may have the only copy of the newest data; nothing was cancelled"));

  // During adoption, a node without an agent key may still have data.
  ASSERT_TRUE(ledger->put({{fact::kStateUuid, view.state_uuid}, {fact::kAdoptionPending, true}}));
  expect_exit(3, {"cancel", "sw3", "--confirm", phrase({kSw3})});
  EXPECT_THAT(purchased(), ElementsAre(kSw1, kSw2, kSw3));
}

TEST_F(BillingTest, PlanListsAGuestThatIsNoLongerConfigured) {
  write_yaml("sw1, sw3");
  EXPECT_THAT(expect_exit(0, {"plan"}), HasSubstr("- sw2"));
}

/// In another account every guest appears deleted, so each would be ordered again.
TEST_F(BillingTest, RefusesWithTheCredentialsOfAnotherAccount) {
  const std::string guest = guest_id(kSw2);
  server.locked([&] {
    auto* entry = service.find(std::stoll(guest));
    entry->cancelled = entry->at;
  });
  for (const char* command : {"cancel", "replace"}) {
    EXPECT_THAT(expect_refused(sample::healthy(), {command, "sw2", "--confirm", "no"}),
                HasSubstr("this account has no guest " + guest));
  }
  EXPECT_THAT(expect_refused(sw2_lost(), {"cancel", "sw2", "--confirm", "no"}),
              HasSubstr("not confirmed"));
}

TEST_F(BillingTest, CancelReportsWhenThereIsNothingToDo) {
  write_yaml("sw1, sw2, sw3, sw4");
  EXPECT_EQ(expect_exit(0, {"cancel", "sw4"}), "Nothing to cancel: no guests for sw4.\n");
  EXPECT_EQ(expect_exit(0, {"cancel", "--surplus"}),
            "Nothing to cancel: no duplicate guests for vega.\n");
}

}  // namespace billing_test
}  // namespace skep::coordinator
