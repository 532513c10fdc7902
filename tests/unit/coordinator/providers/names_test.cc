// Tests for the resource names that are derived from a cluster ID.

#include "coordinator/providers/local/names.h"

#include <gtest/gtest.h>

#include <set>

namespace skep::coordinator::local {
namespace names_test {

const ClusterId kVega("1a2b3c4d5e6f7081");

TEST(Names, DeriveFromClusterId) {
  const ResourceNames names = resource_names(kVega);

  EXPECT_EQ(names.network_namespace, "skep-1a2b3c4d");
  EXPECT_EQ(names.host_interface, "sk-1a2b3c4d");
  EXPECT_EQ(names.socket_directory, "/run/skep/1a2b3c4d");
  EXPECT_EQ(machine_name(kVega, 11), "skep-1a2b3c4d-11");
  EXPECT_EQ(disk_serial(kVega, 11), "SK-1a2b-11");
}

TEST(Names, RespectLengthAndPortLimits) {
  for (const char* id :
       {"1a2b3c4d5e6f7081", "0000000000000000", "ffffffffffffffff", "", "not hex"}) {
    const ResourceNames names = resource_names(ClusterId(id));

    EXPECT_LE(names.host_interface.size(), 15U) << "IFNAMSIZ";
    EXPECT_LE(disk_serial(ClusterId(id), 255).size(), 20U) << "virtio's serial";
    EXPECT_GE(names.first_port, 20'000);
    EXPECT_LT(names.first_port, 30'000);
  }
}

TEST(Names, DifferBetweenClusters) {
  const ResourceNames first = resource_names(kVega);
  const ResourceNames other = resource_names(ClusterId("2a2b3c4d5e6f7081"));

  EXPECT_NE(first.network_namespace, other.network_namespace);
  EXPECT_NE(first.host_interface, other.host_interface);
  EXPECT_NE(first.multicast_group, other.multicast_group);
  EXPECT_NE(first.first_port, other.first_port);
  EXPECT_NE(first.socket_directory, other.socket_directory);
}

TEST(Names, MacAddressesAreUniqueAndLocallyAdministered) {
  std::set<std::string> seen;
  for (std::uint32_t host = 11; host < 14; ++host) {
    for (std::uint32_t interface = 0; interface < 2; ++interface) {
      const std::string mac = mac_address(kVega, host, interface);
      EXPECT_TRUE(mac.starts_with("52:54:")) << mac;
      EXPECT_TRUE(seen.insert(mac).second) << mac;
    }
  }
}

}  // namespace names_test
}  // namespace skep::coordinator::local
