#include "protocol/report/operating_system.h"

#include <algorithm>
#include <array>
#include <string_view>

#include "common/strings.h"

namespace skep::protocol {

bool is_el(const HostFacts& host) {
  constexpr std::array<std::string_view, 5> kEl{"rhel", "centos", "rocky", "almalinux", "ol"};
  return std::ranges::find(kEl, host.os_id) != kEl.end();
}

int major_version(const HostFacts& host) {
  return parse_leading_integer<int>(host.os_version).value_or(0);
}

std::string system_name(const HostFacts& host) {
  return is_el(host) ? "el" + std::to_string(major_version(host)) : host.os_id + host.os_version;
}

bool is_supported_release(const HostFacts& host) {
  const int major = major_version(host);
  if (is_el(host)) return major >= 7 && major <= 10;
  return (host.os_id == "debian" && major >= 11) || (host.os_id == "ubuntu" && major >= 22);
}

bool is_container(const HostFacts& host) {
  // Source: systemd-detect-virt(1).
  constexpr std::array<std::string_view, 8> kContainers{
      "systemd-nspawn", "lxc",    "lxc-libvirt", "docker",
      "podman",         "openvz", "rkt",         "container-other"};
  return std::ranges::find(kContainers, host.virtualization) != kContainers.end();
}

}  // namespace skep::protocol
