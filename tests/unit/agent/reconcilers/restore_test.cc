#include <gtest/gtest.h>

#include "agent/reconcilers/galera/restore/reconciler.h"
#include "tests/fakes/cluster_host.h"
#include "tests/support/power_cuts.h"

namespace skep::agent::restore {
namespace restore_test {

using support::OneHost;

const std::string kOld = "6f1d2c3a-7b1e-11f0-9d55-0242ac110002";
const std::string kNew = "7e57da7a-0000-4000-8000-000000000001";

/// Lists each database on the volume: "before_restore.1=old data=new ".
std::string databases(OneHost& node) {
  std::string text;
  for (const std::string name : {"before_restore.1", "before_restore.2", "data", "staged"}) {
    const auto file = node.host().files.find("/opt/mysql/" + name + "/ibdata1");
    if (file != node.host().files.end()) text += name + "=" + file->second + " ";
  }
  return text;
}

class RestoreReconcilerTest : public testing::Test {
 protected:
  RestoreReconcilerTest() {
    context.spec.galera.state_uuid = kNew;
    context.spec.restore.epoch = 4;
  }
  void add(const std::string& directory, const std::string& uuid) {
    files["/opt/mysql/" + directory + "/ibdata1"] = uuid == kNew ? "new" : "old";
    files["/opt/mysql/" + directory + "/grastate.dat"] =
        database::serialize(database::SavedState{{uuid, 7}});
  }
  /// Returns the databases at the end, which must be the same after any power cut.
  std::string reconcile() {
    const auto make_host = [this] {
      auto node = std::make_unique<OneHost>();
      node->host().docker.start_daemon("");
      node->host().files.insert(files.begin(), files.end());
      return node;
    };
    support::Reconcilers reconcilers;
    reconcilers.push_back(std::make_unique<RestoreReconciler>(context));
    support::cut_at_every_effect<OneHost>(make_host, reconcilers, databases);
    const auto node = make_host();
    EXPECT_TRUE(support::converge(reconcilers, *node));
    files = node->host().files;
    return databases(*node);
  }

  Context context = support::context_of(0);
  std::map<std::string, std::string> files;
};

TEST_F(RestoreReconcilerTest, SetsTheOldDataAsideAndActivatesTheCopy) {
  add("data", kOld);
  add("staged", kNew);
  EXPECT_EQ(reconcile(), "before_restore.1=old data=new ");
}

TEST_F(RestoreReconcilerTest, DoesNotActivateTheCopyOfAnotherRestore) {
  add("data", kOld);
  add("staged", kOld);
  EXPECT_EQ(reconcile(), "before_restore.1=old ");
}

TEST_F(RestoreReconcilerTest, SetsDataWithoutAUuidAsideOnlyOnceForEachRestore) {
  add("data", std::string(protocol::kZeroUuid));
  EXPECT_EQ(reconcile(), "before_restore.1=old ");
  add("data", std::string(protocol::kZeroUuid));
  EXPECT_EQ(reconcile(), "before_restore.1=old data=old ");
  ++context.spec.restore.epoch;
  EXPECT_EQ(reconcile(), "before_restore.1=old before_restore.2=old ");
}

TEST_F(RestoreReconcilerTest, KeepsTheCopyUntilTheRestoreIsAborted) {
  add("data", kOld);
  add("staged", kNew);
  context.spec.galera.state_uuid = kOld;
  context.spec.restore = {.staging = true};
  EXPECT_EQ(reconcile(), "data=old staged=new ");
  context.spec.restore = {};
  EXPECT_EQ(reconcile(), "data=old ");
}

TEST_F(RestoreReconcilerTest, StagesTheCopyOfAnImport) {
  add("data", kOld);
  add("scratch/received", kNew);
  context.spec.galera.state_uuid = kOld;
  context.spec.restore = {.staging = true};
  EXPECT_EQ(reconcile(), "data=old ");
  context.spec.restore.takes_received_copy = true;
  EXPECT_EQ(reconcile(), "data=old staged=new ");
}

}  // namespace restore_test
}  // namespace skep::agent::restore
