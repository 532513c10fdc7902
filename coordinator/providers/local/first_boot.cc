#include "coordinator/providers/local/first_boot.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <set>

#include "common/check.h"
#include "coordinator/providers/local/system.h"

namespace skep::coordinator::local {
namespace {

constexpr std::size_t kBlockSize = 512;  // POSIX.1-1988 ustar

void add_package_source(const MachineIdentity& identity, std::vector<FirstBootFile>& files) {
  const std::string url = identity.mirror + "/" + identity.system;
  if (identity.system == kElSystem) {
    const std::string key = "etc/pki/rpm-gpg/RPM-GPG-KEY-baseos";
    files.push_back({.path = key, .text = identity.mirror_key});
    files.push_back({.path = "etc/yum.repos.d/baseos.repo",
                     .text = fmt::format("[baseos]\nname=BaseOS\nbaseurl={}\ngpgcheck=1\n"
                                         "gpgkey=file:///{}\n",
                                         url, key)});
    return;
  }
  const std::string key = "etc/apt/keyrings/skep.gpg";
  files.push_back({.path = key, .text = identity.mirror_key});
  files.push_back({.path = "etc/apt/sources.list.d/skep.list",
                   .text = fmt::format("deb [signed-by=/{}] {} ./\n", key, url)});
}

std::vector<FirstBootFile> common_files(const MachineIdentity& identity) {
  std::vector<FirstBootFile> files{
      {.path = "etc/hostname", .text = identity.node.value + "\n"},
      {.path = "etc/machine-id", .text = identity.machine_id + "\n", .mode = 0444},
      {.path = "etc/ssh/ssh_host_ed25519_key", .text = identity.host_key.reveal(), .mode = 0600},
      {.path = "etc/ssh/ssh_host_ed25519_key.pub", .text = identity.host_key_public + "\n"},
      {.path = "root/.ssh/authorized_keys", .text = identity.authorized_key + "\n", .mode = 0600},
  };
  if (!is_custom_system(identity.system)) add_package_source(identity, files);
  return files;
}

/// Returns a systemd-networkd file.
std::string network_unit(const std::string& match, const std::string& address,
                         const std::string& gateway = "") {
  return "[Match]\n" + match + "\n\n[Network]\nAddress=" + address +
         "\nLinkLocalAddressing=no\nIPv6AcceptRA=no\n" +
         (gateway.empty() ? "" : "Gateway=" + gateway + "\n");
}

/// Returns a NetworkManager connection profile.
std::string connection_profile(const std::string& address, const std::string& gateway) {
  return "[connection]\nid=host0\ntype=ethernet\ninterface-name=host0\n\n"
         "[ipv6]\nmethod=disabled\n\n[ipv4]\nmethod=manual\naddress1=" +
         address + (gateway.empty() ? "" : "," + gateway) + "\n";
}

void put(std::array<char, kBlockSize>& header, std::size_t at, std::size_t size,
         const std::string& text) {
  CHECK(text.size() <= size, "too long for a tar header");
  std::copy(text.begin(), text.end(), header.begin() + static_cast<std::ptrdiff_t>(at));
}

std::string tar_header(const FirstBootFile& file) {
  std::array<char, kBlockSize> header{};
  put(header, 0, 100, file.path);
  put(header, 100, 8, fmt::format("{:07o}", file.mode));
  put(header, 108, 8, "0000000");  // root
  put(header, 116, 8, "0000000");
  put(header, 124, 12, fmt::format("{:011o}", file.text.size()));
  put(header, 136, 12, fmt::format("{:011o}", 0));
  put(header, 148, 8, "        ");
  put(header, 156, 1, file.link.empty() ? "0" : "2");
  put(header, 157, 100, file.link);
  put(header, 257, 8,
      std::string("ustar\0"
                  "00",
                  8));
  put(header, 265, 32, "root");
  put(header, 297, 32, "root");
  std::uint32_t sum = 0;
  for (const char byte : header) sum += static_cast<unsigned char>(byte);
  put(header, 148, 8, fmt::format("{:06o}", sum) + std::string("\0 ", 2));
  return {header.begin(), header.end()};
}

}  // namespace

FirstBootFile container_network_file(const std::string& address, const ContainerNetwork& network) {
  if (network.network_manager) {
    std::string text = connection_profile(address, network.gateway);
    for (std::size_t i = 0; i < network.linked_subnets.size(); ++i)
      text += fmt::format("route{}={},{}\n", i + 1, network.linked_subnets[i], network.router);
    return {.path = "etc/NetworkManager/system-connections/host0.nmconnection",
            .text = text,
            .mode = 0600};
  }
  std::string text = network_unit("Name=host0", address, network.gateway);
  for (const std::string& subnet : network.linked_subnets)
    text += fmt::format("\n[Route]\nDestination={}\nGateway={}\n", subnet, network.router);
  return {.path = "etc/systemd/network/10-skep.network", .text = text};
}

std::vector<FirstBootFile> container_files(const MachineIdentity& identity,
                                           const ContainerNetwork& network) {
  auto files = common_files(identity);
  files.push_back(container_network_file(identity.address, network));
  if (network.network_manager) {
    // On a real host, a udev rule keeps NetworkManager away from Docker's veths.
    files.push_back({.path = "etc/NetworkManager/conf.d/10-container.conf",
                     .text = "[keyfile]\nunmanaged-devices=interface-name:veth*\n"});
    return files;
  }
  // The image does not enable networkd, because networking is the provider's responsibility.
  files.push_back({.path = "etc/systemd/system/multi-user.target.wants/systemd-networkd.service",
                   .link = "/lib/systemd/system/systemd-networkd.service"});
  return files;
}

std::vector<FirstBootFile> vm_files(const MachineIdentity& identity, const VmNetwork& vm) {
  auto files = common_files(identity);
  files.push_back({.path = "etc/systemd/network/10-skep-outer.network",
                   .text = network_unit("MACAddress=" + vm.nat_mac, "10.0.2.15/24")});
  files.push_back({.path = "etc/systemd/network/10-skep.network",
                   .text = network_unit("MACAddress=" + vm.private_mac, identity.address)});
  files.push_back({.path = "etc/systemd/timesyncd.conf.d/skep.conf",
                   .text = "[Time]\nNTP=" + vm.time_server + "\n"});
  return files;
}

std::vector<std::string> parent_directories(const std::vector<FirstBootFile>& files) {
  std::set<std::string> directories;  // Sorting puts parents first.
  for (const FirstBootFile& file : files) {
    for (auto slash = file.path.find('/'); slash != std::string::npos;
         slash = file.path.find('/', slash + 1)) {
      directories.insert(file.path.substr(0, slash));
    }
  }
  return {directories.begin(), directories.end()};
}

std::uint32_t directory_mode(const std::string& path) {
  return path == "root" || path == "root/.ssh" ? 0700 : 0755;
}

std::string make_tar(const std::vector<FirstBootFile>& files) {
  std::string archive;
  for (const FirstBootFile& file : files) {
    archive += tar_header(file);
    archive += file.text;
    archive.resize((archive.size() + kBlockSize - 1) / kBlockSize * kBlockSize, '\0');
  }
  archive.append(2 * kBlockSize, '\0');
  return archive;
}

}  // namespace skep::coordinator::local
