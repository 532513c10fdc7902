#include "agent/reconcilers/host/packages/purge.h"

#include "agent/reconcilers/host/packages/reconciler.h"
#include "tests/support/host_case.h"

namespace skep::agent::packages {
namespace purge_test {

using testing::AllOf;
using testing::Contains;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Key;
using testing::Not;

/// The engine's room, which has something left to take off or not.
class EngineIsOff : public Room {
 public:
  explicit EngineIsOff(bool off) : off_(off) {}
  std::string_view name() const override { return "engine"; }
  protocol::Stage stage() const override { return protocol::Stage::Prepared; }
  std::vector<Effect> looks() const override { return {}; }
  Result<Decision> decide(std::span<const Answer> /*seen*/) const override {
    if (off_) return Satisfied{};
    return Wait{.reason = Reason::AwaitingDocker, .words = "the engine stops"};
  }
  std::vector<Effect> proof() const override { return {}; }
  Result<void> proved(std::span<const Answer> /*seen*/) const override { return {}; }

 private:
  bool off_;
};

class PurgeTest : public support::HostCase {
 protected:
  PurgeTest() { context.spec.purge = true; }

  std::unique_ptr<Room> purge_room(bool engine_is_off = true) const {
    return std::make_unique<PurgeRoom>(std::make_unique<EngineIsOff>(engine_is_off), context);
  }

  /// What changed by it.
  std::vector<std::string> purge(bool engine_is_off = true) {
    const std::size_t before = host->changes().size();
    const auto end = support::pass(*purge_room(engine_is_off), *host);
    EXPECT_TRUE(end) << words(end);
    return {host->changes().begin() + static_cast<std::ptrdiff_t>(before), host->changes().end()};
  }
};

TEST_F(PurgeTest, RemovesWhatCameWithSkepButWhatItsDiskIsReadWith) {
  ASSERT_TRUE(run<PackagesRoom>());

  EXPECT_THAT(purge(), ElementsAre("dpkg --remove docker.io", "dpkg --remove iptables",
                                   "dpkg --remove containerd", "dpkg --remove runc",
                                   "remove /etc/systemd/system/docker.service.d/10-skep.conf",
                                   "write /var/lib/skep/undo/packages"));

  EXPECT_THAT(host->packages.states, AllOf(Contains(Key("lvm2")), Contains(Key("btrfs-progs"))));
  EXPECT_EQ(host->files.text(kBroughtPath), "lvm2\nfdisk\nbtrfs-progs\n");
  EXPECT_THAT(purge(), IsEmpty());
}

TEST_F(PurgeTest, LeavesWhatWasThereBefore) {
  host->packages.install("docker.io");
  ASSERT_TRUE(run<PackagesRoom>());
  EXPECT_THAT(purge(), ElementsAre("dpkg --remove iptables", "write /var/lib/skep/undo/packages"));
}

TEST_F(PurgeTest, LeavesAllWhereNothingIsOnRecord) {
  ASSERT_TRUE(run<PackagesRoom>());
  host->files.remove(kBroughtPath);
  EXPECT_THAT(purge(), IsEmpty());
}

TEST_F(PurgeTest, LeavesWhatAnotherPackageNeeds) {
  ASSERT_TRUE(run<PackagesRoom>());
  host->packages.install("docker-compose");
  EXPECT_THAT(purge(), Not(Contains(HasSubstr("docker.io"))));
  // It is that one's from now on.
  host->packages.states.erase("docker-compose");
  EXPECT_THAT(purge(), IsEmpty());
}

// Its source is down for good, say: an engine that somebody installs later would not start.
TEST_F(PurgeTest, LeavesNothingOfAnInstallationThatNeverCame) {
  host->files.put(kInitramfsPath, "update_initramfs=yes\n");
  host->packages.source_is_down = true;
  ASSERT_FALSE(run<PackagesRoom>());
  purge();
  EXPECT_EQ(host->files.text(kInitramfsPath), "update_initramfs=yes\n");
  EXPECT_FALSE(host->files.text(kDropInPath));
}

// A kernel that came later would not boot.
TEST_F(PurgeTest, PutsTheInitramfsBackWithoutPurge) {
  context.spec.purge = false;
  host->files.put(kInitramfsPath, "update_initramfs=yes\n");
  host->packages.source_is_down = true;
  ASSERT_FALSE(run<PackagesRoom>());
  EXPECT_THAT(purge(), ElementsAre(std::string("write ") + kInitramfsPath));
  EXPECT_EQ(host->files.text(kInitramfsPath), "update_initramfs=yes\n");
}

TEST_F(PurgeTest, RemovesNothingBeforeTheEngineIsOff) {
  ASSERT_TRUE(run<PackagesRoom>());
  EXPECT_THAT(purge(/*engine_is_off=*/false), IsEmpty());
}

TEST_F(PurgeTest, SaysWhyThePackageSystemGivesNoAnswer) {
  ASSERT_TRUE(run<PackagesRoom>());
  host->hang("dpkg");
  EXPECT_EQ(words(support::pass(*purge_room(), *host)),
            "whether docker.io may go: dpkg did not end in time");
}

TEST_F(PurgeTest, UsesRpmOnEl) {
  context.host.os_id = "rocky";
  context.host.os_version = "9.4";
  context.spec.disk.file_system = protocol::FileSystem::Xfs;
  host->packages.rpm = true;
  host->packages.states.clear();
  ASSERT_TRUE(run<PackagesRoom>());
  EXPECT_THAT(purge(),
              AllOf(Contains("rpm --erase docker-ce"), Contains("rpm --erase containerd.io"),
                    Not(Contains(HasSubstr("xfsprogs")))));
}

TEST_F(PurgeTest, ForgetsNoPackageWhileRpmCannotOpenItsDatabase) {
  context.host.os_id = "rocky";
  context.host.os_version = "8.9";
  context.spec.disk.file_system = protocol::FileSystem::Xfs;
  host->packages.rpm = true;
  host->packages.states.clear();
  ASSERT_TRUE(run<PackagesRoom>());
  const auto brought = host->files.text(kBroughtPath);
  host->packages.unreadable = true;
  EXPECT_THAT(words(support::pass(*purge_room(), *host)),
              HasSubstr("rpm cannot open its database"));
  EXPECT_EQ(host->files.text(kBroughtPath), brought);
}

TEST_F(PurgeTest, TheModulesOfSeveralKernelsStayAndHoldUpNothing) {
  context.host.os_id = "rocky";
  context.host.os_version = "10.0";
  context.spec.disk.file_system = protocol::FileSystem::Xfs;
  host->packages.rpm = true;
  host->packages.states.clear();
  ASSERT_TRUE(run<PackagesRoom>());
  host->packages.several = {"kernel-modules-extra"};
  EXPECT_THAT(purge(), AllOf(Contains("rpm --erase docker-ce"),
                             Not(Contains(HasSubstr("kernel-modules-extra")))));
}

TEST_F(PurgeTest, EndsTheSameWhereverThePowerFails) {
  support::Rooms rooms;
  rooms.push_back(purge_room());
  const auto with_packages = [this] {
    auto installed = support::bare_host();
    EXPECT_TRUE(support::pass(PackagesRoom(context), *installed));
    return installed;
  };
  EXPECT_GT(support::cut_everywhere<fakes::FakeHost>(
                with_packages, rooms, [](fakes::FakeHost& one) { return one.state(); }),
            20);
}

}  // namespace purge_test
}  // namespace skep::agent::packages
