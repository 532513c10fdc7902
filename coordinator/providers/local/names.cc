#include "coordinator/providers/local/names.h"

#include <fmt/format.h>

namespace skep::coordinator::local {
namespace {

// Stay below the kernel's ephemeral port range, which starts at 32768.
constexpr std::uint64_t kFirstPort = 20'000;
constexpr std::uint64_t kPortRange = 10'000;

std::string hash_digits(const ClusterId& cluster, std::size_t count) {
  return fmt::format("{:016x}", hash_cluster_id(cluster)).substr(0, count);
}

/// Returns `count` hex digits: a recognizable prefix of the ID if it is hex, otherwise of its hash.
std::string short_id(const ClusterId& cluster, std::size_t count) {
  const bool hex = cluster.value.size() == 16 &&
                   cluster.value.find_first_not_of("0123456789abcdef") == std::string::npos;
  return hex ? cluster.value.substr(0, count) : hash_digits(cluster, count);
}

}  // namespace

std::uint64_t hash_cluster_id(const ClusterId& cluster) {
  std::uint64_t hash = 0xcbf29ce484222325U;
  for (const char c : cluster.value) {
    hash = (hash ^ static_cast<unsigned char>(c)) * 0x100000001b3U;
  }
  return hash;
}

ResourceNames resource_names(const ClusterId& cluster) {
  const std::uint64_t number = hash_cluster_id(cluster);
  const std::string id = short_id(cluster, 8);
  return {.network_namespace = kNamespacePrefix + id,
          .host_interface = kHostInterfacePrefix + id,
          // 239.192.0.0/14 is the organization-local scope (RFC 2365).
          .multicast_group = fmt::format("239.{}.{}.{}", 192 + (number >> 16U) % 4,
                                         (number >> 8U) % 256, 1 + number % 254),
          .first_port = static_cast<std::uint16_t>(kFirstPort + (number >> 20U) % kPortRange),
          .socket_directory = "/run/skep/" + id};
}

std::string machine_name(const ClusterId& cluster, std::uint32_t host) {
  return fmt::format("skep-{}-{}", short_id(cluster, 8), host);
}

std::string disk_serial(const ClusterId& cluster, std::uint32_t host) {
  return fmt::format("SK-{}-{}", short_id(cluster, 4), host);
}

std::string mac_address(const ClusterId& cluster, std::uint32_t host, std::uint32_t interface) {
  const std::uint64_t number = hash_cluster_id(cluster);
  return fmt::format("52:54:{:02x}:{:02x}:{:02x}:{:02x}", (number >> 8U) & 0xffU, number & 0xffU,
                     interface & 0xffU, host & 0xffU);
}

}  // namespace skep::coordinator::local
