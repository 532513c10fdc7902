#include "agent/tasks/encryption_tasks.h"

#include "common/reasons/storage.h"
#include "tests/support/host_fixture.h"

namespace skep::agent::tasks {
namespace encryption_tasks_test {

class EncryptionTasksTest : public support::HostFixture {
 protected:
  Result<void> run_task(Task&& task) {
    for (EffectResult result = Done{};;) {
      ASSIGN_OR_RETURN(const auto step, task.next({context, result}));
      if (!std::holds_alternative<Execute>(step)) return {};
      result = host->execute(std::get<Execute>(step).effect);
    }
  }
  void store(const Claim& stored) { host->files.put(kClaimPath, encode_claim(stored)); }
  std::optional<Bytes> unwiped() { return decode_claim(*host->files.text(kClaimPath))->unwiped; }

  Claim claim{.serial = "SK-0001", .size = gib(4), .steps = {{kMountStep, Progress::Done}}};
};

TEST_F(EncryptionTasksTest, MarksAllOfADiskThatHasGrown) {
  store(claim);
  EXPECT_TRUE(run_task(WipeDiskTask()));
  EXPECT_EQ(unwiped(), gib(8));
}

TEST_F(EncryptionTasksTest, NeverMarksAnEncryptedDisk) {
  claim.encrypted = true;
  store(claim);
  EXPECT_TRUE(run_task(WipeDiskTask()));
  EXPECT_FALSE(unwiped());
}

TEST_F(EncryptionTasksTest, KeepsDataThatWasSetAside) {
  store(claim);
  host->files.make_directory("/opt/mysql/before_restore.4");
  EXPECT_EQ(run_task(WipeDiskTask()).error().reason, Reason::CannotEncryptDisk);
  EXPECT_FALSE(unwiped());
}

TEST_F(EncryptionTasksTest, TheTrialNeedsEveryTangServer) {
  context.spec.disk.encryption = {protocol::Encryption::Tang,
                                  {{"http://first", "one"}, {"http://second", "two"}}};
  host->disks.tang_servers = {{"http://first", "one"}};
  EXPECT_THAT(error_text(run_task(TryEncryptionTask(context))), testing::HasSubstr("second"));
  host->disks.tang_servers["http://second"] = "two";
  EXPECT_EQ(error_text(run_task(TryEncryptionTask(context))), "");
}

}  // namespace encryption_tasks_test
}  // namespace skep::agent::tasks
