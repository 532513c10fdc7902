#include "coordinator/state/standby_copy.h"

#include <gtest/gtest.h>

#include <chrono>

#include "common/files.h"
#include "common/random.h"
#include "coordinator/pki/credential_store.h"
#include "coordinator/policy/standby/takeover.h"
#include "coordinator/state/state_copier.h"
#include "coordinator/state/transfer.h"
#include "tests/support/temp_directory.h"

namespace skep::coordinator::standby_copy_test {

using namespace std::chrono_literals;

class StandbyCopyTest : public testing::Test {
 protected:
  void SetUp() override {
    ASSERT_TRUE(ledger->put({{fact::kClusterId, ClusterId("00ff")}, {fact::kTerm, 1U}}));
    ASSERT_TRUE(create_credential(service.path(), {Credential::CoordinatorKey}, {}));
  }
  StateFile state() const { return export_state(service.path(), "vega", *ledger, {}).value(); }

  const test::TempDirectory service;
  const test::TempDirectory standby;
  const std::unique_ptr<Ledger> ledger = make_memory_ledger();
};

TEST_F(StandbyCopyTest, OpensOnlyWithTheKeyOfAnExportAndUnmodified) {
  std::string sealed = seal_copy(state(), service.path()).value();
  ASSERT_TRUE(create_credential(standby.path(), {Credential::CoordinatorKey}, {}));
  EXPECT_FALSE(open_copy(sealed, standby.path(), ledger->facts()));

  ASSERT_TRUE(save_standby_copy(standby.path(), state()));
  EXPECT_EQ(open_copy(sealed, standby.path(), ledger->facts()).value(), state());
  sealed[100] ^= 1;
  EXPECT_FALSE(open_copy(sealed, standby.path(), ledger->facts()));
  EXPECT_FALSE(open_copy("", standby.path(), ledger->facts()));
}

TEST_F(StandbyCopyTest, TheDirectoryChangesBetweenTheTwoRoles) {
  ASSERT_TRUE(replace_file(standby / "secrets/retired.1", "old"));
  ASSERT_TRUE(save_standby_copy(standby.path(), state()));
  EXPECT_FALSE(*read_file(standby / "secrets/retired.1"));
  EXPECT_TRUE(is_waiting_standby(standby.path()));

  SystemRandom random;
  EXPECT_EQ(import_state(standby.path(), state(), random, takeover_facts(ledger->facts())).value(),
            2U);
  EXPECT_FALSE(is_waiting_standby(standby.path()));
  EXPECT_TRUE(open_sqlite_ledger(standby / "ledger.db").value()->has(fact::kStandby));

  ASSERT_TRUE(step_down(standby.path(), std::nullopt));
  EXPECT_TRUE(is_waiting_standby(standby.path()));
  EXPECT_EQ(read_standby_copy(standby.path()).value(), state());
  EXPECT_EQ(open_sqlite_ledger(standby / "superseded.db").value()->get(fact::kTerm), 2U);
}

TEST_F(StandbyCopyTest, EachLastingChangeIsSentToTheNodesThatAcceptIt) {
  Config config;
  config.watch.standby = true;
  const View view{
      .cluster = "vega",
      .nodes = {{.name = NodeId("sw1"), .last_seen = 1s},
                {.name = NodeId("sw2"), .last_seen = 1min},
                {.name = NodeId("sw3"), .condition = NodeCondition::Refused, .last_seen = 1s}}};
  std::string recipients;
  Result<void> outcome = Error{Code::Unavailable, "no route"};
  StateCopier copier(config, service.path(), *ledger, [&](const NodeId& node, const std::string&) {
    recipients += node.value;
    return StateCopier::Delivery([&](const auto&) { return outcome; });
  });
  Now now;
  const auto sends = [&](const FactUpdates& change) {
    EXPECT_TRUE(ledger->put(change));
    now.tick += 1min;
    copier.finish(view, now);
    return std::exchange(recipients, "");
  };
  EXPECT_EQ(sends({}), "sw1");
  outcome = {};
  EXPECT_EQ(sends({}), "sw1");
  EXPECT_EQ(sends({{fact::kGeneration, 9U}}), "");
  EXPECT_EQ(sends({{fact::kRevision, 2U}}), "sw1");
  EXPECT_EQ(sends(takeover_facts(ledger->facts())), "");
}

}  // namespace skep::coordinator::standby_copy_test
