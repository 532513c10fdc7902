#include "agent/reconcilers/host/packages/names.h"

#include <algorithm>
#include <array>

#include "agent/reconcilers/shared/disk_claim.h"
#include "protocol/report/operating_system.h"

namespace skep::agent::packages {
namespace {

// clang-format off
constexpr Tool kIptables{"iptables",   "iptables",    ""};
constexpr Tool kIproute {"ip",         "iproute2",    "iproute"};
constexpr Tool kLvm     {"lvm",        "lvm2",        "lvm2"};
constexpr Tool kSfdisk  {"sfdisk",     "fdisk",       "util-linux"};
constexpr Tool kBtrfs   {"mkfs.btrfs", "btrfs-progs", "btrfs-progs"};
constexpr Tool kXfs     {"mkfs.xfs",   "xfsprogs",    "xfsprogs"};
constexpr Tool kExt4    {"mkfs.ext4",  "e2fsprogs",   "e2fsprogs"};
constexpr Tool kThinPool{"thin_check", "thin-provisioning-tools", "device-mapper-persistent-data"};
constexpr Tool kLuks    {"cryptsetup", "cryptsetup-bin", "cryptsetup"};
constexpr Tool kClevis  {"clevis",     "clevis-luks", "clevis-luks"};
// clang-format on

}  // namespace

std::optional<Backend> detect_backend(const protocol::HostFacts& host) {
  if (host.os_id == "debian" || host.os_id == "ubuntu") return Backend::Apt;
  if (!protocol::is_el(host) && host.os_id != "fedora") return std::nullopt;
  return protocol::major_version(host) == 7 ? Backend::Yum : Backend::Dnf;
}

std::string manager_program(Backend backend) {
  if (backend == Backend::Apt) return "apt-get";
  return backend == Backend::Yum ? "yum" : "dnf";
}

std::vector<Tool> required_tools(const Context& context) {
  std::vector<Tool> tools{kIptables, kIproute};
  if (uses_lvm(context)) tools.insert(tools.end(), {kLvm, kSfdisk});
  const protocol::FileSystem file_system = choose_file_system(context.spec.disk, context.host);
  tools.push_back(file_system == protocol::FileSystem::Btrfs ? kBtrfs : kXfs);
  if (context.spec.disk.storage_driver == protocol::StorageDriver::DeviceMapper)
    tools.insert(tools.end(), {kThinPool, kExt4});
  return tools;
}

Names encryption_packages(const Context& context, Backend backend) {
  const protocol::Encryption mode = context.spec.disk.encryption.mode;
  Names names;
  if (mode != protocol::Encryption::None) names.emplace_back(kLuks.package(backend));
  if (mode == protocol::Encryption::Tang) {
    names.emplace_back(kClevis.package(backend));
    names.emplace_back(kLvm.package(backend));  // It creates Clevis's temporary directory.
  }
  return names;
}

bool uses_lvm(const Context& context) {
  const protocol::Layout layout = context.spec.disk.layout;
  return layout == protocol::Layout::Lvm ||
         (layout == protocol::Layout::Automatic && context.host.device_mapper);
}

Names storage_packages(Backend backend) {
  Names names;
  for (const Tool& tool : {kLvm, kSfdisk, kBtrfs, kXfs, kThinPool, kLuks, kClevis})
    names.emplace_back(tool.package(backend));
  return names;
}

}  // namespace skep::agent::packages
