// Builds the files that give a machine its name, keys and network before its first boot. Pure.

#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "common/ids.h"
#include "common/secret.h"

namespace skep::coordinator::local {

/// A file whose path is relative to the machine's root, such as "etc/hostname".
struct FirstBootFile {
  std::string path;
  std::string text;
  std::uint32_t mode = 0644;
  std::string link;  // If set, the file is a symbolic link to this target.
};

struct MachineIdentity {
  NodeId node;
  std::string machine_id;      // 32 hex digits.
  std::string address;         // The private address, such as "10.77.3.11/24".
  std::string authorized_key;  // One line of authorized_keys.
  Secret host_key;             // An OpenSSH Ed25519 private key.
  std::string host_key_public;
  std::string system;      // As in LocalConfig.
  std::string mirror;      // The package server, such as "http://10.77.3.1:21000".
  std::string mirror_key;  // The public key that verifies the system's repository there.
};

struct ContainerNetwork {
  bool network_manager = false;  // Whether the system has NetworkManager, or else systemd-networkd.
  std::string gateway;           // If empty, the machine cannot reach the outside.
  std::vector<std::string> linked_subnets{};  // Those of other clusters, behind `router`.
  std::string router{};
};

/// A VM's network settings. Its interfaces are matched by MAC address because we cannot name them.
struct VmNetwork {
  std::string nat_mac;  // The interface to the host, which is 10.0.2.15 in every VM.
  std::string private_mac;
  std::string time_server;  // An IPv4 address.
};

/// Returns the one of container_files() that has the addresses and routes.
FirstBootFile container_network_file(const std::string& address, const ContainerNetwork& network);

/// These return the files to place in a new machine of each kind.
std::vector<FirstBootFile> container_files(const MachineIdentity& identity,
                                           const ContainerNetwork& network);
std::vector<FirstBootFile> vm_files(const MachineIdentity& identity, const VmNetwork& vm);

/// Returns the directories that `files` need, parents first.
std::vector<std::string> parent_directories(const std::vector<FirstBootFile>& files);

/// Returns 0700 for root's home and .ssh directories, and 0755 for all others.
std::uint32_t directory_mode(const std::string& path);

/// Returns a ustar archive of `files`, owned by root. A VM unpacks it on its first boot.
std::string make_tar(const std::vector<FirstBootFile>& files);

}  // namespace skep::coordinator::local
