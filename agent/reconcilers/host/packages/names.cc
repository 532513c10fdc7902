#include "agent/reconcilers/host/packages/names.h"

#include <algorithm>
#include <array>

#include "common/strings.h"

namespace skep::agent::packages {
namespace {

using protocol::FileSystem;
using protocol::Layout;

struct Row {
  std::string_view name;
  std::string_view debian;
  std::string_view el;
  std::string_view program;
};

// clang-format off
constexpr std::array kTable{
    Row{"engine",      "docker.io",    "docker-ce docker-ce-cli containerd.io", "dockerd"   },
    Row{"iptables",    "iptables",     "",  /* required by docker-ce     */     "iptables"  },
    Row{"lvm2",        "lvm2",         "lvm2",                                  "lvm"       },
    Row{"fdisk",       "fdisk",        "util-linux",                            "sfdisk"    },
    Row{"btrfs-progs", "btrfs-progs",  "btrfs-progs",                           "mkfs.btrfs"},
    Row{"xfsprogs",    "xfsprogs",     "xfsprogs",                              "mkfs.xfs"  },
    Row{"chrony",      "chrony",       "chrony",                                "chronyd"   },
};
constexpr std::string_view kDockerDebian = "docker.io containerd runc";
constexpr std::string_view kDockerEl = "docker-ce docker-ce-cli containerd.io";
// clang-format on

/// "9.4" -> 9.
int major_version(const protocol::HostFacts& host) {
  return parse_leading_integer<int>(host.os_version).value_or(0);
}

const Row* find_row(std::string_view name) {
  for (const Row& entry : kTable) {
    if (entry.name == name) return &entry;
  }
  return nullptr;
}

}  // namespace

std::optional<Backend> detect_backend(const protocol::HostFacts& host) {
  constexpr std::array<std::string_view, 2> kApt{"debian", "ubuntu"};
  constexpr std::array<std::string_view, 7> kRpm{"rhel", "centos", "rocky", "almalinux",
                                                 "ol",   "amzn",   "fedora"};
  for (const auto id : kApt) {
    if (host.os_id == id) return Backend::Apt;
  }
  for (const auto id : kRpm) {
    if (host.os_id != id) continue;
    const bool yum = host.os_version == "7" || host.os_version.starts_with("7.");
    return yum ? Backend::Yum : Backend::Dnf;
  }
  return std::nullopt;
}

std::vector<std::string> required_packages(const Context& context) {
  const auto& disk = context.spec.disk;
  const bool lvm = disk.layout == Layout::Lvm ||
                   (disk.layout == Layout::Automatic && context.host.device_mapper);
  std::vector<std::string> names{"engine", "iptables"};
  if (lvm) names.insert(names.end(), {"lvm2", "fdisk"});
  names.emplace_back(disk.file_system == FileSystem::Btrfs ? "btrfs-progs" : "xfsprogs");
  // Docker's iptables rules need xt_addrtype, which EL 10 ships in this package.
  if (is_el(context.host) && major_version(context.host) >= 10) {
    names.emplace_back("kernel-modules-extra");
  }
  return names;
}

bool is_el(const protocol::HostFacts& host) {
  constexpr std::array<std::string_view, 5> kEl{"rhel", "centos", "rocky", "almalinux", "ol"};
  return std::ranges::find(kEl, host.os_id) != kEl.end();
}

std::string docker_repository(const protocol::HostFacts& host) {
  if (!is_el(host) && host.os_id != "fedora") return "";
  const std::string family = host.os_id == "fedora"     ? "fedora"
                             : major_version(host) == 7 ? "centos"
                                                        : "rhel";
  const std::string base_url = "https://download.docker.com/linux/" + family;
  return "# Written by Skep, because this distribution does not package Docker.\n"
         "[docker-ce-stable]\nname=Docker CE Stable\nbaseurl=" +
         base_url + "/" + std::to_string(major_version(host)) +
         "/$basearch/stable\nenabled=1\ngpgcheck=1\ngpgkey=" + base_url +
         "/gpg\nskip_if_unavailable=1\n";
}

std::vector<std::string> resolve_name(std::string_view name, Backend backend) {
  const Row* found = find_row(name);
  if (found == nullptr) return {std::string(name)};
  return split_fields(backend == Backend::Apt ? found->debian : found->el);
}

bool is_storage_package(const std::string& package, Backend backend) {
  constexpr std::array<std::string_view, 4> kStoragePackages{"lvm2", "fdisk", "btrfs-progs",
                                                             "xfsprogs"};
  return std::ranges::any_of(kStoragePackages, [&](std::string_view name) {
    const auto names = resolve_name(name, backend);
    return std::ranges::find(names, package) != names.end();
  });
}

std::vector<std::string> docker_packages(Backend backend) {
  return split_fields(backend == Backend::Apt ? kDockerDebian : kDockerEl);
}

std::string provided_program(std::string_view name) {
  const Row* found = find_row(name);
  return found == nullptr ? "" : std::string(found->program);
}

}  // namespace skep::agent::packages
