#include "common/reasons/storage.h"
#include "coordinator/model/keyring.h"
#include "tests/unit/coordinator/operations/membership_fixture.h"

namespace skep::coordinator {
namespace encrypt_test {

using protocol::TaskKind;
using testing::Contains;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::Not;

class EncryptTest : public MembershipTest {
 protected:
  EncryptTest() { harness.config().disk.encryption.mode = protocol::Encryption::SystemDisk; }

  void expect_nothing_wiped() {
    for (const fakes::FakeAgent* agent : harness.agents())
      EXPECT_THAT(agent->tasks_run, Not(Contains(TaskKind::WipeDisk)));
  }
  std::vector<protocol::RecoveryKey> keys_of(int number) {
    return harness.agent(number).spec()->disk.encryption.recovery_keys;
  }
};

TEST_F(EncryptTest, WipesOneNodeAtATimeAndSkipsThoseThatAreDone) {
  harness.agent(3).encrypted = true;
  scale_to(3);
  track([&] { return members(); });
  EXPECT_EQ(error_of(operate(EncryptParams{})), "");
  std::erase(history, "sw1 sw2 sw3");
  EXPECT_THAT(history, testing::UnorderedElementsAre("sw1 sw3", "sw2 sw3"));
  EXPECT_THAT(error_of(operate(EncryptParams{})), HasSubstr("encrypted already"));
}

TEST_F(EncryptTest, NeedsTheSetting) {
  harness.config().disk.encryption = {};
  scale_to(3);
  EXPECT_EQ(reason_of(operate(EncryptParams{})), Reason::CannotEncryptDisk);
}

TEST_F(EncryptTest, RefusesAClusterThatCannotGiveTheDataBack) {
  scale_to(1);
  EXPECT_THAT(error_of(operate(EncryptParams{})), HasSubstr("the only copy"));
  scale_to(3);
  lose(node(3));
  EXPECT_THAT(error_of(operate(EncryptParams{{node(2)}})), HasSubstr("sw3 is not serving"));
  EXPECT_THAT(error_of(operate(EncryptParams{{node(3)}})), HasSubstr("sw3 is not serving"));
  expect_nothing_wiped();
}

TEST_F(EncryptTest, RefusesDataThatWasSetAsideEvenAfterThePlan) {
  scale_to(3);
  at_step(StepKind::Drain, [&] { harness.agent(2).reported_copies = {{"/opt/mysql/resync.1"}}; });
  EXPECT_THAT(error_of(operate(EncryptParams{{node(2)}})), HasSubstr("set aside"));
  expect_nothing_wiped();
  harness.advance(std::chrono::seconds(20));
  EXPECT_EQ(members(), "sw1 sw2 sw3");
}

TEST_F(EncryptTest, RefusesAMemberWhoseSchemasHaveComeToDiffer) {
  for (const int number : {1, 2, 3})
    harness.agent(number).catalog.schemas = {.checksum = 1, .valid = {{1, 9}}};
  scale_to(3);
  harness.agent(2).catalog.schemas = {2, {{"table shop.own", 2}}, {{1, 9}}};
  harness.run(WatchRequest{}, std::chrono::minutes(3));
  EXPECT_EQ(reason_of(operate(EncryptParams{{node(2)}})), Reason::SchemasDiffer);
  expect_nothing_wiped();
}

TEST_F(EncryptTest, RefusesWhileTheBinlogArchiveIsBehind) {
  harness.agent(3).backup_status = {
      .alive = true, .is_backup_node = true, .archive_lag = std::chrono::hours(1)};
  scale_to(3);
  EXPECT_THAT(error_of(operate(EncryptParams{{node(2)}})), HasSubstr("not archived yet"));
  expect_nothing_wiped();
}

TEST_F(EncryptTest, RefusesIfTheNewVolumeWouldBeTooSmall) {
  harness.agent(2).volumes = {{"docker", {gib(10), gib(1)}}, {"mysql", {gib(90), gib(60)}}};
  harness.agent(2).data_size = gib(60);
  harness.config().disk.docker = gib(40);
  scale_to(3);
  EXPECT_THAT(error_of(operate(EncryptParams{{node(2)}})), HasSubstr("would not fit"));
  expect_nothing_wiped();
  harness.config().disk.docker = gib(20);
  EXPECT_EQ(error_of(operate(EncryptParams{{node(2)}})), "");
}

TEST_F(EncryptTest, WipesNothingUnlessEveryNodeCanUseEncryption) {
  scale_to(3);
  harness.agent(1).failing_tasks = {TaskKind::TryEncryption};
  EXPECT_NE(error_of(operate(EncryptParams{})), "");
  expect_nothing_wiped();
}

TEST_F(EncryptTest, TriesTangAgainBeforeTheNextNode) {
  scale_to(3);
  at_step(StepKind::Stop, [&] {
    for (fakes::FakeAgent* agent : harness.agents())
      agent->failing_tasks = {TaskKind::TryEncryption};
  });
  EXPECT_NE(error_of(operate(EncryptParams{})), "");
  EXPECT_EQ(std::ranges::count(harness.agents(), true, &fakes::FakeAgent::encrypted), 1);
}

TEST_F(EncryptTest, WipesNothingIfAnotherNodeIsLostAfterTheStop) {
  scale_to(3);
  at_step(StepKind::Stop, [&] { lose(node(3)); });
  EXPECT_NE(error_of(operate(EncryptParams{{node(2)}})), "");
  expect_nothing_wiped();
}

TEST_F(EncryptTest, StopsAtANodeThatIsLostDuringItsWipe) {
  scale_to(3);
  harness.agent(2).endless_wipe = true;
  at_step(StepKind::AwaitWipe, [&] { lose(node(2)); });
  const View view =
      harness.run(OperateRequest{.operation = EncryptParams{}}, std::chrono::hours(1));
  EXPECT_THAT(error_of(view), HasSubstr("sw2"));
  EXPECT_EQ(members(), "sw1 sw3");
  EXPECT_THAT(harness.agent(3).tasks_run, ElementsAre(TaskKind::TryEncryption));
}

TEST_F(EncryptTest, EachNodeGetsOnlyItsOwnPassphrases) {
  scale_to(3);
  EXPECT_NE(keys_of(1).at(0).passphrase, keys_of(2).at(0).passphrase);
  const std::string old_id = keys_of(1).at(0).id;
  track([&] {
    std::string versions;
    for (const auto& key : keys_of(1)) versions += key.id == old_id ? "old " : "new ";
    return versions;
  });
  EXPECT_EQ(error_of(operate(RotateParams{RotationScope::DiskKeys})), "");
  EXPECT_THAT(history, ElementsAre("old ", "old new ", "new "));
}

TEST_F(EncryptTest, ARotationKeepsTheOldPassphraseUntilEachDiskHasTheNewOne) {
  harness.agent(2).encrypted = true;
  scale_to(3);
  at_step(StepKind::Distribute, [&] { harness.agent(2).fail("encryption"); });
  EXPECT_THAT(error_of(operate(RotateParams{RotationScope::DiskKeys})), HasSubstr("sw2"));
  EXPECT_EQ(credential_state(harness.ledger().facts(), Credential::DiskKeys).active(), 1U);
}

}  // namespace encrypt_test
}  // namespace skep::coordinator
