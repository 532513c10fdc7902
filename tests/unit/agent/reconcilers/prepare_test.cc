// Runs the host and storage reconcilers together, in registry order.

#include "agent/reconcilers/host/identity/reconciler.h"
#include "agent/reconcilers/host/packages/reconciler.h"
#include "agent/reconcilers/host/resolv/reconciler.h"
#include "agent/reconcilers/host/time/reconciler.h"
#include "agent/reconcilers/storage/filesystem/reconciler.h"
#include "agent/reconcilers/storage/lvm/reconciler.h"
#include "agent/reconcilers/storage/mount/reconciler.h"
#include "agent/reconcilers/storage/partition/reconciler.h"
#include "common/reasons/storage.h"
#include "tests/support/host_fixture.h"

namespace skep::agent {
namespace prepare_test {

template <typename... Each>
struct List {};
using HostReconcilers =
    List<identity::IdentityReconciler, time::TimeReconciler, packages::PackagesReconciler,
         partition::PartitionReconciler, lvm::LvmReconciler, filesystem::FilesystemReconciler,
         mount::MountReconciler, resolv::ResolvReconciler>;

template <typename... Each>
int cut_all(List<Each...> /*reconcilers*/, const Context& context) {
  return support::check_power_cuts<Each...>(context, [](fakes::FakeHost& host) {
    host.units["chrony.service"] = {"loaded", "active", true};
    host.tracking = "0A4D0001,10.77.0.1,3,1.0,0.0012,0,0,0,0,0,0,0,64.0,Normal\n";
  });
}

TEST(Prepare, ConvergesAfterAnyPowerCut) {
  auto context = support::host_context();
  EXPECT_GT(cut_all(HostReconcilers{}, context), 200);
}

TEST(Prepare, FormatsARandomDiskUnlessSomethingWasWrittenToItSince) {
  auto context = support::host_context();
  context.spec.disk.erase_random = true;
  support::Reconcilers storage;
  storage.push_back(std::make_unique<packages::PackagesReconciler>(context));
  storage.push_back(std::make_unique<partition::PartitionReconciler>(context));
  storage.push_back(std::make_unique<lvm::LvmReconciler>(context));
  storage.push_back(std::make_unique<filesystem::FilesystemReconciler>(context));
  for (const std::string written : {"", "/dev/vdb1", "/dev/skep/mysql"}) {
    const auto host = support::bare_host();
    host->disks.disks["/dev/vdb"].content.first_nonzero = 0;
    host->disks.disks["/dev/vdb"].content.random = true;
    for (const char* part : {"/dev/vdb1", "/dev/skep/docker", "/dev/skep/mysql"})
      host->disks.parts[part] = {.first_nonzero = 0, .random = part != written};

    const auto outcome = support::converge(storage, *host);

    EXPECT_EQ(outcome ? Reason::None : outcome.error().reason,
              written.empty() ? Reason::None : Reason::DeviceNotEmpty)
        << written;
  }
}

TEST(Prepare, NoReconcilerChangesAPreparedHost) {
  const auto context = support::host_context();
  const auto host = support::bare_host();
  host->units["chrony.service"] = {"loaded", "active", true};
  host->tracking = "0,,0,0,0.0,0,0,0,0,0,0,0,0,Normal\n";
  const auto all = [&]<typename... Each>(List<Each...>) {
    support::Reconcilers reconcilers;
    (reconcilers.push_back(std::make_unique<Each>(context)), ...);
    return reconcilers;
  }(HostReconcilers{});
  ASSERT_TRUE(support::converge(all, *host));
  for (const auto& reconciler : all) {
    Runner runner(*reconciler);
    while (auto effect = runner.next()) {
      EXPECT_FALSE(runner.is_changing()) << reconciler->name() << ": " << runner.describe();
      runner.on_result(host->execute(*effect));
    }
  }
}

}  // namespace prepare_test
}  // namespace skep::agent
