#include "protocol/spec/daemon_keys.h"

#include <algorithm>

#include "common/strings.h"

namespace skep::protocol {

std::span<const DaemonKey> daemon_keys() {
  using enum DaemonKey::Type;
  static constexpr DaemonKey kKeys[]{
      {"allow-direct-routing", Flag},
      {"authorization-plugins", TextList},
      {"bip", Text},
      {"bip6", Text},
      {"builder", Map},
      {"cdi-spec-dirs", TextList},
      {"cgroup-parent", Text},
      {"cpu-rt-period", Number},
      {"cpu-rt-runtime", Number},
      {"debug", Flag, "false"},
      {"default-address-pools", MapList},
      {"default-cgroupns-mode", Text},
      {"default-gateway", Text},
      {"default-gateway-v6", Text},
      {"default-ipc-mode", Text},
      {"default-network-opts", TextMap},
      {"default-runtime", Text},
      {"default-shm-size", Text},
      {"default-ulimits", Map},
      {"dns", TextList},
      {"dns-opts", TextList},
      {"dns-search", TextList},
      {"exec-opts", TextList},
      {"experimental", Flag},
      {"features", Map},
      {"fixed-cidr", Text},
      {"fixed-cidr-v6", Text},
      {"group", Text},
      {"host-gateway-ip", Text},
      {"host-gateway-ips", TextList},
      {"icc", Flag},
      {"init", Flag},
      {"init-path", Text},
      {"insecure-registries", TextList, "[]"},
      {"ip", Text},
      {"ip-forward-no-drop", Flag},
      {"ip6tables", Flag},
      {"ipv6", Flag},
      {"labels", TextList, "[]"},
      {"log-format", Text},
      {"log-level", Text},
      {"log-opts", TextMap},
      {"max-concurrent-downloads", Number, "3"},
      {"max-concurrent-uploads", Number, "5"},
      {"max-download-attempts", Number, "5"},
      {"metrics-addr", Text},
      {"min-api-version", Text},
      {"mtu", Number},
      {"network-control-plane-mtu", Number},
      {"no-new-privileges", Flag},
      {"node-generic-resources", TextList},
      {"raw-logs", Flag},
      {"registry-mirrors", TextList, "[]"},
      {"runtimes", Map},
      {"seccomp-profile", Text},
      {"selinux-enabled", Flag},
      {"shutdown-timeout", Number, "15"},
      {"storage-opts", TextList},
      {"userland-proxy-path", Text},
  };
  return kKeys;
}

const DaemonKey* find_daemon_key(std::string_view name) {
  const auto keys = daemon_keys();
  const auto found = std::ranges::find(keys, name, &DaemonKey::name);
  return found == keys.end() ? nullptr : &*found;
}

bool is_reloadable_daemon_key(std::string_view name) {
  const DaemonKey* key = find_daemon_key(name);
  return key != nullptr && !key->reload_default.empty();
}

std::string_view describe_reserved_daemon_key(std::string_view name) {
  static constexpr std::pair<std::string_view, std::string_view> kReserved[]{
      {"live-restore firewall-backend", "Docker does not support it in swarm mode"},
      {"cluster-store cluster-store-opts cluster-advertise", "it follows from the key `swarm`"},
      {"hosts containerd tls tlsverify tlscacert tlscert tlskey",
       "Skep configures Docker's sockets and certificates"},
      {"data-root graph", "it follows from the section `disks`"},
      {"storage-driver", "it follows from engine.storage_driver"},
      {"log-driver", "Skep reads the containers' logs through the json-file driver"},
      {"bridge iptables ip-forward ip-masq userland-proxy",
       "MariaDB's published port depends on Docker's default"},
      {"userns-remap", "Consul and the proxy need the host's network and user IDs"},
  };
  for (const auto& [names, cause] : kReserved) {
    if (contains(split_fields(names), name)) return cause;
  }
  return "";
}

}  // namespace skep::protocol
