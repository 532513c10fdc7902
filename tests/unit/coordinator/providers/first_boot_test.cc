// Tests for the files that a machine gets before its first boot.

#include "coordinator/providers/local/first_boot.h"

#include <gmock/gmock.h>

#include <algorithm>

namespace skep::coordinator::local {
namespace first_boot_test {

using testing::Contains;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::Not;

const MachineIdentity kIdentity{.node = NodeId("sw1"),
                                .machine_id = "0123456789abcdef0123456789abcdef",
                                .address = "10.77.3.11/24",
                                .authorized_key = "ssh-ed25519 OPERATOR",
                                .host_key = Secret("PRIVATE\n"),
                                .host_key_public = "ssh-ed25519 HOST",
                                .system = "debian12",
                                .mirror = "http://10.77.3.1:21000",
                                .mirror_key = std::string("\0key", 4)};
const VmNetwork kVm{"52:54:01:02:00:0b", "52:54:01:02:01:0b", "10.0.2.2"};

const FirstBootFile* find(const std::vector<FirstBootFile>& files, const std::string& path) {
  const auto found = std::ranges::find(files, path, &FirstBootFile::path);
  return found == files.end() ? nullptr : &*found;
}

TEST(FirstBoot, SetsHostNameKeysAndPackageSources) {
  for (const auto& files : {container_files(kIdentity, {}), vm_files(kIdentity, kVm)}) {
    ASSERT_NE(find(files, "etc/hostname"), nullptr);
    EXPECT_EQ(find(files, "etc/hostname")->text, "sw1\n");
    EXPECT_EQ(find(files, "etc/machine-id")->text, "0123456789abcdef0123456789abcdef\n");
    EXPECT_EQ(find(files, "root/.ssh/authorized_keys")->text, "ssh-ed25519 OPERATOR\n");
    EXPECT_EQ(find(files, "etc/apt/keyrings/skep.gpg")->text, kIdentity.mirror_key);
    EXPECT_THAT(find(files, "etc/apt/sources.list.d/skep.list")->text, HasSubstr("signed-by="));
  }
}

TEST(FirstBoot, ConfiguresDnfAndNetworkManagerOnEl) {
  MachineIdentity identity = kIdentity;
  identity.system = "el";
  const auto files = container_files(identity, {.network_manager = true});

  EXPECT_THAT(find(files, "etc/yum.repos.d/baseos.repo")->text,
              HasSubstr("baseurl=http://10.77.3.1:21000/el\ngpgcheck=1\n"));
  EXPECT_THAT(find(files, "etc/NetworkManager/system-connections/host0.nmconnection")->text,
              HasSubstr("address1=10.77.3.11/24\n"));
  EXPECT_THAT(parent_directories(files), Not(Contains("etc/apt")));
  EXPECT_THAT(parent_directories(files), Not(Contains("etc/systemd")));
}

TEST(FirstBoot, LeavesThePackageSourcesOfACustomSystemAlone) {
  MachineIdentity identity = kIdentity;
  identity.system = "/srv/rocky9";
  const auto files = container_files(identity, {.gateway = "10.77.3.1"});

  EXPECT_THAT(find(files, "etc/systemd/network/10-skep.network")->text,
              HasSubstr("Gateway=10.77.3.1\n"));
  for (const FirstBootFile& file : files) EXPECT_THAT(file.text, Not(HasSubstr(identity.mirror)));
}

TEST(FirstBoot, RoutesOnlyTheLinkedSubnetsThroughTheRouter) {
  ContainerNetwork network{.linked_subnets = {"10.77.4.0/24"}, .router = "10.77.3.2"};
  EXPECT_THAT(
      container_network_file(kIdentity.address, network).text,
      HasSubstr("IPv6AcceptRA=no\n\n[Route]\nDestination=10.77.4.0/24\nGateway=10.77.3.2\n"));
  network.network_manager = true;
  EXPECT_THAT(container_network_file(kIdentity.address, network).text,
              HasSubstr("address1=10.77.3.11/24\nroute1=10.77.4.0/24,10.77.3.2\n"));
}

TEST(FirstBoot, RestrictsSecretsToRoot) {
  const auto files = container_files(kIdentity, {});

  EXPECT_EQ(find(files, "etc/ssh/ssh_host_ed25519_key")->mode, 0600U);
  EXPECT_EQ(find(files, "root/.ssh/authorized_keys")->mode, 0600U);
  EXPECT_EQ(directory_mode("root"), 0700U);
  EXPECT_EQ(directory_mode("root/.ssh"), 0700U);
  EXPECT_EQ(directory_mode("etc/ssh"), 0755U);
}

TEST(FirstBoot, ConfiguresNoGateway) {
  for (const auto& files : {container_files(kIdentity, {}), vm_files(kIdentity, kVm)}) {
    for (const FirstBootFile& file : files)
      EXPECT_THAT(file.text, Not(HasSubstr("Gateway"))) << file.path;
  }
}

TEST(FirstBoot, MatchesVmInterfacesByMacAddress) {
  const auto files = vm_files(kIdentity, kVm);

  EXPECT_THAT(
      find(files, "etc/systemd/network/10-skep.network")->text,
      testing::AllOf(HasSubstr("MACAddress=52:54:01:02:01:0b"), HasSubstr("10.77.3.11/24")));
  EXPECT_THAT(find(files, "etc/systemd/network/10-skep-outer.network")->text,
              testing::AllOf(HasSubstr("MACAddress=52:54:01:02:00:0b"), HasSubstr("10.0.2.15/24")));
}

TEST(FirstBoot, ListsParentDirectoriesFirst) {
  EXPECT_THAT(
      parent_directories({{.path = "etc/ssh/key"}, {.path = "etc/hostname"}, {.path = "top"}}),
      ElementsAre("etc", "etc/ssh"));
}

TEST(Tar, WritesPaddedBlocksWithChecksum) {
  const std::string archive = make_tar(
      {{.path = "etc/hostname", .text = "sw1\n"}, {.path = "a", .text = "", .link = "/b"}});

  ASSERT_EQ(archive.size(), 5U * 512U) << "header, text, header, two empty blocks";
  EXPECT_EQ(archive.substr(0, 12), "etc/hostname");
  EXPECT_EQ(archive.substr(100, 7), "0000644");
  EXPECT_EQ(archive.substr(124, 11), "00000000004");
  EXPECT_EQ(archive.substr(257, 8), std::string("ustar\0"
                                                "00",
                                                8));
  EXPECT_EQ(archive.substr(512, 4), "sw1\n");
  EXPECT_EQ(archive[1024 + 156], '2') << "a symbolic link";
  EXPECT_EQ(archive.substr(1024 + 157, 2), "/b");
  std::uint32_t sum = 8 * ' ';
  for (std::size_t i = 0; i < 512; ++i) {
    if (i < 148 || i >= 156) sum += static_cast<unsigned char>(archive[i]);
  }
  EXPECT_EQ(std::stoul(archive.substr(148, 6), nullptr, 8), sum);
}

}  // namespace first_boot_test
}  // namespace skep::coordinator::local
