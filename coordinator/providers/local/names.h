// Derives the names of a cluster's resources from its ID, so that clusters do not collide. Pure.

#pragma once

#include <cstdint>
#include <string>

#include "common/ids.h"

namespace skep::coordinator::local {

/// Each is followed by the same short form of the cluster's ID.
inline constexpr const char* kNamespacePrefix = "skep-";
inline constexpr const char* kHostInterfacePrefix = "sk-";

struct ResourceNames {
  std::string network_namespace;  // Such as "skep-1a2b3c4d".
  std::string host_interface;     // The host's end of the veth pair; at most 15 characters.
  std::string multicast_group;    // Carries the private network of VMs.
  std::uint16_t first_port = 0;   // Where the search for free ports starts.
  std::string socket_directory;   // Under /run, because socket paths are limited to 107 bytes.
};

ResourceNames resource_names(const ClusterId& cluster);

/// Returns the cgroup and nspawn name, such as "skep-1a2b3c4d-11". `host` is the last address byte.
std::string machine_name(const ClusterId& cluster, std::uint32_t host);

/// Returns the serial number of the machine's data disk, such as "SK-1a2b-11".
std::string disk_serial(const ClusterId& cluster, std::uint32_t host);

/// Returns a locally administered MAC address for `interface` 0 or 1.
std::string mac_address(const ClusterId& cluster, std::uint32_t host, std::uint32_t interface);

/// Returns the FNV-1a hash of the ID, which is the same on every computer.
std::uint64_t hash_cluster_id(const ClusterId& cluster);

}  // namespace skep::coordinator::local
