#include "agent/reconcile/registry.h"
#include "agent/reconcilers/docker/engine/facts.h"
#include "agent/reconcilers/storage/encryption/reconciler.h"
#include "agent/reconcilers/storage/filesystem/reconciler.h"
#include "agent/reconcilers/storage/growth/reconciler.h"
#include "agent/reconcilers/storage/lvm/reconciler.h"
#include "agent/reconcilers/storage/mount/reconciler.h"
#include "agent/reconcilers/storage/partition/reconciler.h"
#include "agent/reconcilers/storage/wipe/reconciler.h"
#include "common/reasons/storage.h"
#include "common/strings.h"
#include "tests/support/host_fixture.h"

namespace skep::agent::encryption {
namespace encryption_test {

using fakes::FakeHost;
using protocol::Encryption;
using testing::HasSubstr;

const std::string kFirst = "http://10.0.0.1";
const std::string kSecond = "http://10.0.0.2";
const std::string kThumbprint(43, 't');
constexpr const char* kRow = "/opt/mysql/data/row";

protocol::RecoveryKey version(int number) {
  return protocol::recovery_key(Secret(std::to_string(number)), NodeId("sw1"));
}

Claim claim_of(const FakeHost& machine) {
  return *decode_claim(machine.files.text(kClaimPath).value_or(""));
}

/// Describes the keys without their slots, which depend on where the power was cut.
std::string describe_keys(FakeHost& machine) {
  std::set<std::string> lines;
  for (const DiskKey& key : claim_of(machine).keys)
    lines.insert(key.id + " " + std::to_string(static_cast<int>(key.kind)) + " " + key.url);
  const auto files = machine.files.list(luks::kKeyDirectory).value_or(std::vector<std::string>{});
  return join(lines, "\n") + "\n" + plural(machine.disks.luks->slots.size(), "slot") + ", " +
         plural(machine.disks.luks->tokens.size(), "token") + ", " + plural(files.size(), "file");
}

class EncryptionTest : public support::HostFixture {
 protected:
  EncryptionTest() { use(Encryption::Tang); }

  void use(Encryption mode) {
    spec() = {.mode = mode, .recovery_keys = {version(1)}};
    if (mode == Encryption::Tang) spec().tang = {{kFirst, kThumbprint}, {kSecond, kThumbprint}};
  }
  protocol::EncryptionSpec& spec() { return context.spec.disk.encryption; }

  support::Reconcilers storage() const {
    return reconcilers<wipe::WipeReconciler, partition::PartitionReconciler, EncryptionReconciler,
                       lvm::LvmReconciler, filesystem::FilesystemReconciler, mount::MountReconciler,
                       growth::GrowthReconciler>();
  }
  std::string converge() { return error_text(support::converge(storage(), *host)); }

  /// Runs the steps of `skep down` that come before Docker is needed.
  std::string mount_for_teardown() {
    host->files.put(engine::Paths{}.drop_in, "");
    context.spec.down = true;
    support::Reconcilers steps = default_registry(context);
    steps.erase(steps.begin());  // The packages.
    while (steps.back()->name() != "mount") steps.pop_back();
    return error_text(support::converge(steps, *host));
  }

  static std::unique_ptr<FakeHost> new_host() {
    auto machine = support::bare_host();
    machine->disks.tang_servers = {{kFirst, kThumbprint}, {kSecond, kThumbprint}};
    return machine;
  }
  static std::unique_ptr<FakeHost> host_with_data(const support::Reconcilers& steps) {
    auto machine = new_host();
    EXPECT_EQ(error_text(support::converge(steps, *machine)), "");
    machine->files.put(kRow, "a row");
    return machine;
  }

  /// Expects the data to be there after a power cut, although no coordinator is connected.
  void expect_to_boot_alone(FakeHost& machine) {
    const protocol::EncryptionSpec complete = spec();
    spec().forget_passphrases();
    machine.power_cut();
    EXPECT_EQ(error_text(support::converge(storage(), machine)), "");
    EXPECT_EQ(machine.files.text(kRow), "a row");
    spec() = complete;
  }
};

TEST_F(EncryptionTest, EncryptsANewDiskInSpiteOfPowerCuts) {
  for (const Encryption mode : {Encryption::SystemDisk, Encryption::Tang}) {
    use(mode);
    support::cut_at_every_effect<FakeHost>(new_host, storage(), [](FakeHost& machine) {
      EXPECT_EQ(machine.disks.groups.at("skep").device, "/dev/mapper/skep_disk");
      return describe_keys(machine) + machine.files.mountinfo();
    });
  }
}

TEST_F(EncryptionTest, AnyOneTangServerUnlocksTheDisk) {
  for (const std::string& url : {kFirst, kSecond}) {
    host = host_with_data(storage());
    host->disks.tang_servers.erase(url);
    expect_to_boot_alone(*host);
  }
}

TEST_F(EncryptionTest, StaysLockedWithoutTangEvenIfTheCoordinatorIsConnected) {
  host = host_with_data(storage());
  const auto servers = std::exchange(host->disks.tang_servers, {});
  host->power_cut();
  const std::string before = host->durable_state();
  const Wait wait = std::get<Wait>(run<EncryptionReconciler>().value());
  EXPECT_EQ(wait.reason, Reason::DiskLocked);
  EXPECT_THAT(wait.explanation.evidence,
              testing::ElementsAre(HasSubstr(kFirst), HasSubstr(kSecond)));
  // Nor would a later reconciler take the locked disk for an empty one.
  EXPECT_FALSE(run<lvm::LvmReconciler>());
  EXPECT_FALSE(run<filesystem::FilesystemReconciler>());
  EXPECT_EQ(host->durable_state(), before);
  host->disks.tang_servers = servers;
  expect_to_boot_alone(*host);
}

TEST_F(EncryptionTest, TheSystemDiskHasNoKeyWithTang) {
  host = host_with_data(storage());
  for (const auto& [slot, key] : host->disks.luks->slots)
    EXPECT_THAT(host->files.durable_state(), testing::Not(HasSubstr(key)));
  EXPECT_THAT(join(host->changes(), "\n"), testing::Not(HasSubstr(version(1).passphrase.reveal())));
}

TEST_F(EncryptionTest, BindsToAServerOnceItIsBack) {
  host = new_host();
  host->disks.tang_servers[kFirst] = std::string(43, 'x');
  EXPECT_THAT(converge(), HasSubstr("cannot bind to " + kFirst));
  EXPECT_TRUE(host->disks.luks->open);
  spec().forget_passphrases();
  host->disks.tang_servers[kFirst] = kThumbprint;
  EXPECT_EQ(converge(), "");
  EXPECT_EQ(host->disks.luks->tokens.size(), 2U);
}

TEST_F(EncryptionTest, ARotationNeverLeavesTheNodeWithoutAKey) {
  for (const Encryption mode : {Encryption::SystemDisk, Encryption::Tang}) {
    use(mode);
    const support::Reconcilers before = storage();
    spec().recovery_keys = {version(2)};
    const support::Reconcilers after = storage();
    for (int effects = 0, finished = 0; finished == 0; ++effects) {
      host = host_with_data(before);
      const auto old_keys = host->disks.luks->slots;
      finished = support::converge_until_cut(after, *host, effects, support::Cut::During);
      const protocol::EncryptionSpec complete = spec();
      spec().forget_passphrases();
      host->power_cut();
      (void)run<EncryptionReconciler>();
      EXPECT_TRUE(host->disks.luks->open) << "after " << effects << " effects";

      spec() = complete;
      ASSERT_EQ(converge(), "");
      EXPECT_EQ(host->disks.luks->slots.size(), old_keys.size());
      EXPECT_TRUE(host->disks.luks->accepts(version(2).passphrase.reveal()));
      for (const auto& [slot, key] : old_keys) EXPECT_FALSE(host->disks.luks->accepts(key));
      expect_to_boot_alone(*host);
    }
  }
}

TEST_F(EncryptionTest, KeepsTheOldKeysWhileANewOneIsMissing) {
  host = host_with_data(storage());
  host->disks.tang_servers.erase(kSecond);
  spec().recovery_keys = {version(2)};
  EXPECT_EQ(run<EncryptionReconciler>().error().reason, Reason::DiskKeysOutdated);
  host->disks.tang_servers = {{kSecond, kThumbprint}};
  host->power_cut();
  (void)run<EncryptionReconciler>();
  EXPECT_TRUE(host->disks.luks->open);
}

TEST_F(EncryptionTest, LeavesTheOperatorsOwnKeyAlone) {
  host = host_with_data(storage());
  host->disks.luks->slots[0] = "theirs";
  spec().recovery_keys = {version(2)};
  EXPECT_EQ(converge(), "");
  EXPECT_TRUE(host->disks.luks->accepts("theirs"));
}

TEST_F(EncryptionTest, ReclaimsTheSlotsOfKeysThatWereNeverRecorded) {
  host = host_with_data(storage());
  for (int slot = 8; slot < 32; ++slot) host->disks.luks->slots.try_emplace(slot, "leaked");
  spec().recovery_keys = {version(2)};
  EXPECT_EQ(converge(), "");
  EXPECT_FALSE(host->disks.luks->accepts("leaked"));
}

TEST_F(EncryptionTest, ThePassphraseReplacesKeysThatAreLostForGood) {
  host = host_with_data(storage());
  host->disks.tang_servers.clear();
  host->power_cut();
  use(Encryption::SystemDisk);
  EXPECT_EQ(converge(), "");
  EXPECT_THAT(describe_keys(*host), HasSubstr("2 slots, 0 tokens, 1 file"));

  host->files.remove_tree(luks::kKeyDirectory, false);
  host->power_cut();
  EXPECT_EQ(converge(), "");
  expect_to_boot_alone(*host);
}

TEST_F(EncryptionTest, LostKeysCanBeReplacedDuringATeardown) {
  host = host_with_data(storage());
  host->disks.tang_servers.clear();
  host->power_cut();
  use(Encryption::SystemDisk);
  EXPECT_EQ(mount_for_teardown(), "");
  EXPECT_EQ(host->files.text(kRow), "a row");
}

TEST_F(EncryptionTest, ATeardownFinishesAWipe) {
  use(Encryption::None);
  host = host_with_data(storage());
  Claim claim = claim_of(*host);
  claim.unwiped = claim.size;
  host->files.put(kClaimPath, encode_claim(claim));
  host->files.put("/etc/fstab", "");
  host->power_cut();
  use(Encryption::SystemDisk);
  EXPECT_EQ(mount_for_teardown(), "");
  EXPECT_THAT(host->files.mountinfo(), HasSubstr("/opt/mysql"));
  EXPECT_TRUE(claim_of(*host).encrypted);
}

TEST_F(EncryptionTest, ATeardownChangesNoKeyOfAnOpenDisk) {
  host = host_with_data(storage());
  const std::string before = describe_keys(*host);
  use(Encryption::SystemDisk);
  EXPECT_EQ(mount_for_teardown(), "");
  EXPECT_EQ(describe_keys(*host), before);
}

TEST_F(EncryptionTest, ADiskStaysBoundIfTheSettingIsRemoved) {
  host = host_with_data(storage());
  spec() = {.recovery_keys = {version(2)}};
  EXPECT_EQ(converge(), "");
  EXPECT_THAT(describe_keys(*host), HasSubstr("3 slots, 2 tokens, 0 files"));
  expect_to_boot_alone(*host);
}

TEST_F(EncryptionTest, DoesNotFormatADiskThatHasLostItsHeader) {
  host = host_with_data(storage());
  host->power_cut();
  host->disks.parts.at("/dev/vdb1") = {.size = gib(7)};
  const std::string before = host->durable_state();
  EXPECT_EQ(run<EncryptionReconciler>().error().reason, Reason::EncryptionHeaderLost);
  EXPECT_EQ(host->durable_state(), before);
}

TEST_F(EncryptionTest, RefusesAKernelWithoutDeviceMapper) {
  context.host.device_mapper = false;
  EXPECT_EQ(run<partition::PartitionReconciler>().error().reason, Reason::EncryptionUnsupported);
  EXPECT_FALSE(host->files.text(kClaimPath));
}

TEST_F(EncryptionTest, AnEncryptedDiskGrows) {
  const auto enlarged = [&] {
    auto machine = host_with_data(storage());
    machine->disks.disks.at("/dev/vdb").content.size = gib(20);
    return machine;
  };
  support::cut_at_every_effect<FakeHost>(enlarged, storage(), [](FakeHost& machine) {
    EXPECT_GT(machine.disks.parts.at("/dev/skep/mysql").formatted, gib(17));
    return machine.files.text(kRow).value_or("lost");
  });
}

TEST_F(EncryptionTest, AnExistingDiskIsNotWipedUnasked) {
  use(Encryption::None);
  host = host_with_data(storage());
  use(Encryption::Tang);
  const std::string before = host->durable_state();
  EXPECT_THAT(converge(), HasSubstr("skep disk encrypt sw1"));
  EXPECT_EQ(host->durable_state(), before);
}

TEST_F(EncryptionTest, WipesAndEncryptsAMarkedDiskInSpiteOfPowerCuts) {
  for (const auto layout : {protocol::Layout::Lvm, protocol::Layout::Plain}) {
    use(Encryption::None);
    context.spec.disk.layout = layout;
    const support::Reconcilers unencrypted = storage();
    use(Encryption::SystemDisk);
    context.spec.disk.layout = protocol::Layout::Automatic;
    const auto marked = [&] {
      auto machine = host_with_data(unencrypted);
      Claim claim = claim_of(*machine);
      claim.unwiped = claim.size;
      machine->files.put(kClaimPath, encode_claim(claim));
      machine->more_tools = [&rebooted = *machine](const RunTool& tool) {
        if (tool.argv[0] != "systemctl") return std::optional<EffectResult>();
        rebooted.power_cut();
        return std::optional<EffectResult>(ToolResult{});
      };
      return machine;
    };
    support::cut_at_every_effect<FakeHost>(marked, storage(), [](FakeHost& machine) {
      EXPECT_FALSE(machine.files.text(kRow));
      EXPECT_EQ(machine.disks.zeroed_from, 0U);
      return describe_keys(machine) + machine.files.mountinfo();
    });
  }
}

TEST_F(EncryptionTest, DoesNotWipeAnotherDiskAtTheSameBusPath) {
  use(Encryption::None);
  host->disks.disks.at("/dev/vdb").serial.clear();
  ASSERT_EQ(converge(), "");
  Claim claim = claim_of(*host);
  claim.unwiped = claim.size;
  host = support::bare_host();
  fakes::FakeDisk& other = host->disks.disks.at("/dev/vdb");
  other.serial.clear();
  other.content = {.size = claim.size, .signatures = {{.type = "ext4"}}, .first_nonzero = 1024};
  host->files.put(kClaimPath, encode_claim(claim));
  EXPECT_EQ(run<wipe::WipeReconciler>().error().reason, Reason::DeviceNotEmpty);
  EXPECT_EQ(other.writes, 0);
}

TEST(LuksHeaderTest, FindsSlotsAndOrphanedTokens) {
  const Header header = parse_header(
      "LUKS header information\nVersion:       \t2\n\nData segments:\n  0: crypt\n"
      "\toffset: 16777216 [bytes]\n\nKeyslots:\n  0: luks2\n\tKey:        512 bits\n"
      "\tSalt:       12 34 \n\t            56 78 \n  10: luks2\nTokens:\n  0: clevis\n"
      "  1: clevis\n\tKeyslot:    10\n  2: systemd-tpm2\n  3: clevis\nDigests:\n  0: pbkdf2\n");
  EXPECT_EQ(header, (Header{{0, 10}, {0, 3}}));
}

}  // namespace encryption_test
}  // namespace skep::agent::encryption
